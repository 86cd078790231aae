/**
 * The types and defaults of those settings of Kafka 4.4 that `catalog.ts` does not describe itself. Each line has the
 * type, the name, `=` and the default if there is one, and the least value if that is checked here. The metadata has
 * the defaults of the settings that they read.
 */

const FOR_ALL_BROKERS = `
int background.threads=10 1
list config.providers=
boolean errors.deadletterqueue.auto.create.topics.enable=false
string errors.deadletterqueue.topic.name.prefix=dlq.
boolean follower.fetch.last.tiered.offset.enable=false
int group.consumer.assignment.interval.ms=1000 0
boolean group.consumer.assignor.offload.enable=true
int group.coordinator.cached.buffer.max.bytes=1048588 524288
int group.share.assignment.interval.ms=1000 0
boolean group.share.assignor.offload.enable=true
int group.streams.assignment.interval.ms=1000 0
boolean group.streams.assignor.offload.enable=true
long log.cleaner.backoff.ms=15000 0
long log.cleaner.dedupe.buffer.size=134217728
double log.cleaner.io.buffer.load.factor=0.9
int log.cleaner.io.buffer.size=524288 0
double log.cleaner.io.max.bytes.per.second=1.7976931348623157E308
int log.cleaner.threads=1 0
list metric.reporters=org.apache.kafka.common.metrics.JmxReporter
int num.io.threads=8 1
int num.network.threads=3 1
int num.recovery.threads.per.data.dir=2 1
int num.replica.fetchers=1 1
int remote.fetch.max.wait.ms=500 1
long remote.list.offsets.request.timeout.ms=30000 1
long remote.log.index.file.cache.total.size.bytes=1073741824 1
int remote.log.manager.copier.thread.pool.size=10 1
long remote.log.manager.copy.max.bytes.per.second=9223372036854775807 1
int remote.log.manager.expiration.thread.pool.size=10 1
long remote.log.manager.fetch.max.bytes.per.second=9223372036854775807 1
int remote.log.manager.follower.thread.pool.size=2 1
int remote.log.reader.threads=10 1
int share.coordinator.cached.buffer.max.bytes=1048588 524288
boolean transaction.partition.verification.enable=true`;

const FOR_ONE_BROKER = `
string sasl.kerberos.kinit.cmd=/usr/bin/kinit
long sasl.kerberos.min.time.before.relogin=60000
list sasl.kerberos.principal.to.local.rules=DEFAULT
string sasl.kerberos.service.name
double sasl.kerberos.ticket.renew.jitter=0.05
double sasl.kerberos.ticket.renew.window.factor=0.8
short sasl.login.refresh.buffer.seconds=300
short sasl.login.refresh.min.period.seconds=60
double sasl.login.refresh.window.factor=0.8
double sasl.login.refresh.window.jitter=0.05
string sasl.mechanism.inter.broker.protocol=GSSAPI`;

