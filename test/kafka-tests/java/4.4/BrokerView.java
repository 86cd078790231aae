package standin;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import kafka.cluster.Partition;
import kafka.server.ReplicaManager;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.metadata.KRaftMetadataCache;
import org.apache.kafka.metadata.LeaderAndIsr;
import org.apache.kafka.metadata.LeaderRecoveryState;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;

/** Answers what tests ask a broker's caches about topics and leaders, from its responses to Metadata. */
record BrokerView(int id, Supplier<Wire> wire) {
  MetadataResponse metadata() {
    return wire.get().ask(MetadataRequest.Builder.allTopics());
  }

  List<MetadataResponseTopic> topics() {
    return metadata().data().topics().stream().sorted(Comparator.comparing(MetadataResponseTopic::name)).toList();
  }

  Map<String, Uuid> topicIds() {
    return topics().stream().collect(Collectors.toMap(MetadataResponseTopic::name, MetadataResponseTopic::topicId));
  }

  Optional<MetadataResponseTopic> topic(String name) {
    return Optional.ofNullable(metadata().data().topics().find(name));
  }

  private Optional<MetadataResponsePartition> partition(TopicPartition wanted) {
    return topic(wanted.topic()).stream().flatMap(topic -> topic.partitions().stream())
        .filter(partition -> partition.partitionIndex() == wanted.partition()).findFirst();
  }

  KRaftMetadataCache cache() {
    return Fakes.of(KRaftMetadataCache.class, Map.of(
        "numPartitions", call -> topic(call.getArgument(0)).map(topic -> topic.partitions().size()),
        "contains", call -> call.getArgument(0) instanceof TopicPartition wanted
            ? partition(wanted).isPresent() : topic(call.getArgument(0)).isPresent(),
        "getLeaderAndIsr", call -> partition(new TopicPartition(call.getArgument(0), call.getArgument(1)))
            .map(p -> new LeaderAndIsr(p.leaderId(), p.leaderEpoch(), p.isrNodes(), LeaderRecoveryState.RECOVERED, 0)),
        "getPartitionReplicaEndpoints", call -> {
          List<Integer> replicas = partition(call.getArgument(0)).orElseThrow().replicaNodes();
          return metadata().brokers().stream().filter(node -> replicas.contains(node.id()))
              .collect(Collectors.toMap(node -> node.id(), node -> node));
        }));
  }

  ReplicaManager replicas(boolean isRunning) {
    return Fakes.of(ReplicaManager.class, Map.of(
        "metadataCache", call -> cache(),
        "onlinePartition", call -> Option.apply(partition(call.getArgument(0))
            .filter(partition -> isRunning && partition.replicaNodes().contains(id)).map(this::replica).orElse(null))));
  }

  private Partition replica(MetadataResponsePartition partition) {
    boolean isLeader = partition.leaderId() == id;
    return Fakes.of(Partition.class, Map.of(
        "isLeader", call -> isLeader,
        "getLeaderEpoch", call -> partition.leaderEpoch(),
        "leaderReplicaIdOpt", call -> Option.apply(partition.leaderId() < 0 ? null : partition.leaderId()),
        "leaderLogIfLocal", call -> Option.apply(isLeader ? Fakes.of(UnifiedLog.class, Map.of()) : null)));
  }
}
