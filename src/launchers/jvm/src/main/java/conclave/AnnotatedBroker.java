package conclave;

import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.kafka.test.EmbeddedKafkaBroker;

/** The EmbeddedKafkaBroker of a {@link ConclaveTest}. The annotation starts and ends its cluster. */
final class AnnotatedBroker extends ConclaveBroker {
  private final KafkaCluster cluster;

  private AnnotatedBroker(KafkaCluster cluster) {
    this.cluster = cluster;
  }

  /** The result is an Object, so that callers can be loaded without spring-kafka-test. */
  static Object of(KafkaCluster cluster) { return new AnnotatedBroker(cluster); }

  /** A broker that the context has already stays the only one. */
  static void offer(ConfigurableListableBeanFactory beans, KafkaCluster cluster) {
    if (beans.containsBean(BEAN_NAME)) return;
    if (beans.getBeanNamesForType(EmbeddedKafkaBroker.class, true, false).length > 0) return;
    beans.registerSingleton(BEAN_NAME, of(cluster));
  }

  @Override
  protected KafkaCluster cluster() { return cluster; }

  /** The cluster is asked, since topics come and go with each test. */
  @Override
  public Set<String> getTopics() {
    var names = cluster.listTopics().stream().map(Api.TopicInfo::name);
    return names.filter(name -> !name.startsWith("__") && !name.equals("_schemas")).collect(Collectors.toSet());
  }

  @Override
  public int getPartitionsPerTopic() { return cluster.getPartitionsPerTopic(); }

  @Override
  public EmbeddedKafkaBroker kafkaPorts(int... ports) { throw tooLate("arguments = \"--port=…\""); }

  @Override
  public EmbeddedKafkaBroker brokerProperties(Map<String, String> properties) { throw tooLate("brokerProperties"); }

  @Override
  public EmbeddedKafkaBroker brokerListProperty(String name) { throw tooLate("bootstrapServersProperty"); }

  private static ConclaveException tooLate(String option) {
    String problem = "The cluster has already started. Use " + option + " in @ConclaveTest.";
    return new ConclaveException("InvalidArgument", problem, null);
  }
}
