import java.io.File;
import java.io.FileReader;
import java.net.InetSocketAddress;
import java.util.Properties;
import kafka.server.KafkaConfig;
import kafka.server.KafkaServer;
import org.apache.kafka.common.utils.Time;
import org.apache.zookeeper.server.ServerCnxnFactory;
import org.apache.zookeeper.server.ZooKeeperServer;
import scala.Option;

/**
 * Starts ZooKeeper, and one broker of Apache Kafka 2.8 for each file of settings:
 * `java ZooKeeperBrokers.java HOST:PORT FOLDER FILE...`.
 */
public class ZooKeeperBrokers {
  public static void main(String[] words) throws Exception {
    String[] address = words[0].split(":");
    File folder = new File(words[1]);
    ServerCnxnFactory.createFactory(new InetSocketAddress(address[0], Integer.parseInt(address[1])), 0)
        .startup(new ZooKeeperServer(folder, folder, 3000));
    for (int place = 2; place < words.length; place++) {
      Properties settings = new Properties();
      settings.load(new FileReader(words[place]));
      new KafkaServer(KafkaConfig.fromProps(settings, false), Time.SYSTEM, Option.empty(), false).startup();
    }
    Thread.currentThread().join();
  }
}
