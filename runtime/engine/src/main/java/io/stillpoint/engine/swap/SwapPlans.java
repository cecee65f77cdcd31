package io.stillpoint.engine.swap;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.SwapPlan;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.engine.swap.SwapRow.Wish;
import io.stillpoint.engine.table.PlacedTable;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.stream.Stream;

/** What swaps would do, and what is in their way. */
final class SwapPlans {
  private final Swapping swapping;
  private final Parting parting;

  SwapPlans(Swapping swapping, Parting parting) {
    this.swapping = swapping;
    this.parting = parting;
  }

  /**
   * What a swap would do.
   *
   * @param all those that begin with it
   */
  SwapPlan of(SwapRow row, List<SwapRow> all) {
    PlacedTable from = placed(row);
    OptionalLong items = OptionalLong.empty();
    OptionalLong bytes = OptionalLong.empty();
    try (Lease<StorageEngine> lease = swapping.backends().lease(row.from())) {
      SpaceSize size = lease.service().measure(from.stored().at(), Spaces.ITEMS, Swapping.soon());
      items = OptionalLong.of(size.entries());
      bytes = OptionalLong.of(size.bytes());
    } catch (TransientException e) {
      // A large table, most of all, takes longer than an operator waits.
    }
    return new SwapPlan(row.name(), row.from(), row.to(), refusals(row, all), items, bytes);
  }

  /**
   * Everything that is in the way of one table.
   *
   * @param all the swaps that begin together
   */
  List<String> refusals(SwapRow row, List<SwapRow> all) {
    Optional<SwapRow> other =
        swapping
            .rows()
            .find(row.account(), row.name(), Swapping.soon())
            .filter(found -> !isOver(found));
    if (other.isPresent()) {
      return List.of(
          "Table '"
              + row.name()
              + "' is in a swap between '"
              + other.get().from()
              + "' and '"
              + other.get().to()
              + "' already; "
              + switch (other.get().wish()) {
                case HOLD -> "swap:finish ends it, swap:back moves the table back.";
                case SWITCH -> "swap:abort gives it up.";
                default -> "it is ending, and swap:status shows what it waits for.";
              });
    }
    return Stream.concat(
            new SwapChecks(swapping).refusals(row, placed(row)).stream(),
            parting.refusals(row, all).stream())
        .toList();
  }

  /**
   * Whether another swap may take a row's place. One that has let go of the table, and only waits
   * for an instance that was uninstalled, would never end.
   */
  boolean isOver(SwapRow row) {
    if (row.wish() != Wish.FINISH && row.wish() != Wish.ABORT) {
      return row.wish() == Wish.ENDED;
    }
    return swapping.backends().instances().stream().noneMatch(i -> i.name().equals(row.to()))
        && swapping
            .sides()
            .describe(row.from(), row.table(), Swapping.soon())
            .filter(side -> side.swap() != null && side.swap().id().equals(row.id()))
            .isEmpty();
  }

  /** Rows that are not stored yet, of tables that there are. */
  List<SwapRow> fresh(String account, List<String> tables, String to, boolean toVolatile) {
    return tables.stream().map(table -> fresh(account, table, to, toVolatile)).toList();
  }

  private SwapRow fresh(String account, String table, String to, boolean toVolatile) {
    TableRegistration registered =
        swapping
            .registry()
            .find(account, table, Swapping.soon())
            .orElseThrow(() -> AdminException.noTable(account, table));
    Instant now = Instant.now();
    return new SwapRow(
        UUID.randomUUID().toString(),
        account,
        table,
        registered.table(),
        registered.instance(),
        to,
        Wish.SWITCH,
        0,
        toVolatile,
        0,
        now,
        now,
        "",
        0);
  }

  private PlacedTable placed(SwapRow row) {
    return swapping
        .sides()
        .describe(row.from(), row.table(), Swapping.soon())
        .orElseThrow(
            () ->
                new AdminException(
                    "'" + row.from() + "' does not have the table " + row.name() + "."));
  }
}
