package conclave;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.output.OutputFrame;
import org.testcontainers.images.builder.Transferable;
import org.testcontainers.lifecycle.Startables;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;
import org.testcontainers.utility.ThrowingFunction;

/** A container of Testcontainers that runs a cluster of Conclave, and never asks for Docker. */
public abstract class ConclaveContainer<S extends ConclaveContainer<S>> extends GenericContainer<S> {
  /** These variables set up the JVM, the controllers or the addresses inside a container. */
  private static final Pattern OF_CONTAINER = Pattern.compile(
      "KAFKA_(.*OPTS|(JMX|LOG4J|TOOLS_LOG4J|ZOOKEEPER|CONTROLLER)_.*|PROCESS_ROLES|(ADVERTISED_)?LISTENERS)");
  private static final String PROTOCOLS = "listener.security.protocol.map";

  private final DockerImageName image;
  private final int kafkaPort;
  private volatile DropIn running;

  protected ConclaveContainer(DockerImageName image, int kafkaPort) {
    super(image);
    this.image = image;
    this.kafkaPort = kafkaPort;
  }

  /** The faults and helpers. */
  public KafkaCluster cluster() {
    DropIn current = running;
    if (current == null) throw new IllegalStateException("the container is not running: call start() first");
    return current.cluster;
  }

  public String getBootstrapServers() { return cluster().bootstrapServers(); }

  @Override
  public synchronized void start() {
    if (running != null) return;
    refuseIf(getNetwork() != null || getNetworkMode() != null, "withNetwork");
    refuseIf(!getBinds().isEmpty(), "withFileSystemBind");
    refuseIf(!getPortBindings().isEmpty(), "setPortBindings or addFixedExposedPort");
    refuseIf(getCommandParts() != null && getCommandParts().length > 0, "withCommand");
    Startables.deepStart(dependencies).join();
    running = DropIn.start(List.of(), settings(), List.of("--brokers=1"));
  }

  @Override
  public synchronized void stop() {
    if (running != null) running.stop();
    running = null;
  }

  @Override
  public boolean isRunning() { return running != null; }

  @Override
  public boolean isCreated() { return isRunning(); }

  @Override
  public boolean isHealthy() { return isRunning(); }

  @Override
  public String getHost() { return "localhost"; }

  @Override
  public Integer getFirstMappedPort() {
    String address = cluster().bootstrapServers().split(",")[0];
    return Integer.valueOf(address.substring(address.lastIndexOf(':') + 1));
  }

  @Override
  public Integer getMappedPort(int port) {
    refuseIf(port != kafkaPort, "getMappedPort(" + port + ")");
    return getFirstMappedPort();
  }

  @Override
  public String getDockerImageName() { return image.asCanonicalNameString(); }

  @Override
  public String getContainerName() { return "conclave"; }

  @Override
  public String toString() { return "Conclave in the place of " + getDockerImageName(); }

  public S withListener(String listener) { throw refusal("withListener"); }

  public S withListener(Supplier<String> listener) { throw refusal("withListener"); }

  public S withListener(String listener, Supplier<String> advertised) { throw refusal("withListener"); }

  @Override
  public S withCopyFileToContainer(MountableFile file, String path) { throw refusal("withCopyFileToContainer"); }

  @Override
  public S withCopyToContainer(Transferable content, String path) { throw refusal("withCopyToContainer"); }

  @Override
  public S withCreateContainerCmdModifier(Consumer<CreateContainerCmd> modifier) {
    throw refusal("withCreateContainerCmdModifier");
  }

  @Override
  public void copyFileToContainer(Transferable content, String path) { throw refusal("copyFileToContainer"); }

  @Override
  public <T> T copyFileFromContainer(String path, ThrowingFunction<InputStream, T> reader) {
    throw refusal("copyFileFromContainer");
  }

  @Override
  public ExecResult execInContainer(String... command) throws IOException, InterruptedException {
    throw refusal("execInContainer");
  }

  @Override
  public String getLogs() { throw refusal("getLogs"); }

  @Override
  public String getLogs(OutputFrame.OutputType... types) { throw refusal("getLogs"); }

  @Override
  public InspectContainerResponse getContainerInfo() { throw refusal("getContainerInfo"); }

  /** All other calls that need Docker come here. */
  @Override
  public DockerClient getDockerClient() { throw refusal("getDockerClient, which execInContainer and others call,"); }

  protected static UnsupportedOperationException refusal(String call) {
    String advice = "remove it, use the faults and helpers of cluster(), or keep the container of Testcontainers here";
    return new UnsupportedOperationException(call + " needs a real container, and Conclave runs none: " + advice);
  }

  private static void refuseIf(boolean isUsed, String call) {
    if (isUsed) throw refusal(call);
  }

  private Map<String, String> settings() {
    var settings = new HashMap<String, String>();
    getEnvMap().forEach((name, value) -> {
      if (name.equals("CLUSTER_ID")) settings.put("cluster.id", value);
      if (name.startsWith("KAFKA_") && !OF_CONTAINER.matcher(name).matches()) settings.put(settingOf(name), value);
    });
    // Tests turn on SASL by mapping the two listeners of the original to other protocols.
    if (settings.containsKey(PROTOCOLS)) {
      settings.put("listeners", "PLAINTEXT://127.0.0.1:0,BROKER://127.0.0.1:0");
      settings.putIfAbsent("inter.broker.listener.name", "BROKER");
    }
    return settings;
  }

  private static String settingOf(String variable) {
    String name = variable.substring("KAFKA_".length()).toLowerCase(Locale.ROOT);
    return name.replace('_', '.').replace("...", "-").replace("..", "_");
  }
}
