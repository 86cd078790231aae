package conclave;

import io.quarkus.test.junit.callback.QuarkusTestAfterEachCallback;
import io.quarkus.test.junit.callback.QuarkusTestBeforeEachCallback;
import io.quarkus.test.junit.callback.QuarkusTestMethodContext;

/**
 * Tells {@link DropInReports} about the tests of Quarkus, whose class loader has a copy of it that JUnit's listeners do
 * not reach. It is public only because Quarkus loads it as a service.
 */
public final class QuarkusListener implements QuarkusTestBeforeEachCallback, QuarkusTestAfterEachCallback {
  @Override
  public void beforeEach(QuarkusTestMethodContext test) {
    DropInReports.beginTest(nameOf(test));
  }

  @Override
  public void afterEach(QuarkusTestMethodContext test) {
    DropInReports.markEnd(nameOf(test));
    DropInReports.endTest(test.getTestStatus().isTestFailed());
  }

  private static String nameOf(QuarkusTestMethodContext test) {
    return test.getTestInstance().getClass().getName() + "." + test.getTestMethod().getName();
  }
}
