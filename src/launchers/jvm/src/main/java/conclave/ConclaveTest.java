package conclave;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Gives the tests of a class a {@link KafkaCluster}: as a parameter, and with Spring as a bean and in properties. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(ConclaveExtension.class)
@Execution(ExecutionMode.SAME_THREAD)
public @interface ConclaveTest {
  /** Topics that exist in every test. */
  String[] topics() default {};

  /** Partitions of these topics, and of those that clients create. Default: 2, or as in conclave run or drill. */
  int partitions() default 0;

  /** Settings of the brokers, each as NAME=VALUE. */
  String[] brokerProperties() default {};

  /** Default: 3. */
  int brokers() default 0;

  /** The brokers refuse what Apache Kafka refuses. */
  boolean strict() default true;

  boolean schemaRegistry() default false;

  /** A folder of schemas, such as src/main/avro, which a registry then has in every test. */
  String schemas() default "";

  /** Empties the cluster before each test. With false, everything stays from test to test, and from class to class. */
  boolean reset() default true;

  /**
   * How the cluster is emptied. "reset" deletes topics and groups, and restarts the clients of Spring. "clear" empties
   * them in place, so that clients stay connected.
   */
  String betweenTests() default "reset";

  /** For how long nothing must be written before a clear, or until waitForIdle returns. Default: 100. */
  int quietMs() default -1;

  /**
   * A clear and waitForIdle end once these groups have committed all messages, and then need no quiet time. "*" stands
   * for all connected groups.
   */
  String[] waitForCommits() default {};

  /**
   * Topics that a clear and the waits leave alone, such as reference data or heartbeats. In a name, * stands for any
   * text. Without Spring, their messages end with the class.
   */
  String[] keptTopics() default {};

  /** A folder that gets the trace of each failed test. Default: the variable CONCLAVE_TRACES, or else no trace. */
  String traces() default "";

  /**
   * Gets the addresses too, beside spring.kafka.bootstrap-servers and spring.embedded.kafka.brokers. Without Spring,
   * these are system properties.
   */
  String bootstrapServersProperty() default "spring.kafka.bootstrap-servers";

  /** Further flags of conclave run. */
  String[] arguments() default {};
}
