package io.stillpoint.console.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.apache.felix.gogo.runtime.CommandProcessorImpl;
import org.apache.felix.gogo.runtime.threadio.ThreadIOImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests command line syntax, output and exit statuses against a real Gogo processor. */
@Tag("OPS-1")
class CommandRunnerTest {
  /** Gogo finds commands by the names of public methods. */
  public static final class Commands {
    public String say(String word) {
      return "said " + word;
    }

    public String help() {
      return "helped";
    }

    public String fail() {
      throw new IllegalStateException("it failed");
    }
  }

  @TempDir Path folder;

  private final ThreadIOImpl threads = new ThreadIOImpl();
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final ByteArrayOutputStream err = new ByteArrayOutputStream();
  private CommandRunner runner;

  @BeforeEach
  void setUp() {
    threads.start();
    CommandProcessorImpl processor = new CommandProcessorImpl(threads);
    Commands commands = new Commands();
    processor.addCommand("t", commands, "say");
    processor.addCommand("t", commands, "fail");
    processor.addCommand("help", commands, "help");
    runner = new CommandRunner(processor, name -> "", out, err);
  }

  @AfterEach
  void tearDown() {
    runner.close();
    threads.stop();
  }

  private String out() {
    return out.toString(StandardCharsets.UTF_8);
  }

  private String err() {
    return err.toString(StandardCharsets.UTF_8);
  }

  @Test
  void printsResultOfEachCommand() {
    assertEquals(0, runner.run("t:say a; t:say 'b > c; d | e' && t:say \"$(t:say f)\""));
    assertEquals("said a\nsaid b > c; d | e\nsaid said f\n", out());
  }

  @Test
  void keepsBracesInDoubleQuotes() {
    assertEquals(
        0, runner.run("t:say \"{'a;': '$5', \\\"b\\\": <<1,2>>} \\\\\"; t:say '\"{1,2}\"'"), err());
    assertEquals("said {'a;': '$5', \"b\": <<1,2>>} \\\nsaid \"{1,2}\"\n", out());
  }

  /** Gogo would drop $b from the name of an attribute, and so change another attribute. */
  @ParameterizedTest
  @ValueSource(strings = {"SET \"a$b\" = 1", "SET \"p%\" = 1", "SET \"it's\" = 1", "'C:\\new'", ""})
  void keepsTextInDoubleQuotes(String text) {
    assertEquals(0, runner.run("t:say \"" + text.replace("\"", "\\\"") + "\""), err());
    assertEquals(("said " + text).strip() + "\n", out());
  }

  @Test
  void ignoresQuotesInComments() {
    assertEquals(0, runner.run("# don't\nt:say \"{'a':1,'b':2}\"\nt:say \"a #b\""), err());
    assertEquals("said {'a':1,'b':2}\nsaid a #b\n", out());
  }

  /** Gogo finds this error only during evaluation, and its message quotes the word. */
  @Test
  void keepsWordWithPercentSignOutOfLog() {
    assertEquals(2, runner.run("t:say postgres://app:hunter%402@db/tables"));
    assertFalse(err().contains("hunter") || err().contains("stillpoint.log"), err());
  }

  @Test
  void stopsAtFirstFailure() {
    assertEquals(1, runner.run("t:say a; t:fail; t:say b"));
    assertEquals("said a\n", out());
    assertTrue(err().startsWith("it failed\n"), err());
  }

  @Test
  void namesOnlyTheUnknownCommand() {
    assertEquals(127, runner.run("t:say a; t:no b; t:say c"));
    assertTrue(err().startsWith("Unknown command: t:no b\n"), err());
  }

  @Test
  void resolvesOnlyHelpWithoutScope() {
    assertEquals(127, runner.run("say a"));
    assertTrue(err().startsWith("Unknown command: say a\n"), err());
    assertEquals(0, runner.run("help"));
    assertEquals("helped\n", out());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "t:say a > F",
        "t:say a >> F",
        "t:say a 2> F",
        "t:say a; t:say b > F",
        "t:say a | > F",
        "t:say a | t:say b",
        "t:say $(t:say a > F)",
        "t:say \"$(t:say a > F)\"",
        "x = { t:say a > F }",
        "t:say [a $(t:say a > F)]",
        "t:say < F",
      })
  void rejectsRedirectionsAndPipes(String line) throws Exception {
    Path file = Files.writeString(folder.resolve("f"), "precious");
    assertEquals(2, runner.run(line.replace("F", "'" + file + "'")));
    assertTrue(err().contains("' is not supported in the server's shell."), err());
    assertEquals("", out());
    assertEquals("precious", Files.readString(file));
  }

  @ParameterizedTest
  @ValueSource(strings = {"t:say a; t:say \"b", "t:say (("})
  void reportsSyntaxErrorAsUsageError(String line) {
    assertEquals(2, runner.run(line));
    assertTrue(err().startsWith("Syntax error: "), err());
    assertEquals("", out());
  }

  @ParameterizedTest
  @ValueSource(strings = {"t:say a & t:say b", "t:fail || t:say b"})
  void rejectsBackgroundAndOrOperators(String line) {
    assertEquals(2, runner.run(line));
    assertTrue(err().contains("Separate commands with ';'"), err());
    assertFalse(out().contains("said"), out());
  }
}
