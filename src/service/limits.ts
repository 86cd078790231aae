/** Every limit of the service. The names contain the units. */
export const serviceLimits = {
  bodyBytes: 1024 * 1024,
  messagesBodyBytes: 8 * 1024 * 1024,
  /** For each client address: this many requests at once, and then this many a second. */
  burstRequests: 2_000,
  requestsPerSecond: 1_000,
  /** Client addresses whose requests are counted. Beyond this, the address that was silent longest is forgotten. */
  addresses: 1_024,
  connections: 1_024,
  /** How long a client may take to send its headers, and its whole request. */
  headersMs: 10_000,
  requestMs: 30_000,
  /**
   * How long a client may keep an unused connection: more than a minute, so that it does not find the connection closed
   * after work of its own, and proxies close theirs first.
   */
  idleMs: 65_000,
  /** Large answers that are written at the same time. Further ones wait. */
  longAnswers: 4,
  /** Messages in one answer, and the bytes that they share. A message that is asked for alone is complete. */
  messages: 1_000,
  messagesBytes: 1024 * 1024,
  /** Disturbances of requests. Those that have ended make room for new ones. */
  disturbances: 1_000,
  /** Open scopes of the baseline. */
  scopes: 1_000,
  /** Set-ups that have begun and not ended. The oldest gives way. */
  setUps: 100,
  /** Open event streams. */
  subscribers: 64,
  /** A stream or large answer ends if its socket accepts nothing for this long. */
  drainMs: 5_000,
  /** A silent stream sends a comment this often, so that proxies keep it open. */
  commentMs: 15_000,
  /** The interval at which event streams check the status. */
  statusMs: 50,
  /**
   * The interval between pictures for live pages. If making one takes long, because the threads are busy, the interval
   * is this many times that duration, up to the maximum.
   */
  pictureMs: 200,
  pictureTimes: 30,
  pictureMostMs: 1_000,
  /** The interval at which pictures update the health if nothing else changes. */
  pictureHealthMs: 1_000,
  /** The faults that a picture names. */
  pictureFaults: 4,
  /** How long the log entries of a silent node are waited for. */
  silenceMs: 1_000,
  /** The deadline for membership changes, which wait for a new node to catch up. */
  membershipMs: 30_000,
  /** How long the responses in progress may take when the service closes. */
  closeMs: 500,
};

export type ServiceLimits = typeof serviceLimits;
