import java.io.FileReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;

/**
 * Formats and starts one server of Apache Kafka for each file of settings: `java Brokers.java CLUSTER_ID FILE...`.
 * They share one JVM, so that its code is compiled once.
 */
public class Brokers {
  public static void main(String[] words) throws Exception {
    for (int place = 1; place < words.length; place++) {
      String[] format = {"format", "-t", words[0], "-c", words[place]};
      StorageTool.execute(format, new PrintStream(OutputStream.nullOutputStream()));
      Properties settings = new Properties();
      settings.load(new FileReader(words[place]));
      new Thread(new KafkaRaftServer(KafkaConfig.fromProps(settings, false), Time.SYSTEM)::startup).start();
    }
    Thread.currentThread().join();
  }
}
