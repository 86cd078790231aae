/** Every duration by which a wait, a clear or a reset decides, with its reason and its effect. */

/** A quick handler responds within this time. The default `quietMs`: a wait ends after this long without activity. */
export const QUIET_MS = 100;
/** The default `linger.ms` of Kafka Streams. After a delivery to it, the quiet period begins this much later. */
export const STREAMS_LINGER_MS = 100;
/** A commit this soon after a delivery or a write marks the end of that work. Waits then cover the group's commits. */
export const PROMPT_MS = 75;
/** Some programs skip the commit after a failure. A wait gives up after this long without a delivery or a commit. */
export const LONGEST_WORK_MS = 10_000;
/** A delay that a test's author notices. After it, a wait warns of a guess. Blocked replication gets no less. */
export const NOTICEABLE_MS = 1_000;

/** A consumer that has not fetched for this long is no longer being polled. A reset does not wait for it. */
export const POLLED_MS = 2_000;
/** The Java client, librdkafka and kafka-go pause for up to a second after an error. A retry is awaited this long. */
export const BACK_OFF_MS = 1_500;
/** A member learns of its removal or a moved coordinator at a heartbeat, and may pause. It is awaited this long. */
export const REJOIN_MS = 15_000;
/** A client may have ended unseen. A cut-off member, or a silent consumer without a group, is awaited this long. */
export const ABSENCE_MS = 5_000;
/** Longer than the usual heartbeat interval and reconnect backoff. A clear removes a member after this much silence. */
export const SILENCE_MS = 6_000;
/** A fetch with a member's client id may be for a partition that it has just revoked, so it counts only this long. */
export const NAMESAKE_MS = 500;
/** A group's leader can take minutes to notice new partitions. After this long, a wait makes it rejoin. */
export const ASSIGNMENT_TIMEOUT_MS = 1_000;
/** A pattern may match a new topic late. If the group has not subscribed after this long, the name is refused. */
export const SUBSCRIPTION_TIMEOUT_MS = 5_000;

/** The default `idleTimeoutMs` of a clear that waits for commits. Two such waits fit into a launcher's hook. */
export const COMMITS_TIMEOUT_MS = 20_000;
/** An election can fail a clear or a reset, so they are repeated. No attempt begins after this time. */
export const RETRY_TIMEOUT_MS = 60_000;
/** The quorum or a broker may be down. A reset or a timeout's error goes ahead without their facts after this long. */
export const LOOKUP_TIMEOUT_MS = 500;
/** Steady traffic must not make the host poll continuously, so a long wait leaves this gap between its polls. */
export const MIN_POLL_MS = 10;
/** A time limit expires without any activity on a broker, so a wait polls at least this often. */
export const MAX_POLL_MS = 50;
