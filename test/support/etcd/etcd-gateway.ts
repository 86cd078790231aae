/** Calls of etcd's JSON gateway, for changes that tests make outside the store, as an operator would with etcdctl. */

/** Keys and values in `body` are in base64, as etcd expects. `token` is that of a user, once there are any. */
async function askEtcd<Answer>(
  endpoint: string,
  path: string,
  { token, ...body }: { readonly token?: string } & Record<string, unknown> = {},
): Promise<Answer> {
  const response = await fetch(`${endpoint}/v3/${path}`, {
    method: 'POST',
    body: JSON.stringify(body),
    signal: AbortSignal.timeout(5_000),
    ...(token === undefined ? {} : { headers: { authorization: token } }),
  });
  const text = await response.text();
  if (!response.ok) throw new Error(`etcd at ${endpoint}, ${path}: ${text}`);
  return JSON.parse(text) as Answer;
}

function base64(content: string | Uint8Array): string {
  return Buffer.from(content).toString('base64');
}

export async function putInEtcd(endpoint: string, key: string, value: string | Uint8Array): Promise<void> {
  await askEtcd(endpoint, 'kv/put', { key: base64(key), value: base64(value) });
}

export async function keysInEtcd(endpoint: string, prefix: string): Promise<string[]> {
  const request = { ...rangeBelow(prefix), keys_only: true };
  const { kvs = [] } = await askEtcd<{ kvs?: { key: string }[] }>(endpoint, 'kv/range', request);
  return kvs.map(({ key }) => Buffer.from(key, 'base64').toString());
}

export async function valuesInEtcd(endpoint: string, prefix: string): Promise<{ key: string; value: Buffer }[]> {
  type Range = { kvs?: { key: string; value?: string }[] };
  const { kvs = [] } = await askEtcd<Range>(endpoint, 'kv/range', rangeBelow(prefix));
  return kvs.map(({ key, value = '' }) => ({
    key: Buffer.from(key, 'base64').toString(),
    value: Buffer.from(value, 'base64'),
  }));
}

/** Compacts all history up to now, so that no client can read on from an earlier revision. */
export async function compactEtcd(endpoint: string): Promise<void> {
  const { header } = await askEtcd<{ header: { revision: string } }>(endpoint, 'kv/range', { key: 'AA==' });
  await askEtcd(endpoint, 'kv/compaction', { revision: header.revision, physical: true });
}

export async function deleteInEtcd(endpoint: string, prefix: string): Promise<void> {
  await askEtcd(endpoint, 'kv/deleterange', rangeBelow(prefix));
}

/** Frees space and clears the alarm NOSPACE, as an operator must. */
export async function freeSpaceInEtcd(endpoint: string): Promise<void> {
  await compactEtcd(endpoint);
  await askEtcd(endpoint, 'maintenance/defragment');
  const { alarms = [] } = await askEtcd<{ alarms?: object[] }>(endpoint, 'maintenance/alarm');
  for (const alarm of alarms) await askEtcd(endpoint, 'maintenance/alarm', { action: 'DEACTIVATE', ...alarm });
}

const root = { name: 'root', password: 'of-root' };

/** Turns on authentication in etcd, with root and a user who may read and write only below `prefix`. */
export async function enableUsersInEtcd(
  endpoint: string,
  { prefix, ...user }: { name: string; password: string; prefix: string },
): Promise<void> {
  for (const one of [root, user]) {
    await askEtcd(endpoint, 'auth/user/add', one);
    await askEtcd(endpoint, 'auth/role/add', { name: one.name });
    await askEtcd(endpoint, 'auth/user/grant', { user: one.name, role: one.name });
  }
  const perm = { permType: 'READWRITE', ...rangeBelow(prefix) };
  await askEtcd(endpoint, 'auth/role/grant', { name: user.name, perm });
  await askEtcd(endpoint, 'auth/enable');
}

/** The requests that this version of etcd refuses to the user, by their names in a store. */
export async function refusedInEtcd(endpoint: string, user: { name: string; password: string }): Promise<string[]> {
  const { name, password } = user;
  const { token } = await askEtcd<{ token: string }>(endpoint, 'auth/authenticate', { name, password });
  const requests = { compaction: 'kv/compaction', alarms: 'maintenance/alarm', status: 'maintenance/status' };
  const refused: string[] = [];
  for (const [request, path] of Object.entries(requests)) {
    await askEtcd(endpoint, path, { token }).catch((error: unknown) => {
      if (String(error).includes('permission denied')) refused.push(request);
    });
  }
  return refused;
}

/** As root, removes or restores all rights of this user's role below the prefix. */
export async function allowInEtcd(endpoint: string, name: string, prefix: string, allowed: boolean): Promise<void> {
  const { token } = await askEtcd<{ token: string }>(endpoint, 'auth/authenticate', root);
  const range = rangeBelow(prefix);
  const perm = { permType: 'READWRITE', ...range };
  if (allowed) await askEtcd(endpoint, 'auth/role/grant', { token, name, perm });
  else await askEtcd(endpoint, 'auth/role/revoke', { token, role: name, ...range });
}

/** `0` is the character after the slash at the end of the prefix. */
function rangeBelow(prefix: string): { key: string; range_end: string } {
  return { key: base64(prefix), range_end: base64(`${prefix.slice(0, -1)}0`) };
}
