/** What share groups need from their broker. Types only. */
import type { TopicInfo } from '../../../metadata/model.ts';
import type { ViewImage } from '../../../metadata/watching/view-image.ts';
import type { Deadlines } from '../deadlines.ts';
import type { LogFolder } from '../log-folder.ts';
import type { CorrelationId } from '../replication/peer-messages.ts';
import type { Replica } from '../replication/replica.ts';
import type { EffectiveSettings } from '../settings/effective-settings.ts';
import type { BrokerOptions, BrokerShell } from '../shell.ts';

export interface ShareHost {
  readonly options: BrokerOptions;
  readonly shell: BrokerShell;
  readonly image: ViewImage;
  readonly settings: EffectiveSettings;
  readonly logs: LogFolder;
  readonly deadlines: Deadlines;
  nextCorrelationId(): CorrelationId;
  replicaOf(topic: Readonly<TopicInfo>, partition: number): Replica | undefined;
  /** Also wakes the requests that wait for the partition. */
  grew(replica: Replica, bytes: number): void;
}
