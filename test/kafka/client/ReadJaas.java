import java.io.File;
import java.security.URIParameter;
import java.util.Base64;
import java.nio.charset.StandardCharsets;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;

/** Prints what Java reads in the files 0, 1, … of a folder: a line for each, with its options in Base64. */
public class ReadJaas {
  /** The arguments are the folder, the number of files, and the names of sections. */
  public static void main(String[] words) {
    for (int number = 0; number < Integer.parseInt(words[1]); number++) {
      StringBuilder line = new StringBuilder();
      try {
        URIParameter file = new URIParameter(new File(words[0], "" + number).toURI());
        Configuration read = Configuration.getInstance("JavaLoginConfig", file);
        for (int word = 2; word < words.length; word++) {
          AppConfigurationEntry[] modules = read.getAppConfigurationEntry(words[word]);
          for (int at = 0; modules != null && at < modules.length; at++) {
            for (var option : modules[at].getOptions().entrySet()) {
              String text = words[word] + " " + at + " " + option.getKey() + "=" + option.getValue();
              line.append(" ").append(Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8)));
            }
          }
        }
        System.out.println("read" + line);
      } catch (Exception refusal) {
        System.out.println("refused");
      }
    }
  }
}
