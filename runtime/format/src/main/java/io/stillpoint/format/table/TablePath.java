package io.stillpoint.format.table;

import java.time.Instant;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A way to create a table after the definition of another, its source. Each path treats the
 * source's attributes as {@link TableAttribute} declares.
 */
public enum TablePath {
  /** From a backup, or to a point in time. */
  RESTORE,
  DISASTER_RECOVERY,
  IMPORT,
  SEED,
  MIGRATION;

  /**
   * Returns the definition that a new table has while it is loaded.
   *
   * @param table has the new identity, the key, the indexes, and the attributes that this path
   *     derives
   */
  public TableDefinition begin(TableDefinition source, TableDefinition table) {
    TableDefinition next = table;
    TableDefinition blank = blank(table);
    for (TableAttribute attribute : TableAttribute.values()) {
      next =
          switch (attribute.on(this)) {
            case COPY -> attribute.copy(source, next, table.created());
            case DEFER, SKIP -> attribute.copy(blank, next, table.created());
            case DERIVE -> next;
          };
    }
    return next;
  }

  /**
   * Returns the definition with which a loaded table accepts writes. Copies again what {@link
   * #begin} has copied, because a migration's source may have changed.
   */
  public TableDefinition finish(TableDefinition source, TableDefinition table, Instant now) {
    return copy(this::copies, source, table, now);
  }

  /**
   * Like {@link #finish}, for a job that has stored that method's result instead of its path.
   * Copies what any path defers: for the other paths, the planned value is the one that the table
   * has already.
   */
  public static TableDefinition finishAsPlanned(
      TableDefinition planned, TableDefinition table, Instant now) {
    return copy(
        attribute -> Stream.of(values()).anyMatch(path -> attribute.on(path) == Survival.DEFER),
        planned,
        table,
        now);
  }

  /** Returns the attributes of a source that the new table gets only after its load. */
  public List<TableAttribute> deferred(TableDefinition source) {
    TableDefinition bare = blank(source);
    return Stream.of(TableAttribute.values())
        .filter(attribute -> attribute.on(this) == Survival.DEFER)
        .filter(attribute -> !attribute.copy(source, bare, source.created()).equals(bare))
        .toList();
  }

  private boolean copies(TableAttribute attribute) {
    return attribute.on(this) == Survival.COPY || attribute.on(this) == Survival.DEFER;
  }

  private static TableDefinition copy(
      Predicate<TableAttribute> selected,
      TableDefinition source,
      TableDefinition table,
      Instant now) {
    TableDefinition next = table;
    for (TableAttribute attribute : TableAttribute.values()) {
      if (selected.test(attribute)) {
        next = attribute.copy(source, next, now);
      }
    }
    return next;
  }

  /** Returns a table with the same schema, and every attribute at its default. */
  private static TableDefinition blank(TableDefinition table) {
    return new TableDefinition(
        table.id(),
        table.account(),
        table.name(),
        table.status(),
        table.created(),
        table.key(),
        TableDefinition.PAY_PER_REQUEST,
        Throughput.NONE,
        "STANDARD",
        /* deletionProtection= */ false,
        table.indexes().stream().map(index -> index.with(Throughput.NONE)).toList(),
        table.nextSpace(),
        /* dueAt= */ null);
  }
}
