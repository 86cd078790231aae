/**
 * Classifies the settings of Kafka 2.x to 4.4 that have no effect here by whether their effect in Apache Kafka is
 * visible to clients. Names that `catalog.ts` does not describe are recognized only by these patterns.
 */

interface Difference {
  readonly names: RegExp;
  /** What happens here, whatever the value. */
  readonly here: string;
  /** The value with which Kafka behaves the same as Conclave. For settings of older releases, also their default. */
  readonly harmless?: RegExp;
}

/** Clients can see what these do in Kafka, so a warning says what happens instead. The first fitting row counts. */
const DIFFERENCES: readonly Difference[] = [
  {
    names:
      /^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.(replication\.factor|min\.isr)$/,
    here: 'groups and transactions are in the metadata, so they work with any number of running brokers',
  },
  {
    names:
      /^(offsets\.topic|transaction\.state\.log|share\.coordinator\.state\.topic)\.(num\.partitions|segment\.bytes|compression\.codec)$/,
    here: 'groups and transactions are in the metadata, so these shape no internal topic',
  },
  {
    names: /^(offsets\.commit\.(timeout\.ms|required\.acks)|share\.coordinator\.write\.timeout\.ms)$/,
    here: 'a commit waits for the metadata, and not for the replicas of a topic',
    harmless: /^-1$/,
  },
  {
    names: /^(group|share)\.coordinator\.append\.linger\.ms$/,
    here: 'coordinators never wait for more writes',
    harmless: /^0$/,
  },
  {
    names: /^group\.(consumer|share|streams)\.assignment\.interval\.ms$|^group\.consumer\.regex\./,
    here: 'groups get a new assignment at once',
    harmless: /^0$/,
  },
  {
    names: /^group\.(share|streams)\.(assignors|[a-z.]+\.class(\.name)?)$|^replica\.selector\.class$/,
    here: "no Java class runs, and brokers behave as with Kafka's default",
  },
  {
    names: /^group\.streams\.((num|max)\.warmup\.replicas|min\.task\.offset\.interval\.ms)$/,
    here: "streams groups keep Kafka's default",
  },
  {
    names:
      /^(group\.(coordinator\.new|share)\.enable|eligible\.leader\.replicas\.enable|inter\.broker\.protocol\.version)$/,
    here: 'brokers have the features of the release that kafkaVersion or --kafka-version names',
  },
  { names: /^unstable\./, here: 'brokers offer only stable versions and features', harmless: /^false$/ },
  {
    names: /^log\.message\.(format\.version|downconversion\.enable)$/,
    here: 'messages are always stored in the format of Kafka 0.11 and later',
    harmless: /^(true$|0\.11|[1-9]\.)/,
  },
  {
    names: /^log\.cleaner\.(backoff\.ms|io\.max\.bytes\.per\.second)$/,
    here: 'compaction keeps its own pace; in a test, call compact() of the topic',
  },
  {
    names: /^log\.cleaner\.threads$/,
    here: 'compaction runs unless log.cleaner.enable is false',
    harmless: /^[1-9]/,
  },
  {
    names: /^transaction\.abort\.timed\.out\./,
    here: 'a transaction is aborted when its timeout has passed, and not at the next check',
  },
  {
    names: /^(transaction\.partition\.verification\.enable$|add\.partitions\.to\.txn\.)/,
    here: "writes in a transaction are checked as with Kafka's default",
  },
  {
    names: /^replica\.fetch\.(min\.bytes|wait\.max\.ms|backoff\.ms|response\.max\.bytes)$/,
    here: 'followers copy each write at once, so acks=all and consumers never wait for their next fetch',
  },
  {
    names: /^controlled\.shutdown\.enable$/,
    here: 'stop() of a broker hands its partitions over, and kill() does not',
  },
  {
    names: /^(zookeeper\.session\.timeout\.ms|broker\.heartbeat\.interval\.ms)$/,
    here: 'broker.session.timeout.ms alone decides when a silent broker loses its partitions',
    harmless: /^18000$/,
  },
  {
    names: /^leader\.imbalance\.per\.broker\.percentage$/,
    here: 'every partition returns to its preferred leader',
    harmless: /^1?0$/,
  },
  { names: /^reserved\.broker\.max\.id$/, here: 'brokers without an id count from 1', harmless: /^1000$/ },
  { names: /^max\.incremental\.fetch\./, here: 'a broker keeps up to 1,000 fetch sessions' },
  { names: /^((replication|controller)\.)?quota\.window\./, here: 'quotas and throttles keep their own windows' },
  {
    names: /^metric\.reporters$/,
    here: 'no Java class runs, so clients are not asked for their metrics, and no reporter writes to a topic',
  },
  { names: /^sasl\.server\.max\.receive\.size$/, here: 'a request before the login may have 524,288 bytes' },
  { names: /^ssl\.allow\.(dn|san)\.changes$/, here: 'keystores cannot change while brokers run' },
  {
    names: /^(security\.providers|ssl\.(provider|(key|trust)manager\.algorithm))$/,
    here: "TLS is that of Node.js, with the first key of the keystore and OpenSSL's checks of certificates",
  },
];

