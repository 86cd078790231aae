/** The state machine of the Raft libraries in `peers/go`, as a definition. Each command changes one record. */
import { must } from '../../src/base/errors/assert.ts';
import { defineStateMachine } from '../../src/definitions/state-machine.ts';

export const leadersMachine = new URL('./leaders-machine.ts', import.meta.url);

interface LeaderChange {
  readonly topic: string;
  readonly partition: number;
  readonly leader: number;
  readonly leaderEpoch: number;
}

export default defineStateMachine({
  name: 'leaders',
  state: () => ({ partitions: new Map<string, { leader: number; epoch: number; modified: number }>(), version: 0 }),
  commands: {
    fill({ partitions }, topic: string, count: number) {
      for (let partition = 0; partition < count; partition += 1)
        partitions.set(`${topic}:${partition}`, { leader: 0, epoch: 0, modified: 0 });
    },
    change(state, { topic, partition, leader, leaderEpoch }: LeaderChange) {
      const record = must(state.partitions.get(`${topic}:${partition}`), 'a partition');
      record.leader = leader;
      record.epoch = leaderEpoch;
      record.modified = this.now;
      state.version += 1;
    },
  },
});
