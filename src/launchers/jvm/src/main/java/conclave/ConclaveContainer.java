package conclave;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.command.InspectContainerResponse;
import com.github.dockerjava.api.model.ContainerConfig;
import com.github.dockerjava.api.model.NetworkSettings;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;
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
      "KAFKA_(.*OPTS|(JMX|LOG4J|TOOLS_LOG4J|ZOOKEEPER|CONTROLLER)_.*|PROCESS_ROLES"
          + "|(ADVERTISED_)?(LISTENERS|HOST_NAME|PORT))");
  private static final String PROTOCOLS = "listener.security.protocol.map";
  private static final Map<String, String> OF_ORIGINALS = Map.of(
      "KAFKA_INTER_BROKER_LISTENER_NAME", "BROKER",
      "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR", "1",
      "KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS", "1",
      "KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR", "1",
      "KAFKA_TRANSACTION_STATE_LOG_MIN_ISR", "1",
      "KAFKA_LOG_FLUSH_INTERVAL_MESSAGES", String.valueOf(Long.MAX_VALUE),
      "KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS", "0");
  protected static final String FIXED_CLUSTER_ID = "4L6g3nShT-eMCtK--X86sw";

  private final DockerImageName image;
  private final int kafkaPort;
  private final String id = UUID.randomUUID().toString().replace("-", "");
  /** The variables that the original sets by itself. A borrowed cluster need not follow them. */
  private final Map<String, String> ownVariables = new HashMap<>();
  private boolean hasRegistry;
  private volatile DropIn running;

  /** @param variables the original's own variables, besides those that all its classes share */
  @SuppressWarnings("this-escape")
  protected ConclaveContainer(DockerImageName image, int kafkaPort, Map<String, String> variables) {
    super(image);
    this.image = image;
    this.kafkaPort = kafkaPort;
    OF_ORIGINALS.forEach(this::addOwnVariable);
    variables.forEach(this::addOwnVariable);
    addExposedPort(kafkaPort);
    dockerClient = (DockerClient) Proxy.newProxyInstance(DockerClient.class.getClassLoader(),
        new Class<?>[] {DockerClient.class}, (client, method, arguments) -> getDockerClient());
  }

  protected ConclaveContainer(DockerImageName image, int kafkaPort) {
    this(image, kafkaPort, variablesWithKraft());
  }

  /** The variables of the classes in org.testcontainers.kafka. */
  protected static Map<String, String> variablesWithKraft() {
    return Map.of("CLUSTER_ID", FIXED_CLUSTER_ID, "KAFKA_NODE_ID", "1",
        "KAFKA_LISTENERS", "PLAINTEXT://0.0.0.0:9092,BROKER://0.0.0.0:9093,CONTROLLER://0.0.0.0:9094",
        "KAFKA_LISTENER_SECURITY_PROTOCOL_MAP", "BROKER:PLAINTEXT,PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
        "KAFKA_PROCESS_ROLES", "broker,controller", "KAFKA_CONTROLLER_LISTENER_NAMES", "CONTROLLER",
        "KAFKA_CONTROLLER_QUORUM_VOTERS", "1@localhost:9094");
  }

  protected final void addOwnVariable(String name, String value) {
    ownVariables.put(name, value);
    getEnvMap().putIfAbsent(name, value);
  }

  /** Also runs a schema registry, in the place of a second container. */
  public S withSchemaRegistry() {
    hasRegistry = true;
    return self();
  }

  public String getSchemaRegistryUrl() {
    String url = cluster().schemaRegistryUrl();
    if (url == null) throw new IllegalStateException("No schema registry is running. Call withSchemaRegistry() first.");
    return url;
  }

  /** The cluster, with its faults and helpers. */
  public KafkaCluster cluster() {
    DropIn current = running;
    if (current == null) throw new IllegalStateException("The container is not running. Call start() first.");
    return current.cluster;
  }

  public String getBootstrapServers() { return cluster().bootstrapServers(); }

  @Override
  public synchronized void start() {
    if (running != null) return;
    Startables.deepStart(dependencies).join();
    doStart();
  }

  /** Calls the hooks of a subclass in the order of Testcontainers. */
  @Override
  protected void doStart() {
    configure();
    refuseWhatNeedsDocker();
    containerIsCreated(id);
    var defaults = new ArrayList<>(List.of("--brokers=1", "--like=" + getDockerImageName()));
    if (ownVariables.containsKey("CLUSTER_ID")) defaults.add("--prefer=cluster.id=" + ownVariables.get("CLUSTER_ID"));
    running = DropIn.start(hasRegistry ? List.of("--schema-registry") : List.of(), settings(), defaults);
    try {
      containerIsStarting(new Inspection(), false);
      waitUntilContainerStarted();
      containerIsStarted(new Inspection(), false);
    } catch (RuntimeException | Error error) {
      stop();
      throw error;
    }
  }

  /** The cluster serves clients as soon as it has started. */
  @Override
  protected void waitUntilContainerStarted() {}

  @Override
  public synchronized void stop() {
    if (running == null) return;
    try {
      containerIsStopping(new Inspection());
    } finally {
      running.stop();
      running = null;
    }
    containerIsStopped(new Inspection());
  }

  @Override
  public String getContainerId() { return isRunning() ? id : null; }

  @Override
  public boolean isRunning() { return running != null; }

  @Override
  public boolean isCreated() { return isRunning(); }

  @Override
  public boolean isHealthy() { return isRunning(); }

  @Override
  public String getHost() { return "localhost"; }

  @Override
  @Deprecated
  public String getTestHostIpAddress() { return getHost(); }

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

  /** All other calls that need Docker come here, and are named by the method of Testcontainers that has asked. */
  @Override
  public DockerClient getDockerClient() {
    throw refusal(StackWalker.getInstance().walk(frames -> frames.skip(1)
        .takeWhile(frame -> frame.getClassName().startsWith("org.testcontainers."))
        .map(StackWalker.StackFrame::getMethodName).reduce("getDockerClient", (inner, outer) -> outer)));
  }

  protected static UnsupportedOperationException refusal(String call) {
    String advice = "Remove it, use the faults and helpers of cluster(), or keep the Testcontainers container here.";
    return new UnsupportedOperationException(call + " needs a real container, and Conclave runs none. " + advice);
  }

  protected static void refuseIf(boolean isUsed, String call) {
    if (isUsed) throw refusal(call);
  }

  @SuppressWarnings("deprecation")
  private void refuseWhatNeedsDocker() {
    if (getNetwork() != null || getNetworkMode() != null) {
      throw new UnsupportedOperationException("withNetwork or withNetworkMode needs a real container, and Conclave "
          + "runs none. Replace a registry container with withSchemaRegistry(), and give other containers "
          + "Conclave's image.");
    }
    refuseIf(!getBinds().isEmpty(), "withFileSystemBind or withClasspathResourceMapping");
    refuseIf(!getPortBindings().isEmpty(), "setPortBindings or addFixedExposedPort");
    refuseIf(getCommandParts() != null && getCommandParts().length > 0, "withCommand");
    refuseIf(!getVolumesFroms().isEmpty(), "withVolumesFrom");
    refuseIf(!getLinkedContainers().isEmpty(), "addLink");
    refuseIf(!getCopyToFileContainerPathMap().isEmpty(), "setCopyToFileContainerPathMap");
  }

  private Map<String, String> settings() {
    var settings = new HashMap<String, String>();
    getEnvMap().forEach((name, value) -> {
      if (value.equals(ownVariables.get(name))) return;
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

  /** The argument of the lifecycle hooks. */
  private final class Inspection extends InspectContainerResponse {
    @Override
    public String getId() { return id; }

    @Override
    public String getName() { return getContainerName(); }

    @Override
    public ContainerConfig getConfig() { throw refusal("getConfig() in a hook"); }

    @Override
    public NetworkSettings getNetworkSettings() { throw refusal("getNetworkSettings() in a hook"); }

    @Override
    public ContainerState getState() { throw refusal("getState() in a hook"); }
  }
}
