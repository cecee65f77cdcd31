package io.stillpoint.engine.read;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.error.TransactionCanceledException;
import io.stillpoint.engine.error.TransactionCanceledException.Reason;
import io.stillpoint.engine.memory.MemoryBudget;
import io.stillpoint.engine.model.StoredItem;
import io.stillpoint.engine.model.TableRef;
import io.stillpoint.engine.validation.KeyValidation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;

/**
 * Reads items by primary key: directly, as a batch, or as a transaction. Thread-safe.
 *
 * <p>All methods throw {@link ServiceException} for an invalid lookup or a missing or unavailable
 * table, and {@link StorageException} if the backend fails.
 */
public final class ItemReader {
  /** Maximum total item size of a batch (API Reference, BatchGetItem). */
  private static final long MAX_BATCH_BYTES = 16L * 1024 * 1024;

  /** Maximum total item size of a transaction (Developer Guide, "Quotas"). */
  private static final long MAX_TRANSACTION_BYTES = 4L * 1024 * 1024;

  /** Keys per backend read while the items may be large. */
  private static final int LARGE_ITEMS_PER_READ = 5;

  private static final int SMALL_ITEMS_PER_READ = 25;
  private static final int SMALL_ITEM_BYTES = 16 * 1024;

  private final TableAccess access;

  public ItemReader(TableAccess access) {
    this.access = access;
  }

  /** Returns one result per key, in order. Reserves no memory, so it suits only a few keys. */
  public List<ReadItem> get(String account, KeyLookup lookup, Deadline deadline) {
    TableAccess.Callback<List<Entry>> read =
        (table, storage) ->
            storage.readEach(
                List.of(table.at()), lookup.encode(table), lookup.consistent(), deadline);
    return lookup.project(access.withTable(account, lookup.table(), deadline, read));
  }

  /**
   * Starts a read without blocking the calling thread.
   *
   * @return the results, or null if the read would block. After null or a {@link
   *     StaleRevisionException} the caller falls back to {@link #get}
   */
  public CompletionStage<List<ReadItem>> tryGetAsync(
      String account, KeyLookup lookup, Deadline deadline) {
    if (lookup.projection() != null) {
      // A projection parses the item, which is too slow for a thread that other requests share.
      return null;
    }
    return access.tryWithTableAsync(
        account,
        lookup.table(),
        (table, storage) ->
            storage
                .beginRead(List.of(table.at()), lookup.encode(table), lookup.consistent(), deadline)
                .map(entries -> entries.thenApply(lookup::project))
                .orElse(null));
  }

  /**
   * Reads as many keys as fit in 16 MB and in the memory budget, without isolation between them. A
   * retryable failure skips the rest of its table, and is thrown only if no key was read.
   *
   * @param memory grows to cover the results; the caller closes it
   * @return for each lookup, the results for a prefix of its keys; the remaining keys are
   *     unprocessed
   */
  public List<List<ReadItem>> getBatch(
      String account, List<KeyLookup> lookups, MemoryBudget.Reservation memory, Deadline deadline) {
    lookups.forEach(lookup -> access.validate(account, lookup.table(), deadline, lookup::encode));
    BatchRead batch = new BatchRead();
    List<List<ReadItem>> results = new ArrayList<>();
    RuntimeException failure = null;
    for (KeyLookup lookup : lookups) {
      List<ReadItem> items = new ArrayList<>();
      results.add(items);
      try {
        while (items.size() < lookup.keys().size() && !batch.isFull()) {
          int count = batch.reserve(lookup.keys().size() - items.size(), memory, deadline);
          if (count > 0) {
            batch.collect(get(account, lookup.slice(items.size(), count), deadline), items);
            memory.resize(batch.jsonBytes);
          }
        }
      } catch (TransientException | ServiceException e) {
        if (e instanceof ServiceException error && !error.isRetryable()) {
          throw e;
        }
        failure = e;
      }
    }
    if (batch.keysRead == 0) {
      throw failure != null ? failure : memory.exhaustedError();
    }
    return results;
  }

  /** Tracks a batch against the response size limit and the memory budget. */
  private static final class BatchRead {
    private int keysRead;
    private long itemBytes;
    private long jsonBytes;
    private boolean outOfMemory;

    boolean isFull() {
      return outOfMemory || itemBytes >= MAX_BATCH_BYTES;
    }

