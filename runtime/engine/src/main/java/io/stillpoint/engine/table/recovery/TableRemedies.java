package io.stillpoint.engine.table.recovery;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecords;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.table.recovery.TableCopies.Diagnosis;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.support.concurrent.Retry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Offers the remedies for one table's copies, and carries them out. Thread-safe. */
@Component(service = TableRemedies.class)
public final class TableRemedies {
  private final NameRegistry registry;
  private final PlacementRules placementRules;
  private final TableLocator locator;
  private final CopyActivation activation;
  private final SwapRecords swaps;
  private final EngineClock clock;

  @Activate
  public TableRemedies(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference Metadata metadata,
      @Reference NameRegistry registry,
      @Reference PlacementRules placementRules,
      @Reference TableDirectory tables,
      @Reference TableLocator locator) {
    this.registry = registry;
    this.placementRules = placementRules;
    this.locator = locator;
    activation = new CopyActivation(backends, clock, registry, tables, locator);
    swaps = new SwapRecords(metadata);
    this.clock = clock;
  }

  /** Returns the remedies for a table that is not consistent, those that keep most data first. */
  List<Remedy> offer(TableCopies table) {
    List<Remedy> remedies = new ArrayList<>();
    if (table.diagnose() != Diagnosis.STALE_COPY && !isNameTaken(table)) {
      table.completeCopies().forEach(copy -> remedies.add(use(table, copy)));
    }
    table.orphans().stream()
        .filter(copy -> !table.isProtected(copy))
        .forEach(copy -> remedies.add(delete(copy)));
    if (table.registration() != null && table.completeCopies().isEmpty()) {
      remedies.add(forget(table));
    }
    return remedies;
  }

  /** Returns whether a table is unregistered, and another one has its name. */
  boolean isNameTaken(TableCopies table) {
    return table.registration() == null
        && registry.find(table.account(), table.name(), defaultDeadline()).isPresent();
  }

  private Remedy use(TableCopies table, LocatedTable copy) {
    String effect =
        "Serves the table from '%s', which has %s.%s Deletes no copy."
            .formatted(
                copy.instance(),
                CopyDescriptions.describe(copy),
                table.isLossless(copy)
                    ? ""
                    : " Writes that only another copy has accepted will be missing.");
    return new Remedy(
        "use-" + copy.instance(),
        effect + caveats(table),
        consentToUse(table, copy),
        () -> {
          prepare(table, copy.instance());
          activation.activate(table, copy);
        });
  }

  private static Remedy.Kind consentToUse(TableCopies table, LocatedTable copy) {
    if (!table.isLossless(copy)) {
      return Remedy.Kind.DISCARDS_WRITES;
    }
    // An unregistered table may have been deleted on purpose.
    return table.registration() != null && table.unchecked().isEmpty()
        ? Remedy.Kind.ROUTINE
        : Remedy.Kind.CHOICE;
  }

  private Remedy delete(LocatedTable copy) {
    return new Remedy(
        "delete-" + copy.instance(),
        "Deletes %s from '%s' for good, with any items that only this copy has."
            .formatted(TableCopies.label(copy), copy.instance()),
        copy.isComplete() ? Remedy.Kind.DISCARDS_WRITES : Remedy.Kind.CHOICE,
        () -> locator.delete(copy, defaultDeadline()));
  }

  /**
   * Has another name while a copy may still exist, so that no script forgets a table in an outage.
   */
  private Remedy forget(TableCopies table) {
    TableRegistration row = table.requireRegistration();
    return new Remedy(
        table.unchecked().isEmpty() ? "forget" : "abandon",
        "Gives up the table with the ID %s and its items, and frees its name.".formatted(table.id())
            + caveats(table),
        Remedy.Kind.DISCARDS_WRITES,
        () -> {
          prepare(table, row.instance());
          registry.remove(row, defaultDeadline());
        });
  }

  private static String caveats(TableCopies table) {
    StringBuilder text = new StringBuilder();
    for (String instance : table.unchecked()) {
      text.append(
          " Wait for '%s' instead, unless this deployment will never use it again."
              .formatted(instance));
    }
    return text.toString();
  }

  /** Ends the swap first, so that the table is still a finding if the remedy is interrupted. */
  private void prepare(TableCopies table, String instance) {
    Optional<String> problem = placementRules.privateInstanceProblem(instance, defaultDeadline());
    if (problem.isPresent()) {
      throw new AdminException(problem.get() + " Stop the other servers first.");
    }
    // The swap's job may save its record at the same time.
    Retry.on(StaleRevisionException.class).call(defaultDeadline(), () -> endSwapsOf(table));
  }

  /**
   * A swap's job would overwrite or delete the copy that the operator did not choose. Without the
   * swap, that copy is reported as stale, and the swap's other tables get findings of their own.
   */
  private List<SwapRecord> endSwapsOf(TableCopies table) {
    Optional<String> reason = Optional.of("Table '" + table.name() + "' was recovered.");
    return swaps.listOpen().stream()
        .filter(swap -> swap.members().stream().anyMatch(each -> each.table().equals(table.id())))
        .map(swap -> swaps.update(swap.withState(SwapRecord.State.ENDED, reason, clock.instant())))
        .toList();
  }
}
