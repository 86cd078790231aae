// The default reset takes every kind of Spring client along. No test waits for a listener.
package shop;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import conclave.Api;
import conclave.ConclaveTest;
import conclave.KafkaCluster;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.annotation.RetryableTopic;
import org.springframework.kafka.annotation.TopicPartition;
import org.springframework.kafka.config.ConcurrentKafkaListenerContainerFactory;
import org.springframework.kafka.config.KafkaListenerEndpointRegistry;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.kafka.core.ProducerFactory;
import org.springframework.kafka.listener.MessageListener;
import org.springframework.kafka.listener.MessageListenerContainer;
import org.springframework.kafka.requestreply.ReplyingKafkaTemplate;
import org.springframework.messaging.handler.annotation.SendTo;

@SpringBootTest
@ConclaveTest(topics = {"plain", "fixed.part", "pattern-a", "bean", "paused", "flaky", "questions", "answers", "out"})
class ResetTest {
  static final BlockingQueue<String> SEEN = new LinkedBlockingQueue<>();

  @Configuration
  @EnableAutoConfiguration
  static class Service {
    @KafkaListener(id = "plain", topics = "plain")
    @KafkaListener(id = "fixed", topicPartitions = @TopicPartition(topic = "fixed.part", partitions = "0-1"))
    @KafkaListener(id = "pattern", topicPattern = "pattern-.*")
    @KafkaListener(id = "paused", topics = "paused")
    @KafkaListener(id = "stopped", topics = "plain", autoStartup = "false")
    @KafkaListener(id = "missing", topics = "missing", properties = "allow.auto.create.topics=false")
    void take(String text) { SEEN.add(text); }

    @RetryableTopic(attempts = "2", kafkaTemplate = "kafkaTemplate", autoStartDltHandler = "false")
    @KafkaListener(id = "flaky", topics = "flaky")
    void failOnce(ConsumerRecord<String, String> message) {
      if (message.topic().equals("flaky")) throw new IllegalStateException("the first attempt fails");
      SEEN.add(message.value());
    }

    @KafkaListener(id = "answering", topics = "questions")
    @SendTo
    String answer(String question) { return "answer to " + question; }

    @Bean
    MessageListenerContainer outsideTheRegistry(ConcurrentKafkaListenerContainerFactory<?, ?> factory) {
      var container = factory.createContainer("bean");
      container.getContainerProperties().setGroupId("bean");
      container.setupMessageListener((MessageListener<String, String>) message -> SEEN.add(message.value()));
      return container;
    }

    @Bean
    static KafkaTemplate<String, String> kafkaTemplate(ProducerFactory<String, String> producers,
        ConcurrentKafkaListenerContainerFactory<?, ?> listeners) {
      var template = new KafkaTemplate<>(producers);
      listeners.setReplyTemplate(template);
      return template;
    }

    /** Its factory is a copy, and not a bean. */
    @Bean
    KafkaTemplate<String, String> transactional(ProducerFactory<String, String> producers) {
      return new KafkaTemplate<>(producers, Map.of("transactional.id", "shop-"));
    }

    /** Its container is not a bean. */
    @Bean
    ReplyingKafkaTemplate<String, String, String> asking(ProducerFactory<String, String> producers,
        ConcurrentKafkaListenerContainerFactory<String, String> listeners) {
      var replies = listeners.createContainer("answers");
      replies.getContainerProperties().setGroupId("asking");
      var template = new ReplyingKafkaTemplate<>(producers, replies);
      template.setDefaultReplyTimeout(Duration.ofMinutes(1));
      return template;
    }
  }

  @Autowired KafkaListenerEndpointRegistry registry;
  @Autowired @Qualifier("transactional") KafkaTemplate<String, String> transactional;
  @Autowired ReplyingKafkaTemplate<String, String, String> asking;

  @RepeatedTest(3)
  void everyClientWorksAtOnce(RepetitionInfo turn, KafkaCluster cluster) throws Exception {
    String text = "message " + turn.getCurrentRepetition();
    var paused = registry.getListenerContainer("paused");
    assertEquals(turn.getCurrentRepetition() > 1, paused.isContainerPaused());
    var topics = List.of("fixed.part", "paused", "plain", "pattern-a", "bean", "flaky");
    topics.forEach(topic -> cluster.topic(topic).send(topic + text));
    paused.resume();
    var seen = new HashSet<String>();
    for (int count = 0; count < topics.size(); count++) seen.add(SEEN.poll(1, TimeUnit.MINUTES));
    assertEquals(topics.stream().map(topic -> topic + text).collect(Collectors.toSet()), seen);

    assertEquals("answer to " + text, asking.sendAndReceive(new ProducerRecord<>("questions", text)).get().value());
    transactional.executeInTransaction(inside -> inside.send("out", text));
    var written = cluster.topic("out").messages(only -> only.atLeast(1));
    assertEquals(List.of(text), written.stream().map(Api.Message::value).toList());
    assertEquals(2, registry.getListenerContainer("plain").getAssignedPartitions().size());
    assertFalse(registry.getListenerContainer("stopped").isRunning());
    assertTrue(cluster.listTopics().stream().noneMatch(topic -> topic.name().equals("missing")));
    assertEquals(List.of(), List.copyOf(SEEN));

    paused.pause();
    if (turn.getCurrentRepetition() == 2) leaveAWriteThatCannotFinish(cluster);
  }

  private void leaveAWriteThatCannotFinish(KafkaCluster cluster) {
    var fault = cluster.disturbRequests(next -> next.api("Produce").error("NOT_ENOUGH_REPLICAS").count("all"));
    asking.send("plain", "left over");
    fault.fired();
    cluster.broker(1).kill();
  }
}
