import java.io.FileReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import org.apache.kafka.common.utils.Time;

/**
 * Formats and starts one server of Apache Kafka for each file of settings: `java Brokers.java CLUSTER_ID FILE...`.
 * They share one JVM, so that its code is compiled once. A connection to the loopback port in the property
 * `control.port` sends `0` to stop the last server or `1` to start it, and gets that byte back when it is done.
 */
public class Brokers {
  public static void main(String[] words) throws Exception {
    for (int place = 1; place < words.length; place++) format(words[0], words[place]);
    KafkaRaftServer last = null;
    for (int place = 1; place < words.length; place++) {
      last = create(words[place]);
      new Thread(last::startup).start();
    }
    ServerSocket control = new ServerSocket(Integer.getInteger("control.port"), 1, InetAddress.getByName("127.0.0.1"));
    while (true) {
      try (Socket socket = control.accept()) {
        int command = socket.getInputStream().read();
        if (command == '0' && last != null) {
          last.shutdown();
          last = null;
        } else if (command == '1' && last == null) {
          last = create(words[words.length - 1]);
          last.startup();
        }
        socket.getOutputStream().write(command);
      }
    }
  }

  private static KafkaRaftServer create(String file) throws Exception {
    Properties settings = new Properties();
    settings.load(new FileReader(file));
    return new KafkaRaftServer(KafkaConfig.fromProps(settings, false), Time.SYSTEM);
  }

  /** Only the tool's `main` is the same in all releases, and it ends its JVM. */
  private static void format(String clusterId, String file) throws Exception {
    String classPath = System.getProperty("java.class.path");
    ProcessBuilder tool = new ProcessBuilder("java", "-XX:TieredStopAtLevel=1", "-cp", classPath,
        "kafka.tools.StorageTool", "format", "-t", clusterId, "-c", file);
    if (tool.inheritIO().start().waitFor() != 0) throw new IllegalStateException("could not format for " + file);
  }
}
