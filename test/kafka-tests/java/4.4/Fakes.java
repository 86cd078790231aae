package standin;

import java.util.Map;
import org.mockito.MockMakers;
import org.mockito.Mockito;
import org.mockito.stubbing.Answer;

/** Makes objects of Kafka's server classes that have only some of their methods. */
final class Fakes {
  private Fakes() {}

  /** Any other method throws, so a test that looks inside a broker fails, and says what it wanted to see. */
  static <T> T of(Class<T> type, Map<String, Answer<?>> methods) {
    Answer<?> answer = call -> {
      String name = call.getMethod().getName();
      if (name.equals("toString")) return type.getSimpleName();
      if (methods.containsKey(name)) return methods.get(name).answer(call);
      throw new UnsupportedOperationException("inside the JVM: " + type.getSimpleName() + "." + name);
    };
    return Mockito.mock(type, Mockito.withSettings().mockMaker(MockMakers.SUBCLASS).stubOnly().defaultAnswer(answer));
  }
}
