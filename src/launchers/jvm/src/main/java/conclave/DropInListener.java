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
    if (!started.isTest()) return;
    String owner = started.getSource().orElse(null) instanceof MethodSource method ? method.getClassName() + "." : "";
    DropInReports.beginTest(owner + started.getLegacyReportingName());
  }

  @Override
  public void executionFinished(TestIdentifier finished, TestExecutionResult result) {
    if (finished.isTest()) DropInReports.endTest(result.getStatus() == TestExecutionResult.Status.FAILED);
    else if (finished.getSource().orElse(null) instanceof ClassSource) DropInReports.endClass();
  }
}