/** Settings that affect only Kafka's performance, as far as clients can see. `DIFFERENCES` takes precedence. */
const NOT_NEEDED: readonly RegExp[] = [
  // ZooKeeper, controllers, and how brokers find each other.
  /^(zookeeper|controller|control\.plane|controlled\.shutdown|(internal\.)?metadata|inter\.broker|leader\.imbalance)\./,
  /^(security\.inter\.broker\.protocol|early\.start\.listeners|reserved\.broker\.max\.id|server\.max\.startup\.time\.ms)$/,
  /^(broker\.(heartbeat|id\.generation)|initial\.broker\.registration|unclean\.leader\.election\.interval)\./,
  /^config\.providers(\.|$)/,
  // Threads, buffers and metrics of the JVM.
  /^(num\.[a-z.]*threads|background\.threads|queued\.|socket\.(send|receive|listen|connection)\.|request\.timeout\.ms)/,
  /^((kafka\.)?metrics?|telemetry|jmx|log4j|auto\.include\.jmx|security\.providers|password\.encoder|unstable)(\.|$)/,
  /\.purgatory\.|^([a-z.]+\.)?quota\.window\.|^max\.incremental\.fetch\.|^connection\.failed\./,
  // Environment variables that Kafka's Docker images read for themselves and for the JVM.
  /^((heap|gc\.log|jvm\.performance|extra)\.)?opts$|^(tools\.log4j|kraft|enable\.kraft|tls\.type|version|home|skip\.kraft)(\.|$)/,
  /^(client\.listener\.name|zookeeper|ssl\.(key|keystore|truststore)\.(filename|credentials))$/,
  // Replication, files and internal topics.
  /^num\.replica\.fetchers$|^replica\.alter\.log\.dirs\./,
  /^(replica\.(fetch|socket|high)|follower\.fetch|offsets\.(topic|commit|load|retention\.check))\./,
  /^log\.(cleaner\.(backoff|dedupe|io|threads)|flush\.(offset|scheduler|start)|dir\.failure|initial\.task)/,
  /^(transaction\.(state\.log|abort|remove)|add\.partitions\.to\.txn|producer\.id\.expiration\.check)\./,
  /^group\.(coordinator\.|consumer\.((min\.|max\.)?assignment|assignor|regex)\.)/,
  /^(group\.(share|streams)|share)\./,
  // Features that Conclave does not offer to clients.
  /^(remote|rlmm|rsm|delegation\.token|confluent)\./,
  // The listeners validate the security-relevant settings among these.
  /^(listener\.name|sasl\.(client|kerberos|login|mechanism|oauthbearer|server))\./,
  /^ssl\.(allow|endpoint|engine|keymanager|protocol|provider|secure|trustmanager)(\.|$)/,
];

export function findDifference(name: string): Difference | undefined {
  return DIFFERENCES.find(({ names }) => names.test(name));
}

export function isIgnoredSetting(name: string): boolean {
  return findDifference(name) !== undefined || NOT_NEEDED.some((pattern) => pattern.test(name));
}
