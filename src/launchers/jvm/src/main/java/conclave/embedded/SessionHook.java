package conclave.embedded;

import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/** Installs the brokers before JUnit looks for tests. It is public only because JUnit loads it as a service. */
public final class SessionHook implements LauncherSessionListener {
  @Override
  public void launcherSessionOpened(LauncherSession session) {
    BrokerClasses.install();
  }
}
