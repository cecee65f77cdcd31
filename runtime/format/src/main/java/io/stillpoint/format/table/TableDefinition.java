package io.stillpoint.format.table;

import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A table's immutable schema, settings and status. Backends store it as an opaque {@link
 * TableDocument}.
 *
 * @param status DELETING only until the change log is saved; the backend tracks the rest of a
 *     deletion outside the document
 * @param created the creation time
 * @param billingMode PROVISIONED or PAY_PER_REQUEST
 * @param tableClass STANDARD or STANDARD_INFREQUENT_ACCESS
 * @param indexes in creation order
 * @param nextSpace the space number for the next index
 * @param dueAt the earliest time at which the pending status transition may finish, or null if
 *     there is none
 * @param swap this instance's role in the table's swap, or null if there is none
 * @param settings the optional settings; see {@link #setting}
 */
public record TableDefinition(
    TableId id,
    String account,
    String name,
    TableStatus status,
    Instant created,
    KeySchema key,
    String billingMode,
    Throughput throughput,
    String tableClass,
    boolean deletionProtection,
    List<IndexDefinition> indexes,
    int nextSpace,
    @Nullable Instant dueAt,
    @Nullable TableSwap swap,
    TableLineage lineage,
    TableSettings settings) {
  public static final String PROVISIONED = "PROVISIONED";
  public static final String PAY_PER_REQUEST = "PAY_PER_REQUEST";

  public TableDefinition {
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(account, "account");
    Objects.requireNonNull(name, "name");
    Objects.requireNonNull(status, "status");
    Objects.requireNonNull(created, "created");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(billingMode, "billingMode");
    Objects.requireNonNull(throughput, "throughput");
    Objects.requireNonNull(tableClass, "tableClass");
    Objects.requireNonNull(lineage, "lineage");
    Objects.requireNonNull(settings, "settings");
    if (key.equals(KeySchema.NONE)) {
      throw new IllegalArgumentException("a table needs a partition key attribute");
    }
    indexes = List.copyOf(indexes);
  }

  /** Creates a definition for a table that has never been swapped. */
  public TableDefinition(
      TableId id,
      String account,
      String name,
      TableStatus status,
      Instant created,
      KeySchema key,
      String billingMode,
      Throughput throughput,
      String tableClass,
      boolean deletionProtection,
      List<IndexDefinition> indexes,
      int nextSpace,
      @Nullable Instant dueAt) {
    this(
        id,
        account,
        name,
        status,
        created,
        key,
        billingMode,
        throughput,
        tableClass,
        deletionProtection,
        indexes,
        nextSpace,
        dueAt,
        null,
        TableLineage.INITIAL,
        TableSettings.NONE);
  }

  public Optional<IndexDefinition> index(String indexName) {
    return indexes.stream().filter(index -> index.name().equals(indexName)).findFirst();
  }

  /** Returns the indexes that writes must update. */
  public List<IndexDefinition> maintainedIndexes() {
    for (IndexDefinition index : indexes) {
      if (!index.isMaintained()) {
        return indexes.stream().filter(IndexDefinition::isMaintained).toList();
      }
    }
    return indexes;
  }

  /** Returns the fixed spaces and the space of each index, including the expiry index. */
  public Set<Integer> spaces() {
    Set<Integer> spaces = new TreeSet<>(Spaces.FIXED);
    indexes.forEach(index -> spaces.add(index.space()));
    setting(TimeToLive.SETTING).ifPresent(ttl -> spaces.add(ttl.space()));
    return spaces;
  }

  public TableDefinition withStatus(TableStatus newStatus, @Nullable Instant newDueAt) {
    return copy(newStatus, indexes, nextSpace, newDueAt, swap, lineage, settings);
  }

  public TableDefinition withIndexes(List<IndexDefinition> newIndexes, int newNextSpace) {
    return copy(status, newIndexes, newNextSpace, dueAt, swap, lineage, settings);
  }

  public TableDefinition withSettings(
      String newBillingMode,
      Throughput newThroughput,
      String newTableClass,
      boolean newDeletionProtection) {
    return new TableDefinition(
        id,
        account,
        name,
        status,
        created,
        key,
        newBillingMode,
        newThroughput,
        newTableClass,
        newDeletionProtection,
        indexes,
        nextSpace,
        dueAt,
        swap,
        lineage,
        settings);
  }

  /** Returns a copy with the given swap state. Null clears it. */
  public TableDefinition withSwap(@Nullable TableSwap newSwap) {
    return withSwap(newSwap, lineage);
  }

  /** Returns a copy with the given swap state, which may be null, and lineage. */
  public TableDefinition withSwap(@Nullable TableSwap newSwap, TableLineage newLineage) {
    return copy(status, indexes, nextSpace, dueAt, newSwap, newLineage, settings);
  }

  /** Returns an optional setting, or empty if the table does not have it. */
  public <T> Optional<T> setting(TableSetting<T> setting) {
    return settings.get(setting);
  }

  /** Returns a copy with the given value of an optional setting. Null removes the setting. */
  public <T> TableDefinition with(TableSetting<T> setting, @Nullable T value) {
    return with(settings.with(setting, value));
  }

  TableDefinition with(TableSettings newSettings) {
    return copy(status, indexes, nextSpace, dueAt, swap, lineage, newSettings);
  }

  /** Keeps the table's identity and key, and the values of {@link #withSettings}. */
  private TableDefinition copy(
      TableStatus status,
      List<IndexDefinition> indexes,
      int nextSpace,
      @Nullable Instant dueAt,
      @Nullable TableSwap swap,
      TableLineage lineage,
      TableSettings settings) {
    return new TableDefinition(
        id,
        account,
        name,
        status,
        created,
        key,
        billingMode,
        throughput,
        tableClass,
        deletionProtection,
        indexes,
        nextSpace,
        dueAt,
        swap,
        lineage,
        settings);
  }

  /** Returns whether writes must record dirty keys for a swap. */
  public boolean capturesDirtyKeys() {
    return swap != null && swap.serves();
  }

  /** Returns whether the table is the read-only copy of a migration. */
  public boolean isMigrating() {
    return setting(TableMigration.SETTING).isPresent();
  }

  /** Returns whether the table is a migration's copy that has only a part of its source so far. */
  public boolean isIncompleteCopy() {
    return setting(TableMigration.SETTING).filter(copy -> !copy.complete()).isPresent();
  }

  /** Returns whether writes are paused for a cutover. */
  public boolean isPaused() {
    return swap != null && swap.role() == TableSwap.Role.PAUSED;
  }
}
