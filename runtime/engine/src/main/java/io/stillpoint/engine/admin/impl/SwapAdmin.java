package io.stillpoint.engine.admin.impl;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.admin.SwapSummary;
import io.stillpoint.engine.admin.Swaps;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.settings.EngineSettings;
import io.stillpoint.engine.settings.SettingsSource;
import io.stillpoint.engine.swap.ColocationPolicy;
import io.stillpoint.engine.swap.SwapContext;
import io.stillpoint.engine.swap.SwapJobs;
import io.stillpoint.engine.swap.SwapProgress;
import io.stillpoint.engine.swap.SwapRecovery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements the operator's swap commands. A command validates the request, stores the new state in
 * the swap record and submits a job, which does the work in the background.
 */
@Component(service = Swaps.class, immediate = true)
public final class SwapAdmin implements Swaps {
  /** How long an ended swap remains in listings. */
  private static final Duration ENDED_VISIBILITY = Duration.ofDays(1);

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  private final SwapContext context;
  private final SettingsSource settings;
  private final ColocationPolicy colocation;
  private final SwapJobs jobs;

  private final SwapPlanner planner;

  @Activate
  public SwapAdmin(
      @Reference BackendDirectory backends,
      @Reference NameRegistry registry,
      @Reference TableDirectory tables,
      @Reference SnapshotDirectory snapshots,
      @Reference SettingsSource settings) {
    this(
        SwapContext.of(backends, registry, tables, snapshots, (table, step) -> {}),
        settings,
        SwapJobs.LEASE);
  }

  private SwapAdmin(SwapContext context, SettingsSource settings, Duration lease) {
    this.context = context;
    this.settings = settings;
    colocation = new ColocationPolicy(context);
    planner = new SwapPlanner(context, colocation);
    jobs = new SwapJobs(context, lease);
  }

  /** Creates the service outside the OSGi framework, with the given job lease. */
  public static SwapAdmin of(SwapContext context, SettingsSource settings, Duration lease) {
    return new SwapAdmin(context, settings, lease);
  }

  /** Releases running swaps. Another server, or this one after a restart, resumes them. */
  @Deactivate
  public void close() {
    jobs.close();
  }

  @Override
  public List<String> groups() {
    return settings.current().groups().keySet().stream().sorted().toList();
  }

  @Override
  public List<String> group(String account, String name) {
    EngineSettings latest = settings.current();
    try {
      List<String> tables =
          translatingErrors(() -> context.registry().listAll(defaultDeadline())).stream()
              .filter(row -> row.account().equals(account))
              .map(TableRegistration::name)
              .filter(table -> latest.isInGroup(name, table))
              .toList();
      if (tables.isEmpty()) {
        throw new AdminException("No table of account " + account + " is in group '" + name + "'.");
      }
      return tables;
    } catch (IllegalArgumentException e) {
      throw new AdminException(e.getMessage());
    }
  }

  @Override
  public List<SwapPlan> plan(String account, List<String> tables, String to, boolean toVolatile) {
    return translatingErrors(
        () -> {
          List<SwapRecord> rows = planner.newRecords(account, tables, to, toVolatile);
          return rows.stream().map(row -> planner.plan(row, rows)).toList();
        });
  }

  @Override
  public List<SwapSummary> begin(
      String account, List<String> tables, String to, boolean toVolatile) {
    return translatingErrors(
        () -> {
          List<SwapRecord> rows = planner.newRecords(account, tables, to, toVolatile);
          requireNone(rows.stream().flatMap(row -> planner.violations(row, rows).stream()));
          return rows.stream().map(this::begin).toList();
        });
  }

  private static void requireNone(Stream<String> violations) {
    String all = violations.collect(Collectors.joining(" "));
    if (!all.isEmpty()) {
      throw new AdminException(all + " Nothing was changed.");
    }
  }

  private SwapSummary begin(SwapRecord row) {
    SwapRecord stored =
        context
            .records()
            .create(
                row,
                context
                    .records()
                    .find(row.account(), row.name(), defaultDeadline())
                    .filter(planner::isReplaceable),
                defaultDeadline());
    jobs.submit(stored);
    return summarize(stored);
  }

  @Override
  public List<SwapSummary> list() {
    return translatingErrors(
        () ->
            context.records().listAll(defaultDeadline()).stream()
                .filter(
                    row ->
                        row.state() != State.ENDED
                            || row.changedAt().isAfter(Instant.now().minus(ENDED_VISIBILITY)))
                .map(this::summarize)
                .toList());
  }

