/** Why a cluster is unhealthy, as `conclave status` and the live screen list it. */
import type { HealthProblem } from '../../index.ts';

/** The links of a network partition are only counted, since the faults name it. */
export function problemsOf(
  { problems, reasons }: { readonly problems: readonly string[]; readonly reasons: readonly HealthProblem[] },
  faults: readonly { readonly path: string }[],
): readonly string[] {
  if (!faults.some(({ path }) => path === '/v1/partition')) return problems;
  return reasons.map(({ reason, count, detail }) =>
    reason === 'unconnectedLinks' && count > 1 ? `${count} links are not connected` : detail,
  );
}
