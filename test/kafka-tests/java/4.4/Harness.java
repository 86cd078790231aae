package standin;

import java.util.List;
import kafka.integration.KafkaServerTestHarness;
import kafka.server.ControllerServer;
import kafka.server.KafkaBroker;
import kafka.server.KafkaConfig;
import net.bytebuddy.implementation.bind.annotation.Argument;
import net.bytebuddy.implementation.bind.annotation.This;
import org.apache.kafka.common.Uuid;
import scala.jdk.javaapi.CollectionConverters;

/** Serves the older tests of requests, which inherit from a harness that creates one broker after another. */
public final class Harness {
  private Harness() {}

  /** The whole cluster starts with its first broker. */
  public static KafkaBroker createBroker(@This Object test, @Argument(0) KafkaConfig config) {
    var configs = CollectionConverters.asJava(((KafkaServerTestHarness) test).configs());
    int index = configs.stream().map(KafkaConfig::nodeId).toList().indexOf(config.nodeId());
    if (index == 0) {
      var settings = configs.stream().map(KafkaConfig::originals).toList();
      new StandIn(Uuid.randomUuid().toString(), settings, List.of()).start();
    }
    return StandIn.current.brokers.get(index);
  }

  public static ControllerServer controller() {
    return StandIn.current.controller();
  }

  public static scala.collection.immutable.Seq<ControllerServer> controllers() {
    return CollectionConverters.asScala(List.of(controller())).toList();
  }

  public static void stop() {
    if (StandIn.current != null) StandIn.current.close();
  }
}