    /** Reserves memory for the next backend read and returns the number of keys it may include. */
    int reserve(int remaining, MemoryBudget.Reservation memory, Deadline deadline) {
      boolean small = keysRead > 0 && itemBytes / keysRead <= SMALL_ITEM_BYTES;
      int wanted = Math.min(remaining, small ? SMALL_ITEMS_PER_READ : LARGE_ITEMS_PER_READ);
      int granted = memory.growForItems(wanted, deadline);
      outOfMemory = granted == 0;
      return granted;
    }

    /** Adds items to {@code results} up to the first one that exceeds the size limit. */
    void collect(List<ReadItem> items, List<ReadItem> results) {
      for (ReadItem item : items) {
        itemBytes += item.size();
        if (itemBytes > MAX_BATCH_BYTES) {
          return;
        }
        keysRead++;
        jsonBytes += item.jsonLength();
        results.add(item);
      }
    }
  }

  /**
   * Reads items from tables on one instance in a single atomic, strongly consistent read.
   *
   * @param lookups each with exactly one key
   * @param memory grows to cover the results; the caller closes it
   * @return one result per lookup, in order
   * @throws TransactionCanceledException if a lookup does not match its table's schema
   */
  public List<ReadItem> getTransaction(
      String account, List<KeyLookup> lookups, MemoryBudget.Reservation memory, Deadline deadline) {
    List<TableRef> refs = lookups.stream().map(KeyLookup::table).toList();
    List<Entry> entries =
        access.withTables(
            account,
            refs,
            deadline,
            (tables, storage) -> {
              List<ReadKey> keys = encode(lookups, tables);
              List<TableRevision> revisions =
                  tables.values().stream().map(TableHandle::at).toList();
              if (!memory.tryReserveWorstCase(keys.size() * MemoryBudget.MAX_ITEM_BYTES)) {
                memory.reserve(measure(revisions, keys, storage, memory, deadline), deadline);
              }
              return storage.read(revisions, keys, true, deadline);
            });
    memory.resize(storedBytes(entries));
    addItemSizes(0, entries);
    return IntStream.range(0, entries.size())
        .mapToObj(i -> ReadItem.of(StoredItem.of(entries.get(i)), lookups.get(i).projection()))
        .toList();
  }

  private static List<ReadKey> encode(List<KeyLookup> lookups, Map<String, TableHandle> tables) {
    List<ReadKey> keys = new ArrayList<>();
    for (KeyLookup lookup : lookups) {
      try {
        keys.addAll(lookup.encode(tables.get(lookup.table().name())));
      } catch (ServiceException e) {
        // DynamoDB reports only the first invalid action.
        throw TransactionCanceledException.of(
            lookups.size(), i -> i == keys.size() ? Reason.of(e) : Reason.NONE);
      }
    }
    KeyValidation.checkDistinct(keys, KeyValidation.SEVERAL_OPERATIONS);
    return keys;
  }

  /**
   * Measures the stored bytes of a transaction's items, a few at a time, when the budget cannot
   * cover the worst case.
   */
  private static long measure(
      List<TableRevision> tables,
      List<ReadKey> keys,
      StorageEngine storage,
      MemoryBudget.Reservation memory,
      Deadline deadline) {
    long storedBytes = 0;
    long itemBytes = 0;
    for (int from = 0; from < keys.size(); ) {
      int count = memory.growForItems(Math.min(LARGE_ITEMS_PER_READ, keys.size() - from), deadline);
      if (count == 0) {
        throw memory.exhaustedError();
      }
      List<Entry> entries =
          storage.readEach(tables, keys.subList(from, from + count), false, deadline);
      storedBytes += storedBytes(entries);
      itemBytes = addItemSizes(itemBytes, entries);
      memory.close();
      from += count;
    }
    return storedBytes;
  }

  private static long storedBytes(List<Entry> entries) {
    return entries.stream().filter(Objects::nonNull).mapToLong(e -> e.value().length()).sum();
  }

  /** Adds item sizes to a running total and enforces the transaction size limit. */
  private static long addItemSizes(long total, List<Entry> entries) {
    long added =
        entries.stream().filter(Objects::nonNull).mapToLong(e -> StoredItem.of(e).size()).sum();
    if (total + added > MAX_TRANSACTION_BYTES) {
      throw ServiceException.validation("Payload in response is too large.");
    }
    return total + added;
  }
}
