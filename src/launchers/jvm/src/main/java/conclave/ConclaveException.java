package conclave;

import java.util.Arrays;

/** Conclave has refused a call, or has not started. */
public final class ConclaveException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final String code;

  ConclaveException(String code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
    setStackTrace(fromCaller(getStackTrace()));
  }

  /** Such as Timeout or TopicNotFound. */
  public String code() { return code; }

  /** Leaves out our frames at the top, with those of the JDK between them, so that the test's line comes first. */
  private static StackTraceElement[] fromCaller(StackTraceElement[] frames) {
    int first = 0;
    for (int at = 0; at < frames.length; at++) {
      String name = frames[at].getClassName();
      if (name.startsWith("conclave.")) first = at + 1;
      else if (!name.startsWith("java.")) break;
    }
    return Arrays.copyOfRange(frames, first, frames.length);
  }
}
