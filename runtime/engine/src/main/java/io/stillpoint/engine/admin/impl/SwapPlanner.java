package io.stillpoint.engine.admin.impl;

import static io.stillpoint.engine.swap.SwapContext.defaultDeadline;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.State;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.swap.ColocationPolicy;
import io.stillpoint.engine.swap.SwapContext;
import io.stillpoint.engine.swap.SwapPreconditions;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/** Builds and validates the records of requested swaps, and estimates their size for a dry run. */
final class SwapPlanner {
  private final SwapContext context;
  private final ColocationPolicy colocation;

  SwapPlanner(SwapContext context, ColocationPolicy colocation) {
    this.context = context;
    this.colocation = colocation;
  }

  /**
   * Returns the dry-run result for one table.
   *
   * @param group all swaps that the same command requests
   */
  SwapPlan plan(SwapRecord record, List<SwapRecord> group) {
    LocatedTable source = sourceTable(record);
    OptionalLong items = OptionalLong.empty();
    OptionalLong bytes = OptionalLong.empty();
    try (Lease<StorageEngine> lease = context.backends().lease(record.source())) {
      SpaceSize size =
          lease.service().measure(source.stored().at(), Spaces.ITEMS, defaultDeadline());
      items = OptionalLong.of(size.entries());
      bytes = OptionalLong.of(size.bytes());
    } catch (TransientException e) {
      // Measuring a large table can time out. Report the size as unknown.
    }
    return new SwapPlan(
        record.name(), record.source(), record.target(), violations(record, group), items, bytes);
  }

  /**
   * Returns every reason why the swap cannot start.
   *
   * @param group all swaps that the same command requests
   */
  List<String> violations(SwapRecord record, List<SwapRecord> group) {
    Optional<SwapRecord> other =
        context
            .records()
            .find(record.account(), record.name(), defaultDeadline())
            .filter(found -> !isReplaceable(found));
    if (other.isPresent()) {
      return List.of(
          "Table '"
              + record.name()
              + "' is already in a swap between '"
              + other.get().source()
              + "' and '"
              + other.get().target()
              + "'. "
              + switch (other.get().state()) {
                case CUT_OVER -> "Run swap:finish to end it, or swap:back to move the table back.";
                case MOVING -> "Run swap:abort to cancel it.";
                default -> "That swap is ending; swap:status shows its progress.";
              });
    }
    return Stream.concat(
            new SwapPreconditions(context).violations(record, sourceTable(record)).stream(),
            colocation.violations(record, group).stream())
        .toList();
  }

  /**
   * Returns whether a new swap may overwrite this record. That includes a swap that has released
   * the table and only waits to clean up an uninstalled instance, since it might never end.
   */
  boolean isReplaceable(SwapRecord record) {
    if (record.state() != State.FINISHING && record.state() != State.ABORTING) {
      return record.state() == State.ENDED;
    }
    return context.backends().instances().stream().noneMatch(i -> i.name().equals(record.target()))
        && context
            .locator()
            .describe(record.source(), record.table(), defaultDeadline())
            .filter(copy -> copy.swap() != null && copy.swap().id().equals(record.id()))
            .isEmpty();
  }

  /**
   * Builds swap records without storing them.
   *
   * @throws AdminException if a table does not exist
   */
  List<SwapRecord> newRecords(String account, List<String> tables, String to, boolean toVolatile) {
    return tables.stream().map(table -> newRecord(account, table, to, toVolatile)).toList();
  }

  private SwapRecord newRecord(String account, String table, String to, boolean toVolatile) {
    TableRegistration registered =
        context
            .registry()
            .find(account, table, defaultDeadline())
            .orElseThrow(() -> AdminException.tableNotFound(account, table));
    Instant now = Instant.now();
    return new SwapRecord(
        UUID.randomUUID().toString(),
        account,
        table,
        registered.table(),
        registered.instance(),
        to,
        State.MOVING,
        0,
        toVolatile,
        0,
        now,
        now,
        "",
        0);
  }

  private LocatedTable sourceTable(SwapRecord record) {
    return context
        .locator()
        .describe(record.source(), record.table(), defaultDeadline())
        .orElseThrow(
            () ->
                new AdminException(
                    "'" + record.source() + "' does not have the table " + record.name() + "."));
  }
}