  @Override
  public SwapSummary await(String account, String table, Predicate<SwapSummary> progress) {
    while (true) {
      SwapSummary latest = translatingErrors(() -> summarize(requireRecord(account, table)));
      if (latest.isSettled() || !progress.test(latest)) {
        return latest;
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
      if (Thread.currentThread().isInterrupted()) {
        return latest;
      }
    }
  }

  private SwapRecord requireRecord(String account, String table) {
    return context
        .records()
        .find(account, table, defaultDeadline())
        .orElseThrow(
            () ->
                context.registry().find(account, table, defaultDeadline()).isPresent()
                    ? noSwap(table)
                    : AdminException.tableNotFound(account, table));
  }

  private static AdminException noSwap(String table) {
    return new AdminException(
        "Table '" + table + "' has no active swap. Run swap:status to list swaps.");
  }

  @Override
  public List<SwapSummary> abort(String account, List<String> tables) {
    return transition(
        account,
        tables,
        // If some of the named tables have already cut over, move those back.
        rows ->
            rows.stream().anyMatch(row -> row.state() == State.MOVING)
                ? Map.of(State.MOVING, State.ABORTING, State.CUT_OVER, State.MOVING)
                : Map.of(),
        "Only a MOVING swap can be aborted. After cutover, run swap:back to move the "
            + "table back or swap:finish to end the swap.");
  }

  @Override
  public List<SwapSummary> back(String account, List<String> tables) {
    return transition(
        account,
        tables,
        rows -> Map.of(State.CUT_OVER, State.MOVING),
        "Only a CUT_OVER swap can be reversed. Run swap:status to see its progress.");
  }

  @Override
  public List<SwapSummary> finish(String account, List<String> tables) {
    return transition(
        account,
        tables,
        rows -> Map.of(State.CUT_OVER, State.FINISHING),
        "Only a CUT_OVER swap can be finished. Before cutover, run swap:abort instead.");
  }

  @Override
  public List<SwapSummary> recover(String account, List<String> tables) {
    return translatingErrors(
        () -> {
          List<SwapSummary> recovered = new ArrayList<>();
          for (String table : tables) {
            SwapRecord row = requireRecord(account, table);
            requireState(
                row,
                Set.of(State.CUT_OVER),
                "Only a CUT_OVER swap has an old copy to recover from. Before cutover, run "
                    + "swap:abort instead.");
            recovered.add(transition(new SwapRecovery(context).recover(row)));
          }
          return recovered;
        });
  }

  /**
   * Changes the state of several swaps, validating all of them before storing any.
   *
   * @param transitions returns the new state for each allowed current state
   * @param advice appended to the error for a swap in any other state
   */
  private List<SwapSummary> transition(
      String account,
      List<String> tables,
      Function<List<SwapRecord>, Map<State, State>> transitions,
      String advice) {
    return translatingErrors(
        () -> {
          List<SwapRecord> rows =
              tables.stream().map(table -> requireRecord(account, table)).toList();
          Map<State, State> allowed = transitions.apply(rows);
          List<SwapRecord> requested = new ArrayList<>();
          for (SwapRecord row : rows) {
            requireState(row, allowed.keySet(), advice);
            requested.add(row.withState(allowed.get(row.state()), ""));
          }
          requireNone(
              requested.stream().flatMap(row -> colocation.violations(row, requested).stream()));
          return requested.stream().map(this::transition).toList();
        });
  }

  private static void requireState(SwapRecord row, Set<State> allowed, String advice) {
    if (row.state() == State.ENDED) {
      throw noSwap(row.name());
    } else if (!allowed.contains(row.state())) {
      throw new AdminException(
          "The swap of '" + row.name() + "' is " + row.state() + ". " + advice);
    }
  }

  private SwapSummary transition(SwapRecord row) {
    SwapRecord changed = context.records().update(row, defaultDeadline());
    jobs.submit(changed);
    return summarize(changed);
  }

  private SwapSummary summarize(SwapRecord row) {
    SwapProgress.View progress = jobs.progress(row);
    boolean working = !row.state().isSettled();
    String problem =
        Stream.of(row.problem(), jobs.problem(row), working ? progress.problem() : "")
            .filter(reason -> !reason.isEmpty())
            .findFirst()
            .orElse("");
    return new SwapSummary(
        row.id(),
        row.account(),
        row.name(),
        row.source(),
        row.target(),
        row.state().name(),
        working ? progress.phase().name() : "",
        working
            ? new Progress(
                progress.phaseDone(),
                progress.phaseTotal(),
                Duration.ofMillis(progress.phaseMillis()))
            : Progress.NONE,
        row.cutovers(),
        progress.entries(),
        progress.bytes(),
        progress.replicated(),
        progress.dirty(),
        progress.pauses(),
        progress.pauseMillis(),
        row.startedAt(),
        row.changedAt(),
        problem);
  }

  private static <T> T translatingErrors(Supplier<T> action) {
    try {
      return action.get();
    } catch (StaleRevisionException e) {
      throw new AdminException(
          "The swap changed while the command ran. Check swap:status and try again.");
    } catch (OutcomeUnknownException e) {
      throw new AdminException(
          "The command may or may not have taken effect; check swap:status. Cause: "
              + e.getMessage());
    } catch (StorageException | ServiceException e) {
      throw new AdminException(e.getMessage());
    }
  }
}
