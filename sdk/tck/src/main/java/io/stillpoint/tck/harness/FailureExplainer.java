package io.stillpoint.tck.harness;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.StringJoiner;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.AssertionFailedError;
import org.opentest4j.TestAbortedException;
import org.opentest4j.ValueWrapper;

/**
 * Gives every failure of a contract the same few lines: the broken rule, the smallest difference,
 * the likely cause and the seed. Everything else goes to a file, which the last line names.
 */
final class FailureExplainer implements TestExecutionExceptionHandler {
  private static final Pattern ASSERTION_ID = Pattern.compile("\\[([A-Z]+-\\d+/[\\w-]+)]");

  /** A message of {@link ContractAssertions}, or of JUnit with a text of ours. */
  private static final Pattern RULE_AND_OBSERVATION =
      Pattern.compile("(?m)^(.*?)(?:; observed: | ==> )\\s*(.*)");

  private static final Pattern REPEAT = Pattern.compile("-Dstillpoint\\.seed=\\S*\\w( -D\\S*\\w)*");
  private static final int LINE_LENGTH = 300;

  @Override
  public void handleTestExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    String contract = Contracts.name(test.getRequiredTestClass());
    if (Contracts.text(contract).isEmpty() || failure instanceof TestAbortedException) {
      throw failure;
    }
    throw explain(contract, failure);
  }

  static AssertionError explain(String contract, Throwable failure) {
    String message =
        failure instanceof AssertionError ? "" + failure.getMessage() : failure.toString();
    List<String> ids =
        ASSERTION_ID.matcher(message).results().map(MatchResult::group).distinct().toList();
    String rule = Contracts.text(contract);
    String observed = message.lines().findFirst().orElse("");
    Matcher parts = RULE_AND_OBSERVATION.matcher(message);
    if (parts.find()) {
      rule = parts.group(1).replaceAll(ASSERTION_ID + " (expected: )?", "");
      observed = parts.group(2);
    }
    if (failure instanceof AssertionFailedError unequal && unequal.isExpectedDefined()) {
      observed =
          Difference.of(
              unequal.getExpected().getEphemeralValue(), unequal.getActual().getEphemeralValue());
    }
    String cause = ids.isEmpty() ? "" : Contracts.text(ids.get(0).replaceAll("[\\[\\]]", ""));

    StringJoiner lines = new StringJoiner("\n  ");
    lines.add((String.join(" ", ids) + " Broken rule: ").stripLeading() + clip(rule));
    lines.add("Observed: " + clip(observed));
    lines.add("Likely cause: " + (cause.isEmpty() ? Contracts.text(contract + ".cause") : cause));
    REPEAT
        .matcher(message)
        .results()
        .findFirst()
        .ifPresent(seed -> lines.add("Repeat with " + seed.group()));
    try {
      // With the failure as its cause, the build's log would have the dump after all.
      AssertionError brief = new AssertionError(lines + "\n  Details: " + dump(contract, failure));
      brief.setStackTrace(failure.getStackTrace());
      return brief;
    } catch (IOException e) {
      return new AssertionError(lines + "\n  Details could not be written: " + e, failure);
    }
  }

  private static String clip(String text) {
    String line = text.replace('\n', ' ');
    return line.length() <= LINE_LENGTH ? line : line.substring(0, LINE_LENGTH) + "…";
  }

  private static Path dump(String contract, Throwable failure) throws IOException {
    Path target = Path.of("target");
    Path file =
        Files.isDirectory(target)
            ? Files.createTempFile(
                Files.createDirectories(target.resolve("tck-failures")), contract + "-", ".txt")
            : Files.createTempFile(contract + "-", ".txt");
    try (PrintWriter out = new PrintWriter(Files.newBufferedWriter(file))) {
      failure.printStackTrace(out);
      for (Throwable each = failure; each != null; each = each.getCause()) {
        if (each instanceof AssertionFailedError unequal && unequal.isExpectedDefined()) {
          print(out, "Expected:", unequal.getExpected());
          print(out, "Observed:", unequal.getActual());
        }
      }
    }
    return file.toAbsolutePath();
  }

  private static void print(PrintWriter out, String title, ValueWrapper wrapper) {
    Object value = wrapper.getEphemeralValue();
    out.println(title);
    (value instanceof List<?> list ? list.stream() : Stream.of(value)).forEach(out::println);
  }
}
