/** The panel for a log in etcd, which has no ring to draw and nothing that can be killed. */
import type { JSX } from 'preact';
import type { EtcdStatus } from '../../../index.ts';
import { whole } from '../../state/numbers.ts';
import { Panel } from '../../components/panel.tsx';

export function Engine({ engine }: { readonly engine: EtcdStatus }): JSX.Element {
  return (
    <Panel title="Engine" aside={<span class="note">etcd, {engine.prefix}</span>}>
      <table class="records">
        <tbody>
          {factsOf(engine).map(([name, text]) => (
            <tr key={name}>
              <th scope="row">{name}</th>
              <td class="long">{text}</td>
            </tr>
          ))}
        </tbody>
      </table>
      <p class="note">This store keeps its log in etcd. Manage the members with etcdctl.</p>
    </Panel>
  );
}

function factsOf({ endpoint, endpoints, head, appliedIndex, snapshotIndex, writer, etcd }: EtcdStatus): string[][] {
  return [
    ['endpoint', `${endpoint}, ${endpoints.length === 1 ? 'the only one' : `one of ${endpoints.length}`}`],
    ['log', `up to entry ${whole(head.index)}; a snapshot up to ${whole(snapshotIndex)}`],
    ['applied', `up to entry ${whole(appliedIndex)}`],
    ['this process', writer],
    ['etcd', 'unknown' in etcd ? etcd.unknown : `${etcd.version}, ${whole(etcd.databaseBytes)} bytes`],
  ];
}
