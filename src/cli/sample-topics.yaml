# The topics that `conclave up` creates when no --topics FILE is given: an imaginary web shop, in the format of the Strimzi
# operator for Kafka. Copy it as a start for a file of your own.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.placed
spec:
  partitions: 24
  replicas: 3
  config:
    min.insync.replicas: 2
    retention.ms: 1209600000
    compression.type: gzip
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: orders.changed
spec:
  partitions: 24
  replicas: 3
  config:
    min.insync.replicas: 2
    retention.ms: 604800000
    compression.type: gzip
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.authorized
spec:
  partitions: 12
  replicas: 3
  config:
    min.insync.replicas: 2
    retention.ms: 2592000000
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: payments.ledger
spec:
  partitions: 6
  replicas: 3
  config:
    min.insync.replicas: 2
    retention.ms: -1
    unclean.leader.election.enable: false
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: inventory.levels
spec:
  partitions: 16
  replicas: 3
  config:
    min.insync.replicas: 2
    cleanup.policy: compact
    min.compaction.lag.ms: 3600000
    segment.ms: 86400000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: customers.profiles
spec:
  partitions: 12
  replicas: 3
  config:
    min.insync.replicas: 2
    cleanup.policy: [compact, delete]
    retention.ms: 31536000000
    min.cleanable.dirty.ratio: 0.25
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: carts.events
spec:
  partitions: 32
  replicas: 2
  config:
    retention.ms: 172800000
    retention.bytes: 1073741824
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: web.clickstream
spec:
  partitions: 64
  replicas: 2
  config:
    retention.ms: 86400000
    retention.bytes: 5368709120
    segment.bytes: 268435456
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: search.index-updates
spec:
  partitions: 8
  replicas: 3
  config:
    min.insync.replicas: 2
    retention.ms: 43200000
    max.message.bytes: 4194304
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: notifications.outbox
spec:
  partitions: 4
  replicas: 3
  config:
    min.insync.replicas: 2
    retention.ms: 259200000
---
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: notifications.dead-letters
spec:
  replicas: 3
  config:
    min.insync.replicas: 2
    retention.ms: 2592000000
---
# A resource name of Kubernetes may not hold an underscore or a capital; topicName may.
apiVersion: kafka.strimzi.io/v1beta2
kind: KafkaTopic
metadata:
  name: connect-offsets
spec:
  topicName: __connect_Offsets
  partitions: 25
  replicas: 3
  config:
    cleanup.policy: compact
    min.insync.replicas: 2
