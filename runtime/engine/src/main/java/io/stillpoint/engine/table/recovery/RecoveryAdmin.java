package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Disagreement;
import io.stillpoint.engine.admin.Recovery;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.Timelines;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.table.recovery.TableCopies.Diagnosis;
import io.stillpoint.format.table.TableSwap.Role;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Explains disagreements to the operator and validates the chosen remedy. */
@Component(service = Recovery.class)
public final class RecoveryAdmin implements Recovery {
  private static final String STATUS_COMMAND = "table:recover --dry-run";

  private static final Duration ADMISSION_POLL_INTERVAL = Duration.ofMillis(10);

  private final BackendDirectory backends;
  private final Metadata metadata;
  private final ServerRegistry servers;
  private final Timelines timelines;
  private final NameRegistry registry;
  private final PlacementRules placementRules;
  private final Inventory inventory;
  private final TableDirectory tables;

  @Activate
  public RecoveryAdmin(
      @Reference BackendDirectory backends,
      @Reference Metadata metadata,
      @Reference ServerRegistry servers,
      @Reference Timelines timelines,
      @Reference NameRegistry registry,
      @Reference PlacementRules placementRules,
      @Reference Inventory inventory,
      @Reference TableDirectory tables) {
    this.backends = backends;
    this.metadata = metadata;
    this.servers = servers;
    this.timelines = timelines;
    this.registry = registry;
    this.placementRules = placementRules;
    this.inventory = inventory;
    this.tables = tables;
  }

  @Override
  public Acceptance accept(String instance, boolean discardWrites) {
    return AdminErrors.translate(
        "backend:list",
        () -> {
          if (backends.admission().refusal(instance).isPresent()) {
            choose(instance, discardWrites);
            return Acceptance.CHOSEN;
          }
          // Also fails if the instance is not serving.
          backends.lease(instance).close();
          if (timelines.unacknowledgedRollback(instance).isEmpty()) {
            return Acceptance.UNCHANGED;
          }
          timelines.acknowledge(instance, defaultDeadline());
          return Acceptance.ACKNOWLEDGED;
        });
  }

  private void choose(String instance, boolean discardWrites) {
    // The store of a refused home is a copy too, and says nothing about the other servers.
    if (!metadata.isHome(instance) && servedOnlyElsewhere().containsKey(instance)) {
      throw new AdminException(
          ("Another server serves '%s' from its registered database (see server:list). Correct this"
                  + " server's files in etc/. To abandon that database instead, first stop the"
                  + " servers that use it.")
              .formatted(instance));
    } else if (!discardWrites) {
      throw new AdminException(
          "The database of '%s' may lack acknowledged writes. Add --discard-writes to serve it anyway."
              .formatted(instance));
    }
    timelines.choose(instance, defaultDeadline());
    if (!Wait.until(
        defaultDeadline(), ADMISSION_POLL_INTERVAL, () -> backends.isServing(instance))) {
      throw new AdminException(
          "The database was accepted, but '%1$s' does not serve yet. See instance:diag %1$s."
              .formatted(instance));
    }
  }

  /** Returns the instances that this server cannot check, each with a server that can. */
  private Map<String, String> servedOnlyElsewhere() {
    Map<String, String> elsewhere = new TreeMap<>();
    for (ServerRegistry.Report server : servers.running(defaultDeadline())) {
      server.serving().stream()
          .filter(instance -> !backends.isServing(instance))
          .forEach(instance -> elsewhere.put(instance, server.id()));
    }
    return elsewhere;
  }

  /** Returns why this server must not decide about copies, or empty if it may. */
  private Optional<String> blindSpot() {
    return servedOnlyElsewhere().entrySet().stream()
        .findFirst()
        .map(
            hidden ->
                "This server cannot check '%s', which the server %s serves. Run table:recover there."
                    .formatted(hidden.getKey(), hidden.getValue()));
  }

  @Override
  public List<Disagreement> disagreements() {
    List<Disagreement> found =
        find(TableCopies::disagrees).stream().map(RecoveryAdmin::explain).toList();
    Optional<String> blindSpot =
        found.isEmpty() ? Optional.empty() : AdminErrors.translate(STATUS_COMMAND, this::blindSpot);
    return blindSpot
        .map(reason -> found.stream().map(each -> withoutRemedies(each, reason)).toList())
        .orElse(found);
  }

  private static Disagreement withoutRemedies(Disagreement found, String reason) {
    return new Disagreement(
        found.account(), found.table(), found.problem() + " " + reason, "", List.of("server:list"));
  }

  private static Disagreement explain(TableCopies table) {
    String command =
        "table:recover "
            + table.name()
            + (table.account().equals(Caller.DEFAULT_ACCOUNT)
                ? ""
                : " --account " + table.account());
    List<String> remedies = new ArrayList<>();
    String safeInstance = "";
    if (table.diagnose() != Diagnosis.STALE_COPY) {
      for (LocatedTable copy : completeCopies(table)) {
        boolean lossless = table.isLossless(copy);
        remedies.add(command + " --use " + copy.instance() + (lossless ? "" : " --discard-writes"));
        // An unregistered table may have been deleted on purpose.
        if (lossless && table.registration() != null && table.unreachable().isEmpty()) {
          safeInstance = copy.instance();
        }
      }
    }
    for (LocatedTable copy : table.orphans()) {
      if (!table.isProtected(copy)) {
        remedies.add("table:reclaim " + copy.instance() + " " + TableCopies.label(copy));
      }
    }
    if (table.registration() != null && remedies.isEmpty()) {
      // An unreachable instance may hold the last complete copy.
      table.unreachable().forEach(instance -> remedies.add("instance:diag " + instance));
      if (remedies.isEmpty()) {
        remedies.add(command + " --forget --discard-writes");
      }
    }
    return new Disagreement(table.account(), table.name(), problem(table), safeInstance, remedies);
  }

