package conclave;

import java.time.Duration;
import java.util.function.BooleanSupplier;

/** One limit for a series of waits. */
final class Deadline {
  private static final int POLL_MS = 10;
  private final long endNanos;

  Deadline(Duration limit) {
    endNanos = System.nanoTime() + limit.toNanos();
  }

  /** At least 1, so that it is a valid timeout. */
  int leftMs() { return (int) Math.max(1, Duration.ofNanos(endNanos - System.nanoTime()).toMillis()); }

  /** Returns whether the condition came true in time. */
  boolean waitFor(BooleanSupplier condition) {
    try {
      while (!condition.getAsBoolean()) {
        if (System.nanoTime() - endNanos > 0) return false;
        Thread.sleep(POLL_MS);
      }
      return true;
    } catch (InterruptedException error) {
      Thread.currentThread().interrupt();
      throw new ConclaveException("Aborted", "The wait was interrupted.", error);
    }
  }

  void require(BooleanSupplier condition, String problem) {
    if (!waitFor(condition)) throw new ConclaveException("Timeout", problem, null);
  }
}
