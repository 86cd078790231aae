package conclave;

import io.quarkus.test.common.QuarkusTestResourceLifecycleManager;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * A test resource that takes the place of the Dev Services for Kafka. Its init argument "arguments" has flags of
 * conclave run, separated by blanks. Fields of the type {@link KafkaCluster} get the cluster.
 */
public final class QuarkusCluster implements QuarkusTestResourceLifecycleManager {
  /** The properties that give a channel, the connector or Kafka Streams addresses of their own. */
  private static final Pattern OWN_ADDRESS =
      Pattern.compile("(mp\\.messaging|(quarkus\\.)?kafka([.-]streams)?)\\.(.*\\.)?bootstrap[.-]servers");

  private static final String POLL_TIMEOUT = "mp.messaging.connector.smallrye-kafka.poll-timeout";

  private List<String> flags = List.of();
  private DropIn running;

  @Override
  public void init(Map<String, String> initArguments) {
    for (String name : initArguments.keySet()) {
      if (name.equals("arguments")) continue;
      String advice = "Pass flags of conclave run in the init argument \"arguments\".";
      throw new ConclaveException("InvalidArgument", "Unknown init argument \"" + name + "\". " + advice, null);
    }
    String words = initArguments.getOrDefault("arguments", "").strip();
    if (!words.isEmpty()) flags = List.of(words.split("\\s+"));
  }

  @Override
  public Map<String, String> start() {
    running = DropIn.start(flags, Map.of(), List.of("--brokers=1"));
    String servers = running.cluster.bootstrapServers();
    var properties = new HashMap<>(Map.of("kafka.bootstrap.servers", servers));
    for (String name : ConfigProvider.getConfig().getPropertyNames()) {
      if (OWN_ADDRESS.matcher(name).matches()) properties.put(name, servers);
    }
    // The connector holds the first message of each partition until its running poll ends, by default for a second.
    // No broker sees that pause, so it must be well below the quiet time of waitForIdle.
    if (ConfigProvider.getConfig().getOptionalValue(POLL_TIMEOUT, String.class).isEmpty()) {
      properties.put(POLL_TIMEOUT, "10");
    }
    String registry = running.cluster.schemaRegistryUrl();
    if (registry != null) properties.put("mp.messaging.connector.smallrye-kafka.schema.registry.url", registry);
    return properties;
  }

  @Override
  public void inject(TestInjector injector) {
    injector.injectIntoFields(running.cluster, new TestInjector.MatchesType(KafkaCluster.class));
  }

  @Override
  public void stop() {
    if (running != null) running.stop();
    running = null;
  }
}
