/** The publisher API of Maven Central's Portal. An upload becomes public only by a second call. */
import { setTimeout } from 'node:timers/promises';
import { variable } from './target.ts';

const POLL_INTERVAL_MS = 2_000;
const PATIENCE_MS = 20 * 60_000;

async function call(method: string, path: string, body: FormData | null = null): Promise<string> {
  const token = Buffer.from(`${variable('CENTRAL_USERNAME')}:${variable('CENTRAL_PASSWORD')}`).toString('base64');
  const url = new URL(`/api/v1/publisher/${path}`, variable('CENTRAL_URL'));
  const headers = { authorization: `Bearer ${token}` };
  const response = await fetch(url, { method, headers, body, signal: AbortSignal.timeout(PATIENCE_MS) }).catch(
    (error: unknown) => {
      throw new Error(`${url.origin} does not respond. Check CENTRAL_URL.`, { cause: error });
    },
  );
  const answer = await response.text();
  if (response.ok) return answer;
  const advice = response.status === 401 ? ' Check CENTRAL_USERNAME and CENTRAL_PASSWORD.' : '';
  throw new Error(`Maven Central responded with status ${response.status}.${advice}\n${answer}`);
}

export async function isPublished(namespace: string, name: string, version: string): Promise<boolean> {
  const response = await call('GET', `published?${new URLSearchParams({ namespace, name, version }).toString()}`);
  return (JSON.parse(response) as { published: boolean }).published;
}

/** Resolves to the id of the deployment once the Portal has validated it. */
export async function stage(bundle: Buffer): Promise<string> {
  const form = new FormData();
  form.set('bundle', new Blob([new Uint8Array(bundle)]), 'conclave.zip');
  const id = (await call('POST', 'upload?publishingType=USER_MANAGED', form)).trim();
  const deadline = Date.now() + PATIENCE_MS;
  while (Date.now() < deadline) {
    const status = JSON.parse(await call('POST', `status?id=${id}`)) as { deploymentState: string; errors?: unknown };
    if (status.deploymentState === 'VALIDATED') return id;
    if (status.deploymentState === 'FAILED') {
      throw new Error(`Maven Central refused the bundle:\n${JSON.stringify(status.errors, null, 2)}`);
    }
    await setTimeout(POLL_INTERVAL_MS);
  }
  throw new Error(`Maven Central has not validated the deployment ${id} yet. Drop it in the Portal, and try again.`);
}

export async function publishDeployment(id: string): Promise<void> {
  await call('POST', `deployment/${id}`);
}
