package io.stillpoint.engine.table;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.swap.SwapRows;
import io.stillpoint.format.table.TableDefinition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Whole tables that no name leads to, because home instance and instance were restored to different
 * times, or a table left its instance in a swap that could not delete it there. Their instance
 * gives their names to no other table until an operator gives them up. Thread safe.
 */
final class NamelessTables {
  /**
   * One of them.
   *
   * @param serving the instance that serves the table now; empty if no name leads to any of it
   */
  record Nameless(PlacedTable table, String serving) {
    /** What operators call it: on its instance no other table ever has the same. */
    String label() {
      return table.definition().name() + "/" + table.stored().id();
    }

    /** Whether it is a table that is protected against deletion, and not just a copy of it. */
    boolean isProtected() {
      return serving.isEmpty() && table.definition().deletionProtection();
    }
  }

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final TableDirectory tables;
  private final TableLifecycle lifecycle;
  private final Sides sides;
  private final SwapRows swaps;

  NamelessTables(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      TableLifecycle lifecycle) {
    this.backends = backends;
    this.registry = registry;
    this.tables = tables;
    this.lifecycle = lifecycle;
    sides = new Sides(backends);
    swaps = new SwapRows(registry);
  }

  /**
   * Those of an instance; none that is being created or deleted, has a part in a swap, or is used
   * by clients of this server, which has found it before its name was lost.
   */
  List<Nameless> of(String instance, Deadline deadline) {
    // In this order: a creation adds the name before its intent ends, a deletion leaves no table
    // when it takes the name away.
    List<StoredTable> there = tables(instance, deadline);
    Set<TableId> changing = new HashSet<>();
    lifecycle.active(deadline).forEach(intent -> changing.add(intent.table()));
    Map<TableId, String> homes = new HashMap<>();
    registry.listAll(deadline).forEach(row -> homes.put(row.table(), row.instance()));
    return there.stream()
        .filter(table -> !changing.contains(table.id()))
        .filter(table -> !instance.equals(homes.get(table.id())))
        .flatMap(table -> sides.describe(instance, table.id(), deadline).stream())
        .filter(table -> table.isLive() && !isInSwap(table, deadline))
        .map(table -> new Nameless(table, homes.getOrDefault(table.stored().id(), "")))
        .filter(one -> one.serving().isEmpty() ? !isOpen(one.table()) : isLeft(one, deadline))
        .toList();
  }

  /** Whether the table has left a side for the instance that its name leads to. */
  private boolean isLeft(Nameless side, Deadline deadline) {
    return !side.table().serves()
        && sides
            .describe(side.serving(), side.table().stored().id(), deadline)
            .filter(PlacedTable::serves)
            .isPresent();
  }

  /** The home instance may have forgotten the swap with the name. */
  private boolean isInSwap(PlacedTable table, Deadline deadline) {
    TableDefinition definition = table.definition();
    return table.swap() != null
        && swaps.isUnderWay(definition.account(), definition.name(), table.swap().id(), deadline);
  }

  private boolean isOpen(PlacedTable table) {
    TableDefinition definition = table.definition();
    OpenTable open = tables.cached(definition.account(), definition.name());
    return open != null && open.id().equals(definition.id());
  }

  private List<StoredTable> tables(String instance, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(instance, deadline)) {
      return lease.service().tables(deadline);
    }
  }

  /** Whether it is a {@link Nameless#label}, and not data that a database has a name for. */
  static boolean isLabel(String data) {
    return data.contains("/");
  }

  /**
   * Deletes some of them, unless they are none any more, or protected against deletion.
   *
   * @return the labels of those that it deleted
   */
  List<String> delete(String instance, List<String> labels, Deadline deadline) {
    List<String> deleted = new ArrayList<>();
    for (Nameless one : of(instance, deadline)) {
      if (labels.contains(one.label()) && !one.isProtected() && delete(one.table(), deadline)) {
        deleted.add(one.label());
      }
    }
    return deleted;
  }

  private boolean delete(PlacedTable table, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(table.instance(), deadline)) {
      // What is left of it goes by itself.
      Optional<StoredTable> unused = lease.service().delete(table.stored().at(), deadline);
      return true;
    } catch (StaleRevisionException | TableNotFoundException e) {
      // Somebody else had to do with it since.
      return false;
    }
  }
}
