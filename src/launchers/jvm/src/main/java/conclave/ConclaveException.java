package conclave;

/** Conclave has refused a call, or has not started. */
public final class ConclaveException extends RuntimeException {
  private static final long serialVersionUID = 1;
  private final String code;

  ConclaveException(String code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
  }

  /** Such as Timeout or TopicNotFound. */
  public String code() { return code; }
}
