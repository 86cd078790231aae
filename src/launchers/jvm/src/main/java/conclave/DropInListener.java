package conclave;

import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.support.descriptor.ClassSource;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;

/** Tells {@link DropInReports} about the tests of JUnit. It is public only because JUnit loads it as a service. */
public final class DropInListener implements TestExecutionListener {
  @Override
  public void executionStarted(TestIdentifier started) {
    if (started.isTest()) DropInReports.beginTest(nameOf(started));
  }

  @Override
  public void executionFinished(TestIdentifier finished, TestExecutionResult result) {
    if (finished.isTest()) DropInReports.markEnd(nameOf(finished));
    if (finished.isTest()) DropInReports.endTest(result.getStatus() == TestExecutionResult.Status.FAILED);
    else if (finished.getSource().orElse(null) instanceof ClassSource) DropInReports.endClass();
  }

  private static String nameOf(TestIdentifier test) {
    String owner = test.getSource().orElse(null) instanceof MethodSource method ? method.getClassName() + "." : "";
    return owner + test.getLegacyReportingName();
  }
}
