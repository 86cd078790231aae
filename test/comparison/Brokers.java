import java.io.FileReader;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.utils.Time;

/**
 * Formats and starts one server of Apache Kafka for each file of settings: `java Brokers.java CLUSTER_ID FILE...`.
 * They share one JVM, so that its code is compiled once.
 */
public class Brokers {
  public static void main(String[] words) throws Exception {
    for (int place = 1; place < words.length; place++) format(words[0], words[place]);
    for (int place = 1; place < words.length; place++) {
      Properties settings = new Properties();
      settings.load(new FileReader(words[place]));
      new Thread(new KafkaRaftServer(KafkaConfig.fromProps(settings, false), Time.SYSTEM)::startup).start();
    }
    Thread.currentThread().join();
  }

  /** Only the tool's `main` is the same in all releases, and it ends its JVM. */
  private static void format(String clusterId, String file) throws Exception {
    String classPath = System.getProperty("java.class.path");
    ProcessBuilder tool = new ProcessBuilder("java", "-XX:TieredStopAtLevel=1", "-cp", classPath,
        "kafka.tools.StorageTool", "format", "-t", clusterId, "-c", file);
    if (tool.inheritIO().start().waitFor() != 0) throw new IllegalStateException("could not format for " + file);
  }
}
