package conclave;

import org.testng.IClassListener;
import org.testng.ITestClass;

/** Tells {@link OtherRunners} about TestNG's classes. It is public only because TestNG loads it as a service. */
public final class TestNgListener implements IClassListener {
  @Override
  public void onBeforeClass(ITestClass started) {
    Class<?> test = started.getRealClass();
    OtherRunners.check(test, test.getAnnotation(ConclaveTest.class));
  }

  /** TestNG 6 has no default for this method. */
  @Override
  public void onAfterClass(ITestClass finished) {}
}
