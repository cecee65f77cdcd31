package io.stillpoint.engine.write;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.ChangeLogSettings;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Builds the batch for one write attempt. The batch starts with one change per item, in request
 * order, followed by the changes of the {@link WriteContributors}. Not thread-safe.
 */
final class WritePlan {
  /** Bounds the heap used by a transaction whose small updates rewrite large items. */
  private static final long MAX_ITEM_BYTES = 16L * 1024 * 1024;

  /** A change, with the key of the item or token that it belongs to. */
  record OwnedChange(Change change, TableHandle table, EntryKey owner) {}

  private final WriteId writeId;
  private final boolean recorded;
  private final Map<ReadKey, Entry> tombstones;
  private final List<ItemAction> actions = new ArrayList<>();
  private final List<OwnedChange> changes = new ArrayList<>();
  private final List<WriteResult> results = new ArrayList<>();
  private final IdempotencyGuard token;
  private final long maxBytes;
  private long batchBytes;
  private long itemBytes;

  private WritePlan(
      List<ItemWrite> writes,
      List<Entry> stored,
      Map<ReadKey, Entry> tombstones,
      IdempotencyGuard token,
      long maxBytes) {
    this.tombstones = tombstones;
    this.recorded = anyRecording(writes);
    this.writeId = recorded ? timedId(stored, tombstones.values()) : WriteId.fresh();
    this.token = token;
    this.maxBytes = maxBytes;
  }

  private static boolean anyRecording(List<ItemWrite> writes) {
    for (ItemWrite write : writes) {
      if (ChangeLogSettings.of(write.table().definition()).isRecording()) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns an ID that is later than every version that the batch depends on, even if clocks
   * differ.
   */
  private static WriteId timedId(List<Entry> items, Collection<Entry> tombstones) {
    return WriteTimes.freshId(
        Stream.concat(items.stream(), tombstones.stream())
            .filter(Objects::nonNull)
            .mapToLong(entry -> WriteTimes.timeOf(entry.writeId()) + 1)
            .reduce(WriteTimes.of(Instant.now()), Math::max));
  }

  /**
   * Evaluates item writes and derives their changes.
   *
   * @param stored the stored entry for each write; null where it is absent or the write is blind
   * @param tombstones those that earlier attempts have found; any other is expected to be absent
   * @param token the transaction's idempotency token, or null
   * @throws ActionsFailedException if any action fails its condition or produces an invalid item
   * @throws LimitExceededException as soon as the batch exceeds {@code maxBytes}, before the rest
   *     is allocated
   */
  static WritePlan of(
      List<ItemWrite> writes,
      List<Entry> stored,
      Map<ReadKey, Entry> tombstones,
      IdempotencyGuard token,
      long maxBytes) {
    WritePlan plan = new WritePlan(writes, stored, tombstones, token, maxBytes);
    SortedMap<Integer, ServiceException> errors = new TreeMap<>();
    for (int i = 0; i < writes.size(); i++) {
      try {
        plan.addItem(writes.get(i), stored.get(i));
      } catch (ServiceException e) {
        errors.put(i, e);
      }
    }
    plan.addDerivedChanges();
    if (!errors.isEmpty()) {
      throw new ActionsFailedException(errors);
    }
    return plan;
  }

  /** Plans changes that belong to no item, such as the removal of an expired token. */
  static WritePlan of(TableHandle table, List<Change> changes) {
    WritePlan plan = new WritePlan(List.of(), List.of(), Map.of(), null, Long.MAX_VALUE);
    changes.forEach(change -> plan.add(change, table, change.owner()));
    plan.addDerivedChanges();
    return plan;
  }

  private void addDerivedChanges() {
    WriteContributors.ALL.forEach(contributor -> contributor.contribute(this));
  }

  private void addItem(ItemWrite write, Entry stored) {
    TableHandle table = write.table();
    EntryKey key = write.key();
    StoredItem old = StoredItem.of(stored);
    write.action().precondition().require(old);
    Effect effect = write.action().evaluate(table.definition(), old);
    Bytes value = null;
    if (effect.kind() == Change.Kind.PUT) {
      itemBytes += effect.newImage().size();
      if (itemBytes > MAX_ITEM_BYTES) {
        throw ServiceException.validation(
            "The items of the transaction are larger than 16 MB in total. Write fewer items.");
      }
      value = effect.newImage().entryValue(key);
    }
    boolean blind = write.isBlind();
    Expectation expected = blind ? Expectation.any() : Expectation.unchanged(stored);
    boolean wantOld = blind && write.wantsOld();
    add(
        new Change(table.id(), Spaces.ITEMS, key, expected, effect.kind(), value, wantOld),
        table,
        key);
    results.add(new WriteResult(table, key, old, effect));
    actions.add(write.action());
  }

  /** Adds a change on behalf of the item or token with the key {@code owner}. */
  void add(Change change, TableHandle table, EntryKey owner) {
    batchBytes += change.bytes();
    if (batchBytes > maxBytes) {
      throw new LimitExceededException(
          "The request needs a batch of more than "
              + maxBytes
              + " bytes, the limit of the table's instance. Each index entry counts toward the"
              + " limit. Write fewer items at once.");
    }
    changes.add(new OwnedChange(change.ownedBy(owner), table, owner));
  }

  WriteId writeId() {
    return writeId;
  }

  /** Returns whether any of the tables records its changes. */
  boolean isRecorded() {
    return recorded;
  }

  /**
   * Returns the limit on a table's change records, which the sequencer must be able to rewrite in
   * one batch.
   */
  long maxRecordBytes() {
    return Math.min(MAX_ITEM_BYTES, maxBytes / 2);
  }

  Map<ReadKey, Entry> tombstones() {
    return tombstones;
  }

  /** Returns the action that produced one of the {@link #results()}. */
  ItemAction action(int index) {
    return actions.get(index);
  }

  /** Returns the transaction's idempotency token, or null. */
  IdempotencyGuard token() {
    return token;
  }

  /** Returns a copy of the changes added so far. */
  List<OwnedChange> changes() {
    return List.copyOf(changes);
  }

  Batch batch() {
    Set<TableRevision> tables = new LinkedHashSet<>();
    List<Change> batch = new ArrayList<>(changes.size());
    for (OwnedChange owned : changes) {
      tables.add(owned.table().at());
      batch.add(owned.change());
    }
    return new Batch(writeId, List.copyOf(tables), batch);
  }

  /**
   * Returns whether the plan only checks one item, so that the preceding read makes a commit
   * unnecessary.
   */
  boolean isReadOnly() {
    return changes.size() == 1 && changes.get(0).change().kind() == Change.Kind.CHECK;
  }

  /** Returns the result that each item write has if the batch commits. */
  List<WriteResult> results() {
    return results;
  }

  /** Returns the results, including the old images that the backend returned for blind writes. */
  List<WriteResult> results(CommitOutcome.Applied applied) {
    for (int i = 0; i < results.size(); i++) {
      StoredItem old = StoredItem.of(applied.old().get(i));
      if (old != null) {
        WriteResult result = results.get(i);
        results.set(i, new WriteResult(result.table(), result.key(), old, result.effect()));
      }
    }
    return results;
  }
}
