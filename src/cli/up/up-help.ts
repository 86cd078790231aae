/** The headings of the flags of `conclave up`, and the text that follows them in its help. */

export const UP_FLAG_GROUPS = {
  'Raft nodes:': [
    'nodes',
    'data',
    'durability',
    'wipe',
    'election-timeout',
    'regions',
    'link-delay',
    'preferred-leaders',
  ],
  'Your own state machine:': [
    'state-machine',
    'no-compare-results',
    'call-token',
    'max-call-bytes',
    'max-pending-calls',
  ],
  'The HTTP service:': ['listen', 'token', 'read-only', 'allow-host', 'exit-when-unready'],
  'etcd, in place of the Raft nodes:': [
    'engine',
    'endpoints',
    'prefix',
    'user',
    'password-file',
    'cacert',
    'cert',
    'key',
  ],
  'Kafka brokers:': [
    'brokers',
    'port',
    'first-broker-id',
    'racks',
    'kafka-version',
    'config',
    'config-from-env',
    'set',
    'strict',
    'no-strict',
    'eager',
    'advice',
    'check',
  ],
  'Kafka topics:': ['topic', 'topics', 'broker-offset', 'empty'],
  "Kafka's schema registry:": ['schema-registry', 'schemas', 'no-validate-new-schemas'],
  'Security of Kafka clients:': ['tls-cert', 'tls-key', 'sasl-users', 'sasl-mechanisms', 'super-users'],
};

export const UP_HELP = `
Examples:
  $ conclave up --brokers 0 --nodes 5     only Raft nodes, with the metadata store
  $ conclave up --state-machine bank.ts   Raft nodes with your state machine; see conclave call
  $ conclave up --nodes 5 --regions 1,2/3,4,5 --link-delay 70ms
                                          two regions, with round trips of 140 ms between them
  $ conclave up --data ./cluster          keep it in a folder; the next start continues
  $ conclave up --listen 127.0.0.1:0      serve HTTP on any free port
  $ conclave up --engine etcd             keep only metadata, in an etcd cluster
  $ conclave up                           six brokers on three racks, sample topics
  $ conclave up --brokers 1 --empty       one broker, no topics
  $ conclave up --topic orders:6          one topic with six partitions
  $ conclave up --topics shop.yaml        your own topics
  $ conclave up --schema-registry         with a schema registry at 127.0.0.1:8081
  $ conclave up --schemas src/main/avro   with a registry that has your schemas
  $ conclave up --config-from-env         in place of a Kafka container, with its KAFKA_* variables
  $ conclave up --check                   run a failover check; exit code 0 if it succeeds
  $ conclave up --check -o json | jq .failoverMs

Without --check, the cluster runs until Ctrl-C; a second Ctrl-C ends it at once. It serves
HTTP and the console; an address or name that others can reach requires a --token. With
--engine etcd, all processes with the same --prefix share one store.

With brokers, the first line of output has the bootstrap.servers for your Kafka client.
Brokers and topics that already exist in --data or in etcd are not changed.

A topic file contains Strimzi KafkaTopic resources in YAML (several documents, a List,
or an OpenShift Template), or the output of kcat -L -J with topics and brokers.

--config and --config-from-env describe one broker without sample topics. Each setting takes
effect, is named as not needed, or is refused. --set overrides the environment, which
overrides --config.

Exit codes:
  0    done                               124  a time limit passed
  1    failed, or the nodes differ        130  stopped by Ctrl-C
  2    wrong command line or topic file   143  stopped by SIGTERM`;
