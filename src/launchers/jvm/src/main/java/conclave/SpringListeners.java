package conclave;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.MetricName;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.listener.AbstractMessageListenerContainer;
import org.springframework.kafka.listener.ConcurrentMessageListenerContainer;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.kafka.support.TopicPartitionOffset;
import org.springframework.test.util.ReflectionTestUtils;

/** The running listener containers of one group, or those that assign their partitions themselves. */
final class SpringListeners implements SpringClient {
  private static final String NO_GROUP = "";

  private final String group;
  private final List<MessageListenerContainer> containers;
  private final List<MessageListenerContainer> paused;
  private final KafkaCluster cluster;

  private SpringListeners(String group, List<MessageListenerContainer> containers, KafkaCluster cluster) {
    this.group = group;
    this.containers = containers;
    this.paused = containers.stream().filter(SpringListeners::isPaused).toList();
    this.cluster = cluster;
  }

  static List<SpringListeners> runningIn(List<Object> beans, KafkaCluster cluster) {
    var byGroup = beans.stream().flatMap(SpringListeners::containersOf).distinct()
        .filter(MessageListenerContainer::isRunning)
        .collect(groupingBy(SpringListeners::groupOf, LinkedHashMap::new, toList()));
    return byGroup.keySet().stream().map(group -> new SpringListeners(group, byGroup.get(group), cluster)).toList();
  }

  @Override
  public String name() { return group.equals(NO_GROUP) ? "a listener with fixed partitions" : "group " + group; }

  @Override
  public boolean hasState() { return false; }

  @Override
  public void stop() {
    SpringClients.inParallel(containers.stream().map(container -> container::stop)).join();
  }

  /** A paused consumer does not fetch, and only a fetch proves its position. So it pauses again after that. */
  @Override
  public void start() {
    paused.forEach(MessageListenerContainer::resume);
    containers.forEach(MessageListenerContainer::start);
  }

  @Override
  public void awaitPositions(Deadline deadline) {
    try {
      if (!containers.stream().allMatch(container -> container.isRunning() && !isPaused(container))) return;
      if (group.equals(NO_GROUP)) containers.forEach(container -> awaitFetches(container, deadline));
      else awaitGroup(deadline);
    } finally {
      paused.forEach(MessageListenerContainer::pause);
    }
    deadline.require(() -> paused.stream().allMatch(MessageListenerContainer::isContainerPaused), "it has not paused");
  }

  /** By the time that the members have joined, they have created the topics that they may create. */
  private void awaitGroup(Deadline deadline) {
    int members = containers.stream().mapToInt(SpringListeners::countConsumers).sum();
    deadline.require(() -> hasJoined(members), "its " + members + " consumers have not all joined");
    String[] topics = cluster.listTopics().stream().map(Api.TopicInfo::name)
        .filter(topic -> containers.stream().anyMatch(container -> subscribesTo(container, topic)))
        .toArray(String[]::new);
    if (topics.length == 0) return;
    cluster.waitForConsumers(group, wait -> wait.topics(topics).members(members).timeoutMs(deadline.leftMs()));
  }

  private boolean hasJoined(int members) {
    return cluster.consumerGroups().stream()
        .anyMatch(known -> known.groupId().equals(group) && known.members() >= members);
  }

  /** A consumer reports the lag of a partition from its first fetch on. */
  private void awaitFetches(MessageListenerContainer container, Deadline deadline) {
    TopicPartitionOffset[] assigned = container.getContainerProperties().getTopicPartitions();
    if (assigned == null) return;
    Set<String> wanted = Stream.of(assigned).map(each -> metricId(each.getTopic(), each.getPartition()))
        .collect(toSet());
    deadline.require(() -> hasFetched(container, wanted), "it has not fetched " + wanted);
  }

  private boolean hasFetched(MessageListenerContainer container, Set<String> wanted) {
    Set<String> fetched = container.metrics().values().stream().flatMap(metrics -> metrics.keySet().stream())
        .filter(metric -> metric.name().equals("records-lag")).map(MetricName::tags).map(SpringListeners::metricId)
        .collect(toSet());
    return cluster.listPartitions().stream().map(each -> metricId(each.topic(), each.partition()))
        .filter(wanted::contains).allMatch(fetched::contains);
  }

  private static String metricId(Map<String, String> tags) {
    return metricId(tags.get("topic"), Integer.parseInt(tags.get("partition")));
  }

  /** Kafka's client before 4.0 writes the dots of a topic as underscores. */
  private static String metricId(String topic, int partition) { return topic.replace('.', '_') + "-" + partition; }

  private static Stream<MessageListenerContainer> containersOf(Object bean) {
    if (bean instanceof MessageListenerContainer container) return Stream.of(container);
    if (bean instanceof KafkaListenerEndpointRegistry registry) return registry.getListenerContainers().stream();
    if (!(bean instanceof ReplyingKafkaTemplate)) return Stream.empty();
    // This container need not be a bean, and has no getter.
    return Stream.ofNullable((MessageListenerContainer) ReflectionTestUtils.getField(bean, "replyContainer"));
  }

  private static String groupOf(MessageListenerContainer container) {
    boolean joins = container.getContainerProperties().getTopicPartitions() == null && container.getGroupId() != null;
    return joins ? container.getGroupId() : NO_GROUP;
  }

  private static boolean subscribesTo(MessageListenerContainer container, String topic) {
    var properties = container.getContainerProperties();
    if (properties.getTopicPattern() != null) return properties.getTopicPattern().matcher(topic).matches();
    return properties.getTopics() != null && List.of(properties.getTopics()).contains(topic);
  }

  private static int countConsumers(MessageListenerContainer container) {
    return container instanceof ConcurrentMessageListenerContainer<?, ?> several ? several.getContainers().size() : 1;
  }

  /** Other containers, such as those of share groups, do not support this call. */
  private static boolean isPaused(MessageListenerContainer container) {
    return container instanceof AbstractMessageListenerContainer && container.isPauseRequested();
  }
}
