import java.util.Properties;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.kstream.Consumed;
import org.apache.kafka.streams.kstream.Produced;

/** A service of `services.ts`, with Kafka Streams. */
public class BillingStream {
  public static void main(String[] words) {
    var settings = new Properties();
    settings.put("application.id", "billing");
    settings.put("bootstrap.servers", words[0]);

    var builder = new StreamsBuilder();
    var text = Serdes.String();
    builder.stream("orders", Consumed.with(text, text)).to("bills", Produced.with(text, text));

    var streams = new KafkaStreams(builder.build(), settings);
    streams.setUncaughtExceptionHandler(error -> {
      System.out.println("error " + error);
      return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
    });
    streams.setStateListener((next, before) -> {
      if (next == KafkaStreams.State.RUNNING) System.out.println("assigned");
    });
    streams.start();
  }
}
