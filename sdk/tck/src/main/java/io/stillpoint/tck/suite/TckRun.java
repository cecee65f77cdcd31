package io.stillpoint.tck.suite;

import io.stillpoint.tck.coordination.CoordinationContractTest;
import io.stillpoint.tck.harness.BackendUnderTest;
import io.stillpoint.tck.harness.ContractTest;
import io.stillpoint.tck.harness.Contracts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;
import org.junit.jupiter.params.ParameterizedTest;

/** Selects the contracts that apply to a backend, and reports the results when all have run. */
final class TckRun implements ExecutionCondition, TestWatcher, AfterAllCallback {
  private static final int FEWEST_ROUNDS = 20;
  private static final int USUAL_ROUNDS = 300;

  /** The backend of one test class and its results so far. */
  private record Run(Set<Feature> features, TckReport report) {}

  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext test) {
    if (test.getTestInstances().isEmpty() || contract(test).isEmpty()) {
      return ConditionEvaluationResult.enabled("not a test of a contract");
    }
    Run run =
        store(test).getOrComputeIfAbsent(tck(test).getClass(), key -> probe(tck(test)), Run.class);
    Optional<Feature> missing = missing(run.features(), test.getRequiredTestClass());
    if (missing.isPresent()) {
      return ConditionEvaluationResult.disabled("not applicable: " + missing.get().absence);
    }
    String name = contract(test) + "#" + test.getRequiredTestMethod().getName();
    if (test.getRequiredTestMethod().isAnnotationPresent(ParameterizedTest.class)) {
      name += test.getDisplayName();
    }
    if (!Pattern.compile(selection(test)).matcher(name).find()) {
      return omit(test, "tests that stillpoint.tck.only excludes");
    }
    if (run.report().hasFailures()
        && test.getConfigurationParameter("stillpoint.tck.failFast", Boolean::valueOf)
            .orElse(false)) {
      return omit(test, "tests after the first failure");
    }
    if (Contracts.isSample() && test.getTags().contains(Contracts.FULL)) {
      return omit(test, "long tests, which a sample omits");
    }
    if (Contracts.isBusy()
        && System.getProperty("stillpoint.tck.only") == null
        && isSlowTestOfGenericStore(test, run.features())) {
      return omit(test, "most tests of the generic store, which a busy run omits");
    }
    run.report().recordTestStart();
    return ConditionEvaluationResult.enabled("applies");
  }

  private static String selection(ExtensionContext test) {
    return test.getConfigurationParameter("stillpoint.tck.only").orElse("");
  }

  /** Each such test creates the store's tables, and the store's logic is the same everywhere. */
  private static boolean isSlowTestOfGenericStore(ExtensionContext test, Set<Feature> features) {
    return test.getRequiredTestInstance() instanceof CoordinationContractTest
        && features.contains(Feature.DURABLE)
        && !features.contains(Feature.COORDINATION)
        && !test.getTags().contains(Contracts.CENTRAL);
  }

  private static ConditionEvaluationResult omit(ExtensionContext test, String what) {
    record(test, TckReport.Section.NOT_OBSERVED, what);
    return ConditionEvaluationResult.disabled("not run: " + what);
  }

  private static Run probe(BackendTck tck) {
    try (BackendUnderTest backend = tck.backend();
        BackendUnderTest.Instance instance = backend.open()) {
      Set<Feature> features =
          EnumSet.of(
              Feature.valueOf(backend.updateMode().name()),
              backend.snapshotBehavior().supported() ? Feature.SNAPSHOTS : Feature.NO_SNAPSHOTS);
      if (backend.isDurable()) {
        features.add(Feature.DURABLE);
      }
      if (instance.coordination() != null) {
        features.add(Feature.COORDINATION);
      }
      checkListedFeatures(tck.getClass(), features);
      TckReport report = new TckReport(backend.name());
      checkRepetitions(backend, report);
      for (Class<?> contract : BackendTck.class.getDeclaredClasses()) {
        missing(features, contract)
            .ifPresent(feature ->
                report.add(
                    TckReport.Section.NOT_APPLICABLE, Contracts.name(contract), feature.absence));
      }
      return new Run(features, report);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A loop of no rounds would pass, and a short one proves less than the report suggests. */
  private static void checkRepetitions(BackendUnderTest backend, TckReport report) {
    if (backend.repetitions(FEWEST_ROUNDS) < 1) {
      throw new AssertionError(
          "BackendUnderTest.repetitions(%d) is %d. Return at least 1."
              .formatted(FEWEST_ROUNDS, backend.repetitions(FEWEST_ROUNDS)));
    }
    if (backend.repetitions(USUAL_ROUNDS) < USUAL_ROUNDS) {
      report.addCaveat(
          "repetitions() lowered %d rounds to %d, which may miss a race."
              .formatted(USUAL_ROUNDS, backend.repetitions(USUAL_ROUNDS)));
    }
  }

  private static void checkListedFeatures(Class<?> tck, Set<Feature> actual) {
    BackendFeatures listed = tck.getAnnotation(BackendFeatures.class);
    if (listed != null && !actual.equals(Set.of(listed.value()))) {
      throw new AssertionError(
          "The backend has the features %s. List exactly these in @BackendFeatures on %s."
              .formatted(actual, tck.getSimpleName()));
    }
  }

  /** Returns a feature that the contract needs and the backend lacks. */
  private static Optional<Feature> missing(Set<Feature> features, Class<?> contract) {
    return Stream.ofNullable(contract.getAnnotation(Needs.class))
        .flatMap(needs -> Stream.of(needs.value()))
        .filter(feature -> !features.contains(feature))
        .findFirst();
  }

  @Override
  public void testSuccessful(ExtensionContext test) {
    if (!recordShortfalls(test)) {
      record(test, TckReport.Section.PROVED, test.getUniqueId());
    }
    if (test.getRequiredTestInstance() instanceof ContractTest passed) {
      passed.unobserved().forEach(feature -> record(test, TckReport.Section.NOT_OBSERVED, feature));
    }
  }

  @Override
  public void testAborted(ExtensionContext test, Throwable cause) {
    if (recordShortfalls(test)) {
      return;
    }
    String reason = String.valueOf(cause.getMessage());
    record(
        test, TckReport.Section.NOT_OBSERVED, reason.replaceFirst(".*not (observable|run): ", ""));
  }

  @Override
  public void testFailed(ExtensionContext test, Throwable cause) {
    String message = Objects.toString(cause.getMessage(), cause.toString());
    record(test, TckReport.Section.FAILED, test.getRequiredTestMethod().getName() + ": " + message);
  }

  /** Records the work that a test lacks for a verdict, and returns whether it lacks any. */
  private static boolean recordShortfalls(ExtensionContext test) {
    List<String> shortfalls =
        test.getRequiredTestInstance() instanceof ContractTest ended
            ? ended.shortfalls()
            : List.of();
    for (String shortfall : shortfalls) {
      record(
          test,
          TckReport.Section.INCONCLUSIVE,
          test.getRequiredTestMethod().getName() + ": " + shortfall);
    }
    return !shortfalls.isEmpty();
  }

  private static void record(ExtensionContext test, TckReport.Section section, String detail) {
    Run run = store(test).get(tck(test).getClass(), Run.class);
    if (run != null && !contract(test).isEmpty()) {
      run.report().add(section, contract(test), detail);
    }
  }

  /** Also called for each nested class, which has no run of its own. */
  @Override
  public void afterAll(ExtensionContext tests) throws IOException {
    Run run = store(tests).remove(tests.getRequiredTestClass(), Run.class);
    if (run != null) {
      System.out.println(run.report());
      Path target = Path.of("target");
      if (Files.isDirectory(target)) {
        String name = "tck-" + tests.getRequiredTestClass().getSimpleName() + ".txt";
        Files.writeString(target.resolve(name), run.report().toString());
      }
      if (!selection(tests).isEmpty() && !run.report().anyTestRan()) {
        throw new AssertionError(
            "stillpoint.tck.only=%s ran no test. Name a contract that applies to the backend%s."
                .formatted(
                    selection(tests),
                    Contracts.isSample()
                        ? ", or run without stillpoint.tck.sample, which omits the long tests"
                        : ""));
      }
    }
  }

  private static BackendTck tck(ExtensionContext test) {
    return test.getRequiredTestInstances().findInstance(BackendTck.class).orElseThrow();
  }

  private static String contract(ExtensionContext test) {
    return Contracts.name(test.getRequiredTestClass());
  }

  private static ExtensionContext.Store store(ExtensionContext test) {
    return test.getRoot().getStore(ExtensionContext.Namespace.create(TckRun.class));
  }
}
