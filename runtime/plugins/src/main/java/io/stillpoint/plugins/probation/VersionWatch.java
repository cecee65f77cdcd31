package io.stillpoint.plugins.probation;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.CallStatistics;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.plugins.jar.ProbationState;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Watches the instances of one new version, and adds up the time in which all of them have worked.
 * One thread at a time observes, and any may read the standing.
 */
final class VersionWatch {
  /** What one observation counts for, even if a pause of the server has delayed it. */
  static final Duration INTERVAL = Duration.ofSeconds(1);

  static final PluginStanding UNOBSERVED =
      new PluginStanding.OnProbation(Duration.ZERO, "Nothing was observed yet.");
  static final PluginStanding NO_INSTANCE =
      new PluginStanding.NotRun("No instance of the bundle serves on this server.");

  /** The observations that an incomplete check is taken to hold for. */
  private static final int CHECK_PAUSE = 10;

  private final String bundle;
  private final ProbationState update;
  private final CallStatistics statistics;
  private final InstanceChecks checks;
  private final Map<String, InstanceWatch> instances = new TreeMap<>();

  private Duration served = Duration.ZERO;
  private final Map<String, CompatibilityResult> rechecks = new TreeMap<>();
  private int observationsUntilCheck;
  private volatile PluginStanding standing;

  /**
   * Begins to watch.
   *
   * @param before the old version's recent calls, for each instance that is expected to serve
   */
  VersionWatch(
      String bundle,
      ProbationState update,
      Map<String, CallCounts> before,
      CallStatistics statistics,
      InstanceChecks checks) {
    this.bundle = bundle;
    this.update = update;
    this.statistics = statistics;
    this.checks = checks;
    before.forEach(
        (name, calls) -> instances.put(name, new InstanceWatch(statistics, name, calls)));
    standing = instances.isEmpty() ? NO_INSTANCE : UNOBSERVED;
  }

  PluginStanding standing() {
    return standing;
  }

  /**
   * Observes those of the bundle's instances that have ever served, and returns the new standing.
   */
  PluginStanding observe(Collection<String> existing, Duration canaryTime) {
    instances.keySet().retainAll(existing);
    rechecks.keySet().retainAll(existing);
    for (String name : existing) {
      if (statistics.read(name).availability() != CallStatistics.Availability.DOWN) {
        instances.putIfAbsent(name, new InstanceWatch(statistics, name, CallCounts.NONE));
      }
    }
    standing = instances.isEmpty() ? NO_INSTANCE : judge(canaryTime);
    return standing;
  }

  private PluginStanding judge(Duration canaryTime) {
    for (String name : instances.keySet()) {
      CompatibilityResult result =
          checks
              .resultOfUpdate(name)
              .and(rechecks.getOrDefault(name, CompatibilityResult.passed()));
      if (result instanceof CompatibilityResult.Failed) {
        return new PluginStanding.Failed(result.problem(name).orElseThrow(), update.reversible());
      }
    }
    TreeMap<ProbationVerdict.Kind, String> evidence = new TreeMap<>();
    instances.forEach((name, watch) -> {
      ProbationVerdict verdict = watch.observe(bundle, update.version());
      evidence.merge(
          verdict.kind(),
          "'" + name + "' " + verdict.evidence(),
          (first, second) -> first + " " + second);
    });
    Map.Entry<ProbationVerdict.Kind, String> worst = evidence.lastEntry();
    return switch (worst.getKey()) {
      case FAILING -> new PluginStanding.Failed(worst.getValue(), update.reversible());
      case UNCLEAR -> uncounted(worst.getValue());
      case WORKING -> count(worst.getValue(), canaryTime);
    };
  }

  private PluginStanding count(String evidence, Duration canaryTime) {
    Duration next = served.plus(INTERVAL);
    // An idle version has no failures either, so it earns the last second by passing the check.
    if (served.compareTo(canaryTime) < 0 && next.compareTo(canaryTime) >= 0) {
      checkIfDue();
      Optional<String> checkFailure = recheckProblem();
      if (checkFailure.isPresent()) {
        return uncounted(checkFailure.get());
      }
    }
    served = next;
    return new PluginStanding.OnProbation(served, evidence, slowdown());
  }

  private void checkIfDue() {
    if (recheckProblem().isEmpty() || --observationsUntilCheck == 0) {
      instances.keySet().forEach(name -> rechecks.put(name, checks.recheck(name)));
      observationsUntilCheck = CHECK_PAUSE;
    }
  }

  private Optional<String> recheckProblem() {
    return rechecks.entrySet().stream()
        .flatMap(each -> each.getValue().problem(each.getKey()).stream())
        .findFirst();
  }

  private PluginStanding uncounted(String evidence) {
    return new PluginStanding.OnProbation(
        served, "The time does not count, because " + evidence, slowdown());
  }

  private Optional<String> slowdown() {
    return instances.values().stream().flatMap(watch -> watch.slowdown().stream()).findFirst();
  }
}
