/** The state of a broker in words: whether it runs, and its status in the metadata unless that is `alive`. */
import type { BrowsedBroker } from '../../index.ts';
import type { DashboardBroker } from '../../service/live/dashboard-state.ts';

export interface BrokerState {
  readonly text: string;
  readonly tone: '' | 'warn' | 'bad';
}

/** `running` is undefined if the broker exists only in the metadata, so that no Kafka client can connect to it. */
export function brokerState(status: BrowsedBroker['status'], running: DashboardBroker | undefined): BrokerState {
  const state = running?.state ?? 'record';
  const tone = TONES[state];
  // For a dead or paused broker, the metadata status adds nothing.
  if (status === 'alive' || tone !== '') return { text: tone === '' ? state : `! ${state}`, tone };
  return { text: `! ${state}, ${status}`, tone: status === 'draining' ? 'warn' : 'bad' };
}

const TONES = { running: '', record: '', paused: 'warn', stopped: 'bad', killed: 'bad', failed: 'bad' } as const;
