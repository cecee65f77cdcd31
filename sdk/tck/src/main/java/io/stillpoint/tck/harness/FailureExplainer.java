package io.stillpoint.tck.harness;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.opentest4j.TestAbortedException;

/** Adds the contract's rule and the likely cause to the message of every failure. */
final class FailureExplainer implements TestExecutionExceptionHandler {
  private static final Pattern ASSERTION_ID = Pattern.compile("\\[([A-Z]+-\\d+/[\\w-]+)]");

  @Override
  public void handleTestExecutionException(ExtensionContext test, Throwable failure)
      throws Throwable {
    String contract = Contracts.name(test.getRequiredTestClass());
    String rule = Contracts.text(contract);
    if (rule.isEmpty() || failure instanceof TestAbortedException) {
      throw failure;
    }
    String message =
        failure instanceof AssertionError ? "" + failure.getMessage() : failure.toString();
    Matcher id = ASSERTION_ID.matcher(message);
    String cause = id.find() ? Contracts.text(id.group(1)) : "";
    throw new AssertionError(
        "%s%n  %s: %s%n  Likely cause: %s"
            .formatted(
                message,
                contract,
                rule,
                cause.isEmpty() ? Contracts.text(contract + ".cause") : cause),
        failure);
  }
}
