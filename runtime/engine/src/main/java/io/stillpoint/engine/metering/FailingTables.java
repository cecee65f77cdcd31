package io.stillpoint.engine.metering;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Failures;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the tables whose requests keep failing with server errors, although their instance reports
 * no problem (HA-2). It learns only from clients' requests, and keeps nothing for a table without a
 * recent failure. Thread-safe.
 *
 * <p>Each operation is judged alone, so that successful reads do not hide failing writes.
 */
public final class FailingTables {
  private static final int MIN_FAILURES = 3;

  /** A fault of one index, or of some items, fails only a part of the requests. */
  private static final int MAX_SUCCESSES_PER_FAILURE = 9;

  /**
   * How long a finding waits, so that a backend can report an outage first. Also how long after the
   * last failure a success ends it.
   */
  private static final long SETTLE_NANOS = TimeUnit.SECONDS.toNanos(5);

  /** Without further requests, nothing shows whether the fault persists. */
  private static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final int MAX_EPISODES = 1_000;
  private static final int MAX_NAMED = 10;

  /** Finds a table's instance without blocking. */
  @FunctionalInterface
  public interface Locator {
    /** Returns empty if the table is unknown, or its instance does not serve or has a problem. */
    Optional<String> healthyInstance(String account, String table);
  }

  /** A kind of request. An error does not say which of several tables has caused it. */
  private record Kind(String account, List<String> tables, String operation) {
    String describeTables() {
      return "'" + String.join("' with '", tables) + "' of account " + account;
    }
  }

  /** The requests of one kind since the first failed. */
  private record Episode(
      long firstNanos,
      long lastNanos,
      long failures,
      long successes,
      boolean lastSucceeded,
      String cause) {
    Episode withFailure(long now, String newCause) {
      return new Episode(firstNanos, now, failures + 1, successes, false, newCause);
    }

    /** Returns null once the failures are too rare. */
    @Nullable Episode withSuccess() {
      return successes >= failures * MAX_SUCCESSES_PER_FAILURE
          ? null
          : new Episode(firstNanos, lastNanos, failures, successes + 1, true, cause);
    }

    boolean hasEnded(long now) {
      return now - lastNanos >= (lastSucceeded ? SETTLE_NANOS : MAX_AGE_NANOS);
    }

    boolean isLasting(long now) {
      return failures >= MIN_FAILURES && now - firstNanos >= SETTLE_NANOS;
    }
  }

  private record Finding(Kind kind, Episode episode) {}

  private final EngineClock clock;
  private final Locator locator;
  private final Map<Kind, Episode> episodes = new ConcurrentHashMap<>();

  public FailingTables(EngineClock clock, Locator locator) {
    this.clock = clock;
    this.locator = locator;
  }

  /**
   * Records a completed request. A client's own error, or a throttle, says nothing of the table.
   */
  void record(
      String account, List<TableRef> tables, String operation, @Nullable ServiceException error) {
    boolean matters = error == null ? !episodes.isEmpty() : isServerError(error);
    if (!matters || tables.isEmpty()) {
      return;
    }
    Kind kind = new Kind(account, namesOf(tables), operation);
    if (error == null) {
      episodes.computeIfPresent(kind, (key, episode) -> episode.withSuccess());
    } else if (!isOnHealthyInstances(kind)) {
      episodes.remove(kind);
    } else if (episodes.size() < MAX_EPISODES || episodes.containsKey(kind)) {
      long now = clock.nanoTime();
      String cause = causeOf(error);
      episodes.compute(
          kind,
          (key, episode) ->
              episode == null || episode.hasEnded(now)
                  ? new Episode(now, now, 1, 0, false, cause)
                  : episode.withFailure(now, cause));
    }
  }

  /** While any table is failing, every request comes here, so the usual case avoids a stream. */
  private static List<String> namesOf(List<TableRef> tables) {
    return tables.size() == 1
        ? List.of(tables.get(0).name())
        : tables.stream().map(TableRef::name).distinct().sorted().toList();
  }

  private static boolean isServerError(ServiceException error) {
    return error.type().status() >= 500 && !(error instanceof ThrottledException);
  }

  /** Takes only the first line, because a database may go on to quote the row. */
  private static String causeOf(ServiceException error) {
    Throwable cause = Objects.requireNonNullElse(error.getCause(), error);
    return Failures.message(cause).lines().findFirst().orElse("");
  }

  private boolean isOnHealthyInstances(Kind kind) {
    return kind.tables().stream()
        .allMatch(table -> locator.healthyInstance(kind.account(), table).isPresent());
  }

  /**
   * Forgets the failures that have ended, and those that an outage explains. Call it often, so that
   * the first failures of an outage are not reported after it.
   */
  public void prune() {
    long now = clock.nanoTime();
    episodes
        .entrySet()
        .removeIf(each -> each.getValue().hasEnded(now) || !isOnHealthyInstances(each.getKey()));
  }

  /** Returns the operation with the most failures for each table, or combination of tables. */
  private List<Finding> findings() {
    prune();
    long now = clock.nanoTime();
    List<Finding> lasting =
        episodes.entrySet().stream()
            .map(each -> new Finding(each.getKey(), each.getValue()))
            .filter(each -> each.episode().isLasting(now))
            .sorted(
                Comparator.comparingInt((Finding each) -> each.kind().tables().size())
                    .thenComparingLong(each -> -each.episode().failures()))
            .toList();
    List<Finding> distinct = new ArrayList<>();
    for (Finding finding : lasting) {
      if (distinct.stream().noneMatch(earlier -> explains(earlier.kind(), finding.kind()))) {
        distinct.add(finding);
      }
    }
    return distinct;
  }

  /** A table that fails alone is also why a batch or transaction with it does. */
  private static boolean explains(Kind failing, Kind other) {
    return failing.account().equals(other.account())
        && other.tables().containsAll(failing.tables());
  }

  public List<String> describe() {
    List<Finding> findings = findings();
    List<String> messages = new ArrayList<>();
    findings.stream()
        .limit(MAX_NAMED)
        .forEach(each -> messages.add(describe(each.kind(), each.episode())));
    if (findings.size() > MAX_NAMED) {
      messages.add("And " + (findings.size() - MAX_NAMED) + " more");
    }
    return messages;
  }

  private static String describe(Kind kind, Episode episode) {
    return "%s: %s of the last %s %s requests failed. %s"
        .formatted(
            kind.describeTables(),
            episode.failures(),
            episode.failures() + episode.successes(),
            kind.operation(),
            episode.cause());
  }

  public List<Metric> metrics() {
    return findings().stream()
        .map(Finding::kind)
        .flatMap(
            kind -> kind.tables().stream().flatMap(table -> metric(kind.account(), table).stream()))
        .distinct()
        .toList();
  }

  private Optional<Metric> metric(String account, String table) {
    return locator
        .healthyInstance(account, table)
        .map(instance ->
            new Metric(
                "table_failing",
                "Whether the table's requests keep failing with server errors",
                Map.of("account", account, "table", table, "backend_instance", instance),
                1));
  }
}
