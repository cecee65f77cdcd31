package io.stillpoint.launcher.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.service.command.CommandSession;
import org.junit.jupiter.api.Test;

/** A quoted word reaches its command unchanged, through Gogo and through a remote shell. */
public class GogoSyntaxTest {
  private static final String CHARACTERS = "{}{},,\"'\\$*?[]()~%#=;|&<> a01.-\n";

  /** Gogo calls this by reflection. */
  public List<String> echo(String... arguments) {
    return Arrays.asList(arguments);
  }

  @Test
  void preservesAnyWord() throws Exception {
    long seed = Long.getLong("stillpoint.seed", new Random().nextLong());
    System.out.println("Repeat with -Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    List<String> words =
        Stream.concat(
                Stream.of(
                    "{\"eventName\": [\"INSERT\", \"MODIFY\"]}", "", "=", "007", "1e3", "null"),
                Stream.generate(() -> randomWord(random)).limit(1_000))
            .toList();
    var gogo = new CommandProcessorImpl();
    gogo.addCommand("test", this, "echo");
    try (CommandSession session =
        gogo.createSession(InputStream.nullInputStream(), System.out, System.err)) {
      for (String word : words) {
        String line = "echo " + GogoSyntax.quote(word);
        assertEquals(List.of(word), session.execute(line), line);
        assertEquals(List.of(List.of("echo", word)), GogoSyntax.split(line), line);
      }
    }
  }

  @Test
  void keepsBackslashThatEscapesNothing() throws Exception {
    assertEquals(
        List.of(List.of("echo", "'C:\\new' \" \\ $")),
        GogoSyntax.split("echo \"'C:\\new' \\\" \\\\ \\$\""));
  }

  private static String randomWord(Random random) {
    return random
        .ints(random.nextInt(1, 9), 0, CHARACTERS.length())
        .mapToObj(index -> CHARACTERS.substring(index, index + 1))
        .collect(Collectors.joining());
  }
}
