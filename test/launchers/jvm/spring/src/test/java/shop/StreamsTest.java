// A Streams application begins each test without the state of the earlier one.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import conclave.Api;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import conclave.NewMessage;
import java.util.List;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.KStream;
import org.apache.kafka.streams.kstream.Produced;
import org.junit.jupiter.api.RepeatedTest;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.EnableKafkaStreams;

@SpringBootTest(classes = StreamsTest.Service.class, properties = {
  "spring.kafka.streams.application-id=tally",
  "spring.kafka.streams.state-dir=target/state/${random.uuid}",
  "spring.kafka.streams.properties.statestore.cache.max.bytes=0"})
@ConclaveTest(topics = {"orders", "totals"}, brokers = 1)
class StreamsTest {
  @Configuration
  @EnableAutoConfiguration
  @EnableKafkaStreams
  static class Service {
    @Bean
    KStream<String, String> tally(StreamsBuilder builder) {
      var text = Serdes.String();
      var counts = builder.stream("orders", Consumed.with(text, text)).groupByKey().count();
      KStream<String, String> totals = counts.toStream().mapValues(count -> count.toString());
      totals.to("totals", Produced.with(text, text));
      return totals;
    }
  }

  @RepeatedTest(2)
  void theFirstOrderCountsAsOne(KafkaCluster cluster) {
    cluster.topic("orders").send(NewMessage.of("an order").key("tea"));
    var totals = cluster.topic("totals").messages(only -> only.atLeast(1).timeoutMs(60_000));
    assertEquals(List.of("1"), totals.stream().map(Api.Message::value).toList());
  }
}
