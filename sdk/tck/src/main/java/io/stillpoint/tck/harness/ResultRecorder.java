package io.stillpoint.tck.harness;

import io.stillpoint.tck.compatibility.ContractResult;
import io.stillpoint.tck.compatibility.ContractResult.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Writes each contract's outcome to the folder named by {@code stillpoint.tck.results}, a JUnit
 * configuration parameter or system property. Does nothing if it is unset.
 *
 * <p>It writes only after a contract's last test, so that a killed run claims nothing about the
 * contract that it was in.
 */
final class ResultRecorder implements AfterEachCallback, AfterAllCallback {
  private static final String FOLDER_PARAMETER = "stillpoint.tck.results";

  @Override
  public void afterEach(ExtensionContext test) {
    String contract = Contracts.name(test.getRequiredTestClass());
    if (folder(test).isEmpty() || contract.isEmpty()) {
      return;
    }
    ContractResult before = results(test).get(className(test), ContractResult.class);
    Outcome now = outcome(test);
    if (before == null || before.outcome().compareTo(now) < 0) {
      String backend = ((ContractTest) test.getRequiredTestInstance()).backendUnderTest().name();
      results(test).put(className(test), new ContractResult(backend, contract, now));
    }
  }

  @Override
  public void afterAll(ExtensionContext contract) throws IOException {
    ContractResult result = results(contract).remove(className(contract), ContractResult.class);
    if (result != null) {
      result.write(Path.of(folder(contract)), className(contract));
    }
  }

  private static String folder(ExtensionContext context) {
    return context.getConfigurationParameter(FOLDER_PARAMETER).orElse("");
  }

  private static ExtensionContext.Store results(ExtensionContext context) {
    return context.getRoot().getStore(ExtensionContext.Namespace.create(ResultRecorder.class));
  }

  /**
   * Names a nested class after the suite that runs it, because all suites inherit the same ones.
   */
  private static String className(ExtensionContext context) {
    List<Class<?>> enclosing = context.getEnclosingTestClasses();
    Class<?> testClass = context.getRequiredTestClass();
    return enclosing.isEmpty()
        ? testClass.getName()
        : enclosing.get(0).getName() + "." + testClass.getSimpleName();
  }

  private static Outcome outcome(ExtensionContext test) {
    Throwable failure = test.getExecutionException().orElse(null);
    if (failure != null && !(failure instanceof TestAbortedException)) {
      return Outcome.FAILED;
    }
    if (!((ContractTest) test.getRequiredTestInstance()).shortfalls().isEmpty()) {
      return Outcome.INCONCLUSIVE;
    }
    return failure == null ? Outcome.PASSED : Outcome.NOT_RUN;
  }
}