  private static String problem(TableCopies table) {
    StringJoiner text = new StringJoiner(" ");
    String served = table.serving().map(copy -> "Served by '" + copy.instance() + "'").orElse("");
    text.add(
        switch (table.diagnose()) {
          case UNREGISTERED -> "Not in the name registry.";
          case STALE_COPY -> served + ", but a stale copy exists.";
          case DUPLICATE -> served + ", but another copy is equally recent.";
          case UNRECORDED_SWAP -> served + ", but the metadata store does not know its last swap.";
          default ->
              "Not served: the registered copy on '"
                  + table.requireRegistration().instance()
                  + "' is missing or outdated.";
        });
    table
        .copies()
        .forEach(copy -> text.add("'" + copy.instance() + "' has " + describe(copy) + "."));
    table.unreachable().forEach(instance -> text.add("'" + instance + "' could not be checked."));
    if (completeCopies(table).isEmpty() && table.unreachable().isEmpty()) {
      text.add("No complete copy was found; restore a backup that has one.");
    }
    return text.toString();
  }

  private static String describe(LocatedTable copy) {
    if (copy.isActive()) {
      return copy.cutoverNumber() == 0
          ? "the original copy"
          : "a copy that took over at " + time(copy.cutoverNumber());
    } else if (!copy.isComplete()) {
      return "an incomplete copy";
    }
    // The data can be older than this time: recovery also retires restored copies.
    return "an old copy that was retired at "
        + time(copy.requireSwap().cutoverNumber())
        + (copy.hasRole(Role.COPY) ? ", possibly with parts of later writes" : "");
  }

  private static Instant time(long cutoverNumber) {
    return Instant.ofEpochMilli(cutoverNumber).truncatedTo(ChronoUnit.SECONDS);
  }

  /** Begins with the copy that took over last, because an operator tries the first remedy. */
  private static List<LocatedTable> completeCopies(TableCopies table) {
    return table.copies().stream()
        .filter(LocatedTable::isComplete)
        .sorted(Comparator.comparingLong(LocatedTable::cutoverNumber).reversed())
        .toList();
  }

  @Override
  public void use(
      String account, String name, String instance, boolean discardWrites, boolean dryRun) {
    List<TableCopies> named = named(account, name);
    TableCopies table =
        named.stream()
            .filter(found -> found.on(instance).isPresent())
            .findFirst()
            .orElseThrow(
                () -> rejection(name, "'" + instance + "' is unavailable or has no copy."));
    LocatedTable copy = table.on(instance).orElseThrow();
    if (table.registration() == null && named.get(0).registration() != null) {
      throw rejection(name, "another table has the name. Delete or forget that table first.");
    } else if (table.registration() != null && table.diagnose() == Diagnosis.CONSISTENT) {
      throw rejection(name, "it is served, and nothing is lost. Use a swap to move it.");
    } else if (!copy.isComplete()) {
      throw rejection(name, "'" + instance + "' has an incomplete copy.");
    } else if (!discardWrites && !table.isLossless(copy)) {
      throw rejection(
          name,
          "'"
              + instance
              + "' has "
              + describe(copy)
              + ", which may lack acknowledged writes. Add --discard-writes to serve it anyway.");
    }
    apply(
        name,
        instance,
        dryRun,
        () -> new CopyActivation(backends, registry, tables).activate(table, copy));
  }

  @Override
  public void forget(String account, String name, boolean discardWrites, boolean dryRun) {
    TableCopies table = named(account, name).get(0);
    TableRegistration row = table.registration();
    if (row == null) {
      throw AdminException.tableNotFound(account, name);
    } else if (!completeCopies(table).isEmpty()) {
      throw rejection(name, "a complete copy exists. Serve it with --use, then call DeleteTable.");
    } else if (!discardWrites) {
      throw rejection(
          name, "forgetting it gives up all its data. Add --discard-writes to confirm.");
    }
    apply(name, row.instance(), dryRun, () -> registry.remove(row, defaultDeadline()));
  }

  private void apply(String name, String instance, boolean dryRun, Runnable change) {
    AdminErrors.translate(
        STATUS_COMMAND,
        () -> {
          Optional<String> problem =
              placementRules
                  .privateInstanceProblem(instance, defaultDeadline())
                  .map(reason -> reason + " Stop the other servers first.")
                  .or(this::blindSpot);
          if (problem.isPresent()) {
            throw rejection(name, problem.get());
          } else if (!dryRun) {
            change.run();
          }
          return null;
        });
  }

  /** Returns the tables with a name, starting with the registered one. */
  private List<TableCopies> named(String account, String name) {
    List<TableCopies> found =
        find(table -> table.account().equals(account) && table.name().equals(name));
    if (found.isEmpty()) {
      throw rejection(name, "it does not exist or is being changed. See " + STATUS_COMMAND + ".");
    }
    return found;
  }

  private List<TableCopies> find(Predicate<TableCopies> filter) {
    return AdminErrors.translate(STATUS_COMMAND, () -> inventory.find(filter));
  }

  private static AdminException rejection(String table, String reason) {
    return new AdminException("Cannot recover '" + table + "': " + reason);
  }
}
