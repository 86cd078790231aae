// With SecondForkTest, which runs at the same time in another JVM: mvn test -DforkCount=2
import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.Api;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

@ConclaveTest(brokers = 1)
class FirstForkTest {
  @Test
  void keepsItsMessages(KafkaCluster cluster) throws Exception {
    String name = getClass().getName();
    cluster.topic("a").send(name);
    Files.createFile(Path.of("target", name));
    while (!Files.exists(Path.of("target/FirstForkTest")) || !Files.exists(Path.of("target/SecondForkTest"))) {
      Thread.sleep(50);
    }
    assertEquals(List.of(name), cluster.topic("a").messages().stream().map(Api.Message::value).toList());
  }
}
