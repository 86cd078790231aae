package standin;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.FileReader;
import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import kafka.server.KafkaConfig;
import kafka.server.KafkaRaftServer;
import kafka.tools.StorageTool;
import org.apache.kafka.common.utils.Time;

/** Starts and stops servers of Apache Kafka for the control. They share this JVM, since each test has a cluster. */
public final class KafkaHost {
  private static final Map<String, KafkaRaftServer> SERVERS = new ConcurrentHashMap<>();

  private KafkaHost() {}

  public static void main(String[] words) {
    System.setOut(System.err);
    String failure = "";
    for (;;) {
      JsonNode order = Pipe.ask(Map.of("failure", failure));
      // A broker's start ends only once its controller runs.
      List<CompletableFuture<String>> results = new ArrayList<>();
      for (JsonNode file : order.get("files")) {
        results.add(CompletableFuture.supplyAsync(() -> obey(order, file.asText()), task -> new Thread(task).start()));
      }
      failure = String.join("", results.stream().map(CompletableFuture::join).toList());
    }
  }

  private static String obey(JsonNode order, String file) {
    try {
      if (order.has("format")) {
        List<String> words = new ArrayList<>(List.of("format", "--config", file));
        order.get("format").forEach(word -> words.add(word.asText()));
        StorageTool.execute(words.toArray(String[]::new), System.err);
      }
      if (order.get("isRunning").asBoolean()) start(file);
      else if (SERVERS.containsKey(file)) SERVERS.remove(file).shutdown();
      return "";
    } catch (Exception error) {
      error.printStackTrace();
      return error + "\n";
    }
  }

  private static void start(String file) throws Exception {
    Properties settings = new Properties();
    try (Reader reader = new FileReader(file)) {
      settings.load(reader);
    }
    KafkaRaftServer server = new KafkaRaftServer(KafkaConfig.fromProps(settings, false), Time.SYSTEM);
    SERVERS.put(file, server);
    server.startup();
  }
}
