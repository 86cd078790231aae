package conclave;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Spring keeps the context of a class that has ended, and its listeners go on. A drill has only one cluster, on which
 * they would take the messages of the next context. So they end before the cluster is borrowed again.
 */
final class IdleContexts {
  /** Only a drill sets this variable. */
  static final boolean IS_DRILL = System.getenv().containsKey("CONCLAVE_JOB");
  private static final Map<Object, Runnable> ENDINGS = new ConcurrentHashMap<>();

  private IdleContexts() {}

  static void add(Object context, Runnable end) {
    if (IS_DRILL) ENDINGS.put(context, end);
  }

  /** Call this when a class uses the context again. */
  static void remove(Object context) {
    ENDINGS.remove(context);
  }

  static void endAll() {
    for (Object context : List.copyOf(ENDINGS.keySet())) {
      Runnable end = ENDINGS.remove(context);
      if (end != null) end.run();
    }
  }
}
