// TestNG ignores the annotation, so this class gets a warning.
import static org.testng.Assert.assertNull;

import conclave.ConclaveTest;
import org.testng.annotations.Test;

@ConclaveTest
public class AnnotatedTest {
  @Test
  public void hasNoCluster() { assertNull(System.getProperty("spring.kafka.bootstrap-servers")); }
}
