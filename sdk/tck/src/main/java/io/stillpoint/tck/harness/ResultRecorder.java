package io.stillpoint.tck.harness;

import io.stillpoint.tck.compatibility.ContractResult;
import io.stillpoint.tck.compatibility.ContractResult.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.opentest4j.TestAbortedException;

/**
 * Writes each contract's outcome to the folder named by {@code stillpoint.tck.results}, a JUnit
 * configuration parameter or system property. Does nothing if it is unset.
 */
final class ResultRecorder implements AfterEachCallback {
  private static final String FOLDER_PARAMETER = "stillpoint.tck.results";

  @Override
  public void afterEach(ExtensionContext test) throws IOException {
    String folder = test.getConfigurationParameter(FOLDER_PARAMETER).orElse("");
    String contract = Contracts.name(test.getRequiredTestClass());
    String key =
        test.getRequiredTestInstances().getAllInstances().get(0).getClass().getName()
            + "."
            + contract;
    if (folder.isEmpty() || contract.isEmpty()) {
      return;
    }
    // The root store lasts for one run, so a rerun does not inherit earlier failures.
    ExtensionContext.Store outcomes =
        test.getRoot().getStore(ExtensionContext.Namespace.create(ResultRecorder.class));
    Outcome before = outcomes.get(key, Outcome.class);
    Outcome now = outcome(test);
    if (before == null || before.compareTo(now) < 0) {
      outcomes.put(key, now);
      String backend = ((ContractTest) test.getRequiredTestInstance()).backendUnderTest().name();
      new ContractResult(backend, contract, now).write(Path.of(folder), key);
    }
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
