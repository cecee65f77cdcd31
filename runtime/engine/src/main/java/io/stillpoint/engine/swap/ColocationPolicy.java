package io.stillpoint.engine.swap;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.catalog.TransactionAffinity;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps related tables on one instance. Tables are related if recent transactions wrote them
 * together. The policy rejects commands that would separate them and synchronizes their cutovers.
 */
public final class ColocationPolicy {
  private static final String READY = "Ready for cutover.";

  private final SwapContext context;
  private final TransactionAffinity affinity;

  public ColocationPolicy(SwapContext context) {
    this.context = context;
    affinity = new TransactionAffinity(context.registry(), InstantSource.system());
  }

  private Set<TableId> relatedTables(SwapRecord record) {
    Set<TableId> others = affinity.relatedTables(Set.of(record.table()), defaultDeadline());
    others.remove(record.table());
    return others;
  }

  boolean hasRelatedTables(SwapRecord record) {
    return !relatedTables(record).isEmpty();
  }

  private Map<TableId, SwapRecord> activeSwaps() {
    return context.records().listAll(defaultDeadline()).stream()
        .filter(record -> record.state() != State.ENDED)
        .collect(Collectors.toMap(SwapRecord::table, record -> record));
  }

  private List<TableRegistration> registrations(Set<TableId> tables) {
    return context.registry().listAll(defaultDeadline()).stream()
        .filter(table -> tables.contains(table.table()))
        .toList();
  }

  /**
   * Checks whether a command would separate a table from its related tables.
   *
   * @param record the table's requested swap record, not yet stored
   * @param group all records that the same command requests
   * @return a message naming the separated tables, or an empty list
   */
  public List<String> violations(SwapRecord record, List<SwapRecord> group) {
    Set<TableId> others = relatedTables(record);
    if (others.isEmpty()) {
      return List.of();
    }
    others.add(record.table());
    List<TableRegistration> tables = registrations(others);
    Map<TableId, String> before = new HashMap<>();
    tables.forEach(table -> before.put(table.table(), table.instance()));
    activeSwaps().forEach((table, swap) -> before.put(table, swap.finalInstance()));
    Map<TableId, String> after = new HashMap<>(before);
    group.forEach(requested -> after.put(requested.table(), requested.finalInstance()));
    String separated =
        tables.stream()
            .filter(
                table ->
                    before.get(table.table()).equals(before.get(record.table()))
                        && !after.get(table.table()).equals(record.finalInstance()))
            .map(TableRegistration::name)
            .collect(Collectors.joining("', '"));
    return separated.isEmpty()
        ? List.of()
        : List.of(
            ("Transactions in the last 7 days wrote to '%s' together with '%s', but only "
                    + "'%s' would end up on '%s'. Move the tables together, for example with --group.")
                .formatted(record.name(), separated, record.name(), record.finalInstance()));
  }

  /**
   * Announces that a table is ready for cutover, and checks that every related table is ready too
   * or has already moved.
   *
   * <p>A ready flag would outlive a crashed server, so readiness is a round number. A table that
   * becomes ready starts a higher round, and each job that is still running acknowledges it by
   * storing the same number.
   *
   * @return the reason to wait, or empty if the cutover may proceed
   */
  String checkCutoverBarrier(SwapRecord record) {
    Set<TableId> others = relatedTables(record);
    if (others.isEmpty()) {
      return "";
    }
    Map<TableId, SwapRecord> swaps = activeSwaps();
    long latestRound =
        others.stream()
            .filter(swaps::containsKey)
            .mapToLong(other -> swaps.get(other).readyRound())
            .max()
            .orElse(0);
    if (record.readyRound() == 0) {
      context.records().update(record.withReadyRound(latestRound + 1), defaultDeadline());
      return READY;
    }
    String waitReason = "";
    for (TableRegistration other : registrations(others)) {
      SwapRecord swap = swaps.get(other.table());
      if ((swap == null ? other.instance() : swap.finalInstance()).equals(record.source())) {
        return ("Waiting: transactions write this table together with '%s', which stays on "
                + "'%s'. Move that table too, or abort this swap.")
            .formatted(other.name(), record.source());
      }
      if (swap != null && swap.state() == State.MOVING && swap.readyRound() < record.readyRound()) {
        waitReason = "Waiting until '%s' is ready for cutover.".formatted(other.name());
        if (swap.readyRound() == 0) {
          return waitReason;
        }
      }
    }
    if (record.readyRound() < latestRound) {
      context.records().update(record.withReadyRound(latestRound), defaultDeadline());
      return READY;
    }
    return waitReason;
  }
}
