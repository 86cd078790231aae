/** The fields of the link editor. Each follows the link until the user types, and only typed ones change the link. */
import type { DirectionReport } from '../../index.ts';

export interface LinkForm {
  readonly delay?: string;
  readonly drop?: string;
}

/** A range of delays does not fit a number field, so it is the field's placeholder. */
export function formOf(report: DirectionReport | undefined): Required<LinkForm> & { readonly range: string } {
  const { delayMs = report?.regionDelayMs ?? 0, dropRate = 0 } = report?.faults ?? {};
  const drop = String(Number((dropRate * 100).toPrecision(12)));
  return typeof delayMs === 'number'
    ? { delay: String(delayMs), drop, range: '' }
    : { delay: '', drop, range: delayMs.join('–') };
}

/** What was typed, and the present values of the fields that were `applied` to this direction alone. */
export function formForBoth(applied: LinkForm, report: DirectionReport | undefined, typed: LinkForm): LinkForm {
  const { delay, drop } = formOf(report);
  return { ...('delay' in applied && { delay }), ...('drop' in applied && { drop }), ...typed };
}

export function faultsWith(
  { faults, regionDelayMs = 0 }: DirectionReport,
  { delay = '', drop = '' }: LinkForm,
): DirectionReport['faults'] {
  const { delayMs: _, ...withoutDelay } = faults;
  // The delay between the regions is no fault.
  const typed = Number(delay) === regionDelayMs ? withoutDelay : { ...faults, delayMs: Number(delay) };
  return { ...(delay === '' ? faults : typed), ...(drop !== '' && { dropRate: Number(drop) / 100 }) };
}
