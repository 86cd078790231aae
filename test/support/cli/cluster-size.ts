/** Asks a running cluster for its size through the HTTP API. */

export interface ClusterSize {
  brokers: number;
  nodes: number;
  /** Of a topic that is created without a number. */
  partitions: number;
}

export async function readClusterSize(url: string): Promise<ClusterSize> {
  const read = async <Body>(path: string): Promise<Body> => (await (await fetch(`${url}/v1/${path}`)).json()) as Body;
  const settings = await read<{ key: string; value: string }[]>('brokers/1/configs');
  return {
    brokers: (await read<unknown[]>('brokers')).length,
    nodes: (await read<unknown[]>('nodes')).length,
    partitions: Number(settings.find(({ key }) => key === 'num.partitions')?.value),
  };
}
