package conclave;

import java.util.ArrayList;
import java.util.List;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.test.util.ReflectionTestUtils;

/** Finds the producers that Spring caches. A factory whose producers were closed creates new ones on demand. */
final class SpringProducers {
  private SpringProducers() {}

  static List<Runnable> closersIn(List<Object> beans) {
    var closers = new ArrayList<Runnable>();
    beans.stream().map(SpringProducers::ownFactoryOrSelf).filter(ProducerFactory.class::isInstance).distinct()
        .forEach(factory -> closers.add(((ProducerFactory<?, ?>) factory)::reset));
    return closers;
  }

  /** The factory of a template need not be a bean. Its getter would count as an interaction with a mock. */
  private static Object ownFactoryOrSelf(Object bean) {
    return bean instanceof KafkaTemplate ? ReflectionTestUtils.getField(bean, "producerFactory") : bean;
  }
}
