package conclave;

/** Something in a Spring context that reads from Kafka, and can be stopped and started again. */
interface SpringClient {
  /** For notes, such as "group billing". */
  String name();

  /** Whether it keeps what it has read, so that an emptied cluster is not enough for the next test. */
  boolean hasState();

  /** Returns once it has disconnected. */
  void stop();

  void start();

  /** Returns once it gets every message that is sent from then on, or throws a ConclaveException at the deadline. */
  void awaitPositions(Deadline deadline);
}