const AT_THE_START = `
int add.partitions.to.txn.retry.backoff.max.ms=100
int add.partitions.to.txn.retry.backoff.ms=20
class alter.config.policy.class.name
int alter.log.dirs.replication.quota.window.num=11
int alter.log.dirs.replication.quota.window.size.seconds=1
boolean auto.leader.rebalance.enable
int broker.heartbeat.interval.ms=2000
class client.quota.callback.class
long connections.max.reauth.ms=0
boolean controlled.shutdown.enable=true
list controller.listener.names
int controller.quorum.append.linger.ms=25
boolean controller.quorum.auto.join.enable=false
list controller.quorum.bootstrap.servers=
int controller.quorum.election.backoff.max.ms=1000
int controller.quorum.election.timeout.ms=1000
int controller.quorum.fetch.max.bytes=1048576
int controller.quorum.fetch.snapshot.max.bytes=1048576
int controller.quorum.fetch.timeout.ms=2000
int controller.quorum.request.timeout.ms=2000
int controller.quorum.retry.backoff.ms=20
list controller.quorum.voters=
int controller.quota.window.num=11
int controller.quota.window.size.seconds=1
int controller.socket.timeout.ms=30000
list cordoned.log.dirs=
class create.topic.policy.class.name
long delegation.token.expiry.check.interval.ms=3600000
long delegation.token.expiry.time.ms=86400000
long delegation.token.max.lifetime.ms=604800000
password delegation.token.secret.key
int delete.records.purgatory.purge.interval.requests=1
list early.start.listeners
int fetch.purgatory.purge.interval.requests=1000
list group.consumer.assignors=uniform,range
int group.consumer.max.assignment.interval.ms=15000
int group.consumer.max.size=2147483647 1
string group.consumer.migration.policy
int group.consumer.min.assignment.interval.ms=0
int group.coordinator.append.linger.ms=-1
int group.coordinator.background.threads=2
list group.coordinator.rebalance.protocols=classic,consumer,streams
int group.coordinator.threads=4
int group.max.size=2147483647 1
list group.share.assignors=simple
int group.share.max.assignment.interval.ms=15000
int group.share.max.size 1
int group.share.min.assignment.interval.ms=0
list group.streams.assignors=sticky
int group.streams.max.assignment.interval.ms=15000
int group.streams.max.size=2147483647 1
int group.streams.min.assignment.interval.ms=0
list group.streams.rack.aware.assignment.tags=
class group.streams.topology.description.plugin.class
int initial.broker.registration.timeout.ms=60000
int kafka.metrics.polling.interval.secs=10
list kafka.metrics.reporters=
long leader.imbalance.check.interval.seconds 1
boolean log.cleaner.enable=true
list log.dir=/tmp/kafka-logs
long log.dir.failure.timeout.ms=30000
int log.flush.offset.checkpoint.interval.ms=60000
long log.flush.scheduler.interval.ms=9223372036854775807
int log.flush.start.offset.checkpoint.interval.ms=60000
int max.incremental.fetch.session.cache.slots=1000
string metadata.log.dir
long metadata.log.max.record.bytes.between.snapshots=20971520
long metadata.log.max.snapshot.interval.ms=3600000
int metadata.log.segment.bytes=1073741824
long metadata.log.segment.ms=604800000
int metadata.max.idle.interval.ms=500
long metadata.max.retention.bytes=104857600
long metadata.max.retention.ms=604800000
int metrics.num.samples=2
string metrics.recording.level=INFO
long metrics.sample.window.ms=30000
int num.replica.alter.log.dirs.threads
int offsets.commit.timeout.ms=5000
int offsets.load.buffer.size=5242880
long offsets.retention.check.interval.ms 1
int offsets.retention.minutes 1
int offsets.topic.compression.codec=0
short offsets.topic.replication.factor=3
int offsets.topic.segment.bytes=104857600
class principal.builder.class
int producer.purgatory.purge.interval.requests=1000
long queued.max.request.bytes=-1
int queued.max.requests=500
int quota.window.num=11
int quota.window.size.seconds=1
int remote.log.manager.copy.quota.window.num=11
int remote.log.manager.copy.quota.window.size.seconds=1
int remote.log.manager.fetch.quota.window.num=11
int remote.log.manager.fetch.quota.window.size.seconds=1
long remote.log.manager.task.interval.ms=30000
int remote.log.manager.thread.pool.size=2
int remote.log.metadata.custom.metadata.max.bytes=128
string remote.log.metadata.manager.class.name=org.apache.kafka.server.log.remote.metadata.storage.TopicBasedRemoteLogMetadataManager
string remote.log.metadata.manager.class.path
string remote.log.metadata.manager.impl.prefix=rlmm.config.
string remote.log.metadata.manager.listener.name
int remote.log.reader.max.pending.tasks=100
string remote.log.storage.manager.class.name
string remote.log.storage.manager.class.path
string remote.log.storage.manager.impl.prefix=rsm.config.
int replica.fetch.backoff.ms=1000
int replica.fetch.min.bytes=1
int replica.fetch.response.max.bytes=10485760
int replica.fetch.wait.max.ms=500
long replica.high.watermark.checkpoint.interval.ms=5000
string replica.selector.class
int replica.socket.receive.buffer.bytes=65536
int replica.socket.timeout.ms=30000
int replication.quota.window.num=11
int replication.quota.window.size.seconds=1
int request.timeout.ms=30000
class sasl.client.callback.handler.class
password sasl.jaas.config
class sasl.login.callback.handler.class
class sasl.login.class
int sasl.login.connect.timeout.ms
int sasl.login.read.timeout.ms
long sasl.login.retry.backoff.max.ms=10000
long sasl.login.retry.backoff.ms=100
string sasl.mechanism.controller.protocol=GSSAPI
boolean sasl.oauthbearer.allow.unverified.audience=false
boolean sasl.oauthbearer.allow.unverified.issuer=false
string sasl.oauthbearer.assertion.algorithm=RS256
string sasl.oauthbearer.assertion.claim.aud
int sasl.oauthbearer.assertion.claim.exp.seconds=300
string sasl.oauthbearer.assertion.claim.iss
boolean sasl.oauthbearer.assertion.claim.jti.include=false
int sasl.oauthbearer.assertion.claim.nbf.seconds=60
string sasl.oauthbearer.assertion.claim.sub
string sasl.oauthbearer.assertion.file
string sasl.oauthbearer.assertion.private.key.file
password sasl.oauthbearer.assertion.private.key.passphrase
string sasl.oauthbearer.assertion.template.file
string sasl.oauthbearer.client.credentials.client.id
password sasl.oauthbearer.client.credentials.client.secret
int sasl.oauthbearer.clock.skew.seconds=30
list sasl.oauthbearer.expected.audience=
string sasl.oauthbearer.expected.issuer
long sasl.oauthbearer.jwks.endpoint.refresh.ms=3600000
long sasl.oauthbearer.jwks.endpoint.retry.backoff.max.ms=10000
long sasl.oauthbearer.jwks.endpoint.retry.backoff.ms=100
string sasl.oauthbearer.jwks.endpoint.url
class sasl.oauthbearer.jwt.retriever.class=org.apache.kafka.common.security.oauthbearer.DefaultJwtRetriever
class sasl.oauthbearer.jwt.validator.class=org.apache.kafka.common.security.oauthbearer.DefaultJwtValidator
string sasl.oauthbearer.scope
string sasl.oauthbearer.scope.claim.name=scope
string sasl.oauthbearer.sub.claim.name=sub
string sasl.oauthbearer.token.endpoint.url
class sasl.server.callback.handler.class
int sasl.server.max.receive.size=524288
string security.inter.broker.protocol=PLAINTEXT
string security.providers
int share.coordinator.append.linger.ms=-1
int share.coordinator.load.buffer.size=5242880
int share.coordinator.snapshot.update.records.per.snapshot=500
int share.coordinator.state.topic.compression.codec=0
short share.coordinator.state.topic.min.isr=2
int share.coordinator.state.topic.num.partitions=50
short share.coordinator.state.topic.replication.factor=3
int share.coordinator.state.topic.segment.bytes=104857600
int share.coordinator.threads=1
int share.coordinator.write.timeout.ms=5000
int share.fetch.purgatory.purge.interval.requests=1000
long socket.connection.setup.timeout.max.ms=30000
long socket.connection.setup.timeout.ms=10000
int socket.listen.backlog.size=50
int socket.receive.buffer.bytes=102400
int socket.send.buffer.bytes=102400
boolean ssl.allow.dn.changes=false
boolean ssl.allow.san.changes=false
list ssl.cipher.suites=
string ssl.client.auth=none
list ssl.enabled.protocols=TLSv1.2,TLSv1.3
string ssl.endpoint.identification.algorithm=https
class ssl.engine.factory.class
password ssl.key.password
string ssl.keymanager.algorithm=SunX509
password ssl.keystore.certificate.chain
password ssl.keystore.key
string ssl.keystore.location
password ssl.keystore.password
string ssl.keystore.type=JKS
string ssl.principal.mapping.rules=DEFAULT
string ssl.protocol=TLSv1.3
string ssl.provider
string ssl.secure.random.implementation
string ssl.trustmanager.algorithm=PKIX
password ssl.truststore.certificates
string ssl.truststore.location
password ssl.truststore.password
string ssl.truststore.type=JKS
int telemetry.max.bytes=1048576
int transaction.abort.timed.out.transaction.cleanup.interval.ms=10000
int transaction.remove.expired.transaction.cleanup.interval.ms 1
int transaction.state.log.load.buffer.size=5242880
int transaction.state.log.min.isr=2
int transaction.state.log.num.partitions=50
short transaction.state.log.replication.factor=3
int transaction.state.log.segment.bytes=104857600
boolean transaction.two.phase.commit.enable
int transactional.id.expiration.ms 1
long unclean.leader.election.interval.ms 1`;

export type SettingType = 'boolean' | 'string' | 'int' | 'short' | 'long' | 'double' | 'list' | 'class' | 'password';

interface OtherSetting {
  readonly name: string;
  readonly effect: 'none';
  readonly type: SettingType;
  readonly default: string | undefined;
  readonly range: readonly [number, number] | undefined;
  readonly changes: 'all' | 'one' | undefined;
}

/** All rows get the same fields, since they are built at every startup and object spreads would cost milliseconds. */
function rowsOf(table: string, changes?: 'all' | 'one'): OtherSetting[] {
  return Array.from(
    table.matchAll(/^(\w+) ([^=\s]+)(?:=(\S*))?(?: (\d+))?$/gm),
    ([, type, name = '', usual, least]) => ({
      name,
      effect: 'none',
      type: type as SettingType,
      default: usual,
      range: least === undefined ? undefined : [Number(least), type === 'long' ? 2 ** 63 : 2 ** 31 - 1],
      changes,
    }),
  );
}

export const OTHER_SETTINGS = [
  ...rowsOf(FOR_ALL_BROKERS, 'all'),
  ...rowsOf(FOR_ONE_BROKER, 'one'),
  ...rowsOf(AT_THE_START),
];
