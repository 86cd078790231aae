/** What share groups need from their broker. Types only. */
import type { TopicInfo } from '../../../metadata/model.js';
import type { ViewImage } from '../../../metadata/watching/view-image.js';
import type { Deadlines } from '../deadlines.js';
import type { LogFolder } from '../log-folder.js';
import type { CorrelationId } from '../replication/peer-messages.js';
import type { Replica } from '../replication/replica.js';
import type { EffectiveSettings } from '../settings/effective-settings.js';
import type { BrokerOptions, BrokerShell } from '../shell.js';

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
