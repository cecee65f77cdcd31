package io.stillpoint.console.health;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.console.backend.Outages;
import io.stillpoint.console.probe.Probe;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.Servers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.apache.felix.hc.api.execution.HealthCheckMetadata;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceReference;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Runs the registered {@link HealthCheck} services concurrently. A check that throws or times out
 * fails, and so does a {@link DeclaredCheck} without a service. Thread-safe.
 */
@Component(service = {HealthMonitor.class, Servers.HealthSource.class})
public final class HealthMonitor implements Servers.HealthSource {
  /** The tag of checks whose failure only a restart can fix. */
  public static final String LIVE = "live";

  /** The tag of checks whose failure means that clients should use another server. */
  public static final String READY = "ready";

  /** The tag of cheap checks whose findings {@link HealthLog} writes to the log. */
  public static final String LOGGED = "logged";

  /** How long periodic callers share results, because some checks read every table's definition. */
  private static final Duration MAX_AGE = Duration.ofSeconds(10);

  /** Shorter than Prometheus's default scrape timeout of 10 seconds. */
  private static final Duration MONITORING_TIMEOUT = Duration.ofSeconds(6);

  private static final Duration OPERATOR_TIMEOUT = Duration.ofSeconds(30);

  /**
   * How long a check runs alone before the next starts. Thirty at once would take the processors
   * from requests, and prolong the pause in which the JVM searches for deadlocks.
   */
  private static final Duration HEAD_START = Duration.ofMillis(10);

  @Reference volatile Optional<Backends> backends = Optional.empty();

  private final Map<ServiceReference<HealthCheck>, Check> checks = new ConcurrentHashMap<>();

  private final ServiceComponentRuntime components;

  /** Kept because a stopping bundle declares nothing, so that the server would look healthy. */
  private final List<DeclaredCheck> builtIn;

  private record Check(List<String> tags, Probe<Result> probe) {}

  @Activate
  public HealthMonitor(BundleContext context, @Reference ServiceComponentRuntime components) {
    this.components = components;
    builtIn = DeclaredCheck.among(components.getComponentDescriptionDTOs(context.getBundle()));
  }

  @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
  void addCheck(HealthCheck check, ServiceReference<HealthCheck> reference) {
    HealthCheckMetadata metadata = new HealthCheckMetadata(reference);
    checks.put(
        reference, new Check(metadata.getTags(), new Probe<>(metadata.getTitle(), check::execute)));
  }

  void removeCheck(ServiceReference<HealthCheck> reference) {
    checks.remove(reference);
  }

  /** Runs all checks now. */
  public List<CheckResult> checkAll() {
    return run(tags -> true, Duration.ZERO, OPERATOR_TIMEOUT);
  }

  /** Runs the checks with a tag now. */
  public List<CheckResult> checkTagged(String tag) {
    return run(tags -> tags.contains(tag), Duration.ZERO, MONITORING_TIMEOUT);
  }

  /** Returns results of all checks that are at most 10 seconds old. */
  public List<CheckResult> recentResults() {
    return run(tags -> true, MAX_AGE, MONITORING_TIMEOUT);
  }

  @Override
  public Servers.Health health() {
    // Recent results could date from before the server was ready.
    List<CheckResult> bad =
        run(tags -> true, Duration.ZERO, MONITORING_TIMEOUT).stream()
            .filter(result -> !result.ok())
            // That check is about the others, and each of them runs it too.
            .filter(result -> !result.check().equals(ServersCheck.NAME))
            .toList();
    CheckResult.Status worst =
        bad.stream()
            .map(CheckResult::status)
            .max(Comparator.naturalOrder())
            .orElse(CheckResult.Status.OK);
    Servers.Status status =
        switch (worst) {
          case OK -> Servers.Status.OK;
          case WARNING -> Servers.Status.WARNING;
          case FAILED -> Servers.Status.FAILED;
        };
    return new Servers.Health(
        status,
        bad.stream()
            .map(result ->
                new Servers.Finding(
                    result.check(), result.status() == CheckResult.Status.FAILED, result.detail()))
            .toList());
  }

  private List<CheckResult> run(
      Predicate<List<String>> selected, Duration maxAge, Duration timeout) {
    List<Probe.Reading<Result>> readings = new ArrayList<>();
    for (Check check : checks.values()) {
      if (selected.test(check.tags())) {
        Probe.Reading<Result> reading = check.probe().read(maxAge);
        readings.add(reading);
        reading.awaitQuietly(HEAD_START);
      }
    }
    Deadline deadline = Deadline.after(timeout);
    Set<String> running = readings.stream().map(Probe.Reading::name).collect(Collectors.toSet());
    List<CheckResult> results = new ArrayList<>();
    for (DeclaredCheck check : declared()) {
      if (selected.test(check.tags()) && !running.contains(check.name())) {
        results.add(check.notRunning());
      }
    }
    readings.forEach(reading -> results.addAll(findings(reading, deadline)));
    results.sort(Comparator.comparing(CheckResult::check));
    return withEachOutageOnce(results);
  }

  /** Leaves the details alone if no row of the check {@code instances} has them, as in a probe. */
  private List<CheckResult> withEachOutageOnce(List<CheckResult> results) {
    List<CheckResult> causes =
        results.stream().filter(result -> result.check().equals(InstancesCheck.NAME)).toList();
    if (causes.isEmpty()) {
      return results;
    }
    List<BackendSummary> instances = backends.map(Backends::list).orElse(List.of());
    String place = "the check '" + InstancesCheck.NAME + "'";
    return results.stream()
        .map(result ->
            causes.contains(result)
                ? result
                : result.withDetail(Outages.abbreviate(result.detail(), instances, place)))
        .toList();
  }

  private Set<DeclaredCheck> declared() {
    Set<DeclaredCheck> declared = new HashSet<>(builtIn);
    declared.addAll(DeclaredCheck.among(components.getComponentDescriptionDTOs()));
    return declared;
  }

  private static List<CheckResult> findings(Probe.Reading<Result> reading, Deadline deadline) {
    Result result;
    try {
      result = reading.await(deadline);
    } catch (AdminException e) {
      result = new Result(Result.Status.CRITICAL, e.getMessage());
    }
    List<CheckResult> findings = new ArrayList<>();
    for (ResultLog.Entry entry : result) {
      if (!entry.isDebug()) {
        findings.add(CheckResult.of(reading.name(), entry.getStatus(), entry.getMessage()));
      }
    }
    return findings.isEmpty()
        ? List.of(CheckResult.of(reading.name(), result.getStatus(), ""))
        : findings;
  }
}
