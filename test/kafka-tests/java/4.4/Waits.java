package standin;

import static org.apache.kafka.test.TestUtils.waitForCondition;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import net.bytebuddy.implementation.bind.annotation.Argument;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ListGroupsRequestData;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.requests.FindCoordinatorRequest;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.ListGroupsRequest;
import org.apache.kafka.common.requests.ListGroupsResponse;

/** Waits through the protocol for what Kafka's helpers wait for by looking into the brokers. */
public final class Waits {
  private Waits() {}

  private static void forAllBrokers(String goal, Predicate<BrokerView> condition) throws InterruptedException {
    waitForCondition(() -> StandIn.current.runningBrokers().stream().allMatch(condition), 60_000, goal);
  }

  public static void forSameMetadata() throws InterruptedException {
    List<BrokerView> brokers = StandIn.current.runningBrokers();
    forAllBrokers("the brokers have the same metadata", broker ->
        broker.metadata().brokers().size() >= brokers.size() && broker.topics().equals(brokers.get(0).topics()));
  }

  public static void forDeletion(@Argument(0) String topic) throws InterruptedException {
    forAllBrokers(topic + " is deleted", broker -> broker.topic(topic).isEmpty());
  }

  public static void forAcls(@Argument(0) AclBindingFilter filter, @Argument(1) Collection<AccessControlEntry> entries)
      throws InterruptedException {
    forAllBrokers("the ACLs are " + entries, broker -> {
      DescribeAclsResponse response = broker.wire().get().ask(new DescribeAclsRequest.Builder(filter));
      var acls = DescribeAclsResponse.aclBindings(response.acls());
      return acls.stream().map(AclBinding::entry).collect(Collectors.toSet()).equals(Set.copyOf(entries));
    });
  }

  /** Kafka creates its topic of offsets for the first client that looks for a coordinator. */
  public static scala.collection.Map<Object, Object> forCoordinators() throws InterruptedException {
    var lookUp = new FindCoordinatorRequestData().setCoordinatorKeys(List.of("any"));
    forAllBrokers("groups have coordinators", broker -> {
      FindCoordinatorResponse found = broker.wire().get().ask(new FindCoordinatorRequest.Builder(lookUp));
      ListGroupsResponse listed = broker.wire().get().ask(new ListGroupsRequest.Builder(new ListGroupsRequestData()));
      return found.coordinators().get(0).errorCode() == 0 && listed.data().errorCode() == 0;
    });
    return scala.jdk.javaapi.CollectionConverters.asScala(Map.of());
  }
}
