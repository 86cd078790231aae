// Prints the public and protected members of a class, each with the types of its parameters.
import java.lang.reflect.Executable;
import java.lang.reflect.Member;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.stream.Stream;

public class Members {
  public static void main(String[] names) throws Exception {
    for (String name : names) print(Class.forName(name, false, Members.class.getClassLoader()));
  }

  private static void print(Class<?> type) {
    if (type == null || type == Object.class) return;
    Stream.<Member>concat(Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredFields()))
        .filter(member -> (member.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) != 0)
        .filter(member -> !member.isSynthetic())
        .forEach(member -> System.out.println(member.getName() + " " + parametersOf(member)));
    print(type.getSuperclass());
    Arrays.stream(type.getInterfaces()).forEach(Members::print);
  }

  private static String parametersOf(Member member) {
    return member instanceof Executable method ? Arrays.toString(method.getParameterTypes()) : "";
  }
}
