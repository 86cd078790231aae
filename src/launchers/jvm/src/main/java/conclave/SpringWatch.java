package conclave;

import static org.springframework.test.annotation.DirtiesContext.HierarchyMode.CURRENT_LEVEL;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.stream.Stream;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.test.context.TestExecutionListener;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.util.ReflectionUtils;

/** Looks where the Kafka clients of a Spring context connect, and warns of those that bypass Conclave. */
final class SpringWatch implements TestExecutionListener {
  /** By name, since spring-kafka may be absent. Each has the field configs. */
  private static final Set<String> FACTORIES = Set.of(
      "DefaultKafkaProducerFactory", "DefaultKafkaConsumerFactory", "KafkaAdmin", "KafkaStreamsConfiguration");
  /** For each context that was looked at, the addresses by the bean or the property that has them. */
  private static final Map<Object, Map<String, String>> SEEN = Collections.synchronizedMap(new WeakHashMap<>());

  @Override
  public void beforeTestClass(TestContext test) {
    if (IdleContexts.IS_DRILL && test.hasApplicationContext()) IdleContexts.remove(test.getApplicationContext());
  }

  /** {@link Clusters} ends the contexts that have a cluster of their own. */
  @Override
  public void afterTestClass(TestContext test) {
    if (!IdleContexts.IS_DRILL || !test.hasApplicationContext()) return;
    if (!(test.getApplicationContext() instanceof ConfigurableApplicationContext context)) return;
    if (!SEEN.containsKey(context) || context.containsBean(SpringSupport.CLUSTER)) return;
    IdleContexts.add(context, () -> {
      if (context.isActive()) test.markApplicationContextDirty(CURRENT_LEVEL);
    });
  }

  @Override
  public void beforeTestMethod(TestContext test) {
    Class<?> type = test.getTestClass();
    OtherRunners.check(type, TestContextAnnotationUtils.findMergedAnnotation(type, ConclaveTest.class));
    if (!test.hasApplicationContext()) return;
    if (!(test.getApplicationContext() instanceof ConfigurableApplicationContext context)) return;
    IdleContexts.remove(context);
    var clusters = new ArrayList<>(DropInReports.clusters());
    if (context.containsBean(SpringSupport.CLUSTER)) {
      clusters.add(context.getBean(SpringSupport.CLUSTER, KafkaCluster.class));
    }
    if (clusters.isEmpty()) return;
    Map<String, String> addresses = SEEN.computeIfAbsent(context, unseen -> inspect(context, clusters));
    DropInReports.markUsed(cluster -> addresses.values().stream().anyMatch(servers -> reaches(servers, cluster)));
  }

  private static Map<String, String> inspect(ConfigurableApplicationContext context, List<KafkaCluster> clusters) {
    var addresses = new LinkedHashMap<String, String>();
    var beans = context.getBeanFactory();
    for (String name : beans.getSingletonNames()) {
      String servers = serversOf(beans.getSingleton(name));
      if (servers != null) addresses.put("the bean " + name, servers);
    }
    ConfigurableEnvironment environment = context.getEnvironment();
    for (String name : SpringAddresses.namesIn(environment)) {
      String servers = environment.resolvePlaceholders("${" + name + "}");
      // Another property counts only if a bean has its value, since a ServiceConnection may have replaced it.
      if (SpringAddresses.isOfBinder(name) || addresses.containsValue(servers)) addresses.put(name, servers);
    }
    var strays = new LinkedHashMap<String, List<String>>();
    addresses.forEach((owner, servers) -> {
      if (clusters.stream().anyMatch(cluster -> reaches(servers, cluster))) return;
      strays.computeIfAbsent(servers, first -> new ArrayList<>()).add(owner);
    });
    strays.forEach((servers, owners) -> System.err.println("conclave: WARNING: this test can reach another Kafka at "
        + servers + ", through " + String.join(", ", owners) + ". Give them the addresses of the test's cluster."));
    return addresses;
  }

  /** Null if the bean makes no clients. Fields are read, since a getter would count as an interaction with a mock. */
  private static String serversOf(Object bean) {
    if (bean == null || !bean.getClass().getName().startsWith("org.springframework.kafka.")) return null;
    if (bean.getClass().getSimpleName().equals("KafkaTemplate")) return serversOf(field(bean, "producerFactory"));
    if (!FACTORIES.contains(bean.getClass().getSimpleName())) return null;
    if (field(bean, "bootstrapServersSupplier") != null) return null;
    Object servers = field(bean, "configs") instanceof Map<?, ?> configs ? configs.get("bootstrap.servers") : null;
    if (servers instanceof List<?> list) return String.join(",", list.stream().map(String::valueOf).toList());
    return servers == null ? null : servers.toString();
  }

  private static Object field(Object bean, String name) {
    return ReflectionUtils.findField(bean.getClass(), name) == null ? null : ReflectionTestUtils.getField(bean, name);
  }

  private static boolean reaches(String servers, KafkaCluster cluster) {
    return addressesIn(servers).stream().anyMatch(addressesIn(cluster.bootstrapServers())::contains);
  }

  private static List<String> addressesIn(String servers) {
    return Stream.of(servers.split(","))
        .map(address -> address.strip().replaceFirst("^\\w*://", "").replaceFirst("^localhost:", "127.0.0.1:"))
        .toList();
  }
}
