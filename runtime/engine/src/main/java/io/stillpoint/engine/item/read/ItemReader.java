package io.stillpoint.engine.item.read;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.backend.FanOut;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.index.Vectors;
import io.stillpoint.engine.item.evaluation.ItemEvaluator;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.error.TransactionCanceledException;
import io.stillpoint.protocol.error.TransactionCanceledException.Reason;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.StoredItem;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.validation.KeyValidation;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads items by primary key: directly, as a batch, or as a transaction. Thread-safe.
 *
 * <p>No method blocks. The stages fail with {@link ServiceException} for an invalid lookup or a
 * missing or unavailable table, and {@link StorageException} if the backend fails.
 */
public final class ItemReader {
  /** Maximum total item size of a batch (API Reference, BatchGetItem). */
  private static final long MAX_BATCH_BYTES = 16L * 1024 * 1024;

  /** Maximum total item size of a transaction (Developer Guide, "Quotas"). */
  private static final long MAX_TRANSACTION_BYTES = 4L * 1024 * 1024;

  /** Keys per backend read while the items may be large. */
  private static final int LARGE_ITEMS_PER_READ = 5;

  private static final int SMALL_ITEMS_PER_READ = Math.min(25, MemoryBudget.MAX_KEYS_PER_READ);
  private static final int SMALL_ITEM_BYTES = 16 * 1024;

  private final TableAccess access;
  private final ItemEvaluator evaluator;
  private final ReadMeter meter;
  private final ReadOffloader offloader;
  private final KeyReadLimiter limiter;
  private final FanOut fanOut;

  public ItemReader(
      TableAccess access,
      ItemEvaluator evaluator,
      ReadMeter meter,
      KeyReadLimiter limiter,
      FanOut fanOut) {
    this.evaluator = evaluator;
    this.fanOut = fanOut;
    this.meter = meter;
    this.limiter = limiter;
    this.access = access;
    offloader = new ReadOffloader(access.workers());
  }

  /**
   * Reads a few keys.
   *
   * @param context its reservation is empty for a single key, or has room for an item of the
   *     maximum size per key. The reservation grows if the items' JSON is longer
   * @return the results for the first key and as many others as there is memory for, in order
   */
  public CompletionStage<List<ReadItem>> get(KeyLookup lookup, CallContext context) {
    MemoryBudget.Reservation memory = context.memory();
    long earlierBytes =
        Math.max(0, memory.bytes() - lookup.keys().size() * MemoryBudget.MAX_ITEM_BYTES);
    TableAccess.Callback<Found> read =
        (table, storage) -> {
          List<ReadKey> keys = lookup.encode(table);
          meter.admitItems(table, lookup.keys());
          return storage
              .readEach(List.of(table.at()), keys, lookup.consistent(), context.deadline())
              .thenApply(entries -> coveredPrefix(entries, memory, earlierBytes))
              .thenApply(entries -> {
                entries.forEach(
                    entry -> meter.chargeItem(table, sizeOf(entry), lookup.consistent(), false));
                return new Found(entries, i -> table);
              });
        };
    return access
        .withTable(lookup.table(), context, read)
        .thenCompose(found -> evaluate(found, i -> lookup, context));
  }

  /** The entries of a read by key, and the table of each position. */
  private record Found(List<Entry> entries, IntFunction<TableHandle> tables) {}

  /** Filters and projects each entry as the lookup for its position says. */
  private CompletionStage<List<ReadItem>> evaluate(
      Found found, IntFunction<KeyLookup> lookups, CallContext context) {
    List<Entry> entries = found.entries();
    long weight = 0;
    for (int i = 0; i < entries.size(); i++) {
      weight = Math.max(weight, lookups.apply(i).weight());
    }
    return evaluator.run(
        context.account(),
        context.deadline(),
        ReadOffloader.storedBytes(entries),
        weight,
        () -> {
          List<ReadItem> items = new ArrayList<>(entries.size());
          for (int i = 0; i < entries.size(); i++) {
            Entry entry = entries.get(i);
            ReadItem item = lookups.apply(i).evaluate(entry, context.deadline());
            if (entry != null && context.reportsCapacity()) {
              TableDefinition table = found.tables().apply(i).definition();
              item = item.chargedAs(Vectors.billedSize(table, StoredItem.of(entry)));
            }
            items.add(item);
          }
          return items;
        });
  }

  private static List<Entry> coveredPrefix(
      List<Entry> entries, MemoryBudget.Reservation memory, long earlierBytes) {
    List<Entry> prefix = entries;
    while (!memory.tryCover(earlierBytes + ReadOffloader.storedBytes(prefix))) {
      if (prefix.size() == 1) {
        throw memory.exhaustedError();
      }
      prefix = new ArrayList<>(prefix.subList(0, prefix.size() - 1));
    }
    return prefix;
  }

  private static long sizeOf(@Nullable Entry entry) {
    return entry == null ? 0 : StoredItem.of(entry).size();
  }

  /**
   * Reads as many keys as fit in 16 MB and in the memory budget, without isolation between them. A
   * retryable failure skips the rest of its table, and is thrown only if no key was read.
   *
   * @param context its reservation grows to cover the results
   * @return for each lookup, the results for a prefix of its keys; the remaining keys are
   *     unprocessed
   */
  public CompletionStage<List<List<ReadItem>>> getBatch(
      List<KeyLookup> lookups, CallContext context) {
    BatchRead batch = new BatchRead(context);
    return fanOut
        .map(lookups, lookup -> access.validate(lookup.table(), context, lookup::encode))
        .thenCompose(valid -> readConcurrently(lookups, batch::readTable))
        .thenApply(results -> batch.requireProgress(results, context.memory()));
  }

  /**
   * Runs one or more reads by key as {@link FanOut#map} does. Only one of them gets its first key
   * without counting toward the {@link KeyReadLimiter}.
   */
  public <T, R extends @Nullable Object> CompletionStage<List<R>> readConcurrently(
      List<T> parts, Function<T, CompletionStage<R>> read) {
    return limiter.withKeys(
        Math.min(parts.size(), SMALL_ITEMS_PER_READ), lanes -> fanOut.map(parts, lanes, read));
  }

  /**
   * Reads a batch within the response size limit and the memory budget. Each table proceeds at its
   * own pace, so a table that hangs does not cost the others their results.
   */
  private final class BatchRead {
    private final CallContext context;
    private final SharedReservation memory;
    private volatile @Nullable RuntimeException failure;
    private int keysRead;
    private long itemBytes;

    BatchRead(CallContext context) {
      this.context = context;
      memory = new SharedReservation(context.memory(), offloader);
    }

    CompletionStage<List<ReadItem>> readTable(KeyLookup lookup) {
      List<ReadItem> items = new ArrayList<>();
      return memory
          .withPart(part ->
              Stages.recover(
                  Stages.loop(() -> readNext(lookup, items, part)), this::skipIfRetryable))
          .thenApply(done -> items);
    }

    /** Reads as many of the next keys as there is memory for, and yields whether to continue. */
    private CompletionStage<Boolean> readNext(
        KeyLookup lookup, List<ReadItem> items, MemoryBudget.Reservation part) {
      int wanted = Math.min(lookup.keys().size() - items.size(), keysPerRead());
      if (wanted == 0) {
        return Stages.completed(false);
      }
      return memory
          .growForItems(part, wanted, context.deadline())
          .thenCompose(count ->
              count == 0
                  ? Stages.completed(false)
                  : limiter.withKeys(
                      count, allowed -> read(lookup.slice(items.size(), allowed), items, part)))
          .whenComplete((again, thrown) -> part.resize(jsonBytes(items)));
    }

    private synchronized int keysPerRead() {
      if (itemBytes >= MAX_BATCH_BYTES) {
        return 0;
      }
      boolean small = keysRead > 0 && itemBytes / keysRead <= SMALL_ITEM_BYTES;
      return small ? SMALL_ITEMS_PER_READ : LARGE_ITEMS_PER_READ;
    }

    private CompletionStage<Boolean> read(
        KeyLookup slice, List<ReadItem> items, MemoryBudget.Reservation part) {
      // Release the memory of the keys that the limiter has not allowed.
      part.resize(jsonBytes(items) + slice.keys().size() * MemoryBudget.MAX_ITEM_BYTES);
      return get(slice, context.withMemory(part)).thenApply(read -> collect(read, items));
    }

    private static long jsonBytes(List<ReadItem> items) {
      return items.stream().mapToLong(ReadItem::jsonLength).sum();
    }

    private CompletionStage<Void> skipIfRetryable(RuntimeException e) {
      if (e instanceof TransientException
          || (e instanceof ServiceException error && error.isRetryable())) {
        failure = e;
        return CompletableFuture.completedFuture(null);
      }
      throw e;
    }

    synchronized List<List<ReadItem>> requireProgress(
        List<List<ReadItem>> results, MemoryBudget.Reservation whole) {
      if (keysRead == 0) {
        throw failure != null ? failure : whole.exhaustedError();
      }
      return results;
    }

    /** Adds items to {@code results} within the size limit, and returns whether all fit. */
    private synchronized boolean collect(List<ReadItem> items, List<ReadItem> results) {
      for (ReadItem item : items) {
        itemBytes += item.storedSize();
        if (itemBytes > MAX_BATCH_BYTES) {
          return false;
        }
        keysRead++;
        results.add(item);
      }
      return true;
    }
  }

  /**
   * Reads items from tables on one instance in a single atomic, strongly consistent read.
   *
   * @param lookups each with exactly one key
   * @param context its reservation grows to cover the results
   * @return one result per lookup, in order. Fails with {@link TransactionCanceledException} if a
   *     lookup does not match its table's schema, or is throttled
   */
  public CompletionStage<List<ReadItem>> getTransaction(
      List<KeyLookup> lookups, CallContext context) {
    MemoryBudget.Reservation memory = context.memory();
    List<TableRef> refs = lookups.stream().map(KeyLookup::table).toList();
    TableAccess.MultiTableCallback<Found> read =
        (tables, storage) -> {
          List<ReadKey> keys = encode(lookups, tables);
          tables.values().forEach(table -> admit(table, lookups));
          List<TableRevision> revisions = tables.values().stream().map(TableHandle::at).toList();
          return readAtomically(revisions, keys, storage, memory, context.deadline())
              .thenApply(entries -> {
                for (int i = 0; i < entries.size(); i++) {
                  meter.chargeItem(
                      requireNonNull(tables.get(refs.get(i).name())),
                      sizeOf(entries.get(i)),
                      true,
                      true);
                }
                return new Found(entries, i -> requireNonNull(tables.get(refs.get(i).name())));
              });
        };
    return access
        .withTables(refs, context, read)
        .thenCompose(found -> {
          List<Entry> entries = found.entries();
          addItemSizes(0, entries);
          long storedBytes = requireWithinBudget(ReadOffloader.storedBytes(entries), memory);
          memory.cover(storedBytes);
          memory.resize(storedBytes);
          return evaluate(found, lookups::get, context);
        });
  }

  /** Reads all keys in one call. Measures them first, unless there is room for the worst case. */
  private CompletionStage<List<Entry>> readAtomically(
      List<TableRevision> tables,
      List<ReadKey> keys,
      StorageEngine storage,
      MemoryBudget.Reservation memory,
      Deadline deadline) {
    return limiter.withKeys(
        keys.size(),
        allowed -> {
          CompletionStage<?> reserved =
              allowed == keys.size()
                      && memory.tryReserveWorstCase(keys.size() * MemoryBudget.MAX_ITEM_BYTES)
                  ? Stages.completed(memory)
                  : Stages.offload(
                      offloader.workers(),
                      () ->
                          memory.reserve(
                              measure(tables, keys, allowed, storage, memory, deadline), deadline));
          return reserved.thenCompose(held -> storage.read(tables, keys, true, deadline));
        });
  }

  /** Admits those lookups of a transaction that are on one table. */
  private void admit(TableHandle table, List<KeyLookup> lookups) {
    Predicate<KeyLookup> isOnTable =
        lookup -> lookup.table().name().equals(table.definition().name());
    try {
      meter.admitItems(
          table, lookups.stream().filter(isOnTable).map(lookup -> lookup.keys().get(0)).toList());
    } catch (ThrottledException e) {
      throw TransactionCanceledException.of(
          lookups.size(), i -> isOnTable.test(lookups.get(i)) ? Reason.of(e) : Reason.NONE);
    }
  }

  private static List<ReadKey> encode(List<KeyLookup> lookups, Map<String, TableHandle> tables) {
    List<ReadKey> keys = new ArrayList<>();
    for (KeyLookup lookup : lookups) {
      try {
        keys.addAll(lookup.encode(requireNonNull(tables.get(lookup.table().name()))));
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
   * cover the worst case. Blocks.
   */
  private static long measure(
      List<TableRevision> tables,
      List<ReadKey> keys,
      int allowedKeys,
      StorageEngine storage,
      MemoryBudget.Reservation memory,
      Deadline deadline) {
    int keysPerRead = Math.min(LARGE_ITEMS_PER_READ, allowedKeys);
    long storedBytes = 0;
    long itemBytes = 0;
    for (int from = 0; from < keys.size(); ) {
      int count = memory.growForItems(Math.min(keysPerRead, keys.size() - from), deadline);
      if (count == 0) {
        throw memory.exhaustedError();
      }
      List<Entry> entries =
          Stages.await(storage.readEach(tables, keys.subList(from, from + count), false, deadline));
      storedBytes += ReadOffloader.storedBytes(entries);
      itemBytes = addItemSizes(itemBytes, entries);
      memory.close();
      from += count;
    }
    return requireWithinBudget(storedBytes, memory);
  }

  /** Refuses a transaction that is too large for the heap only because its JSON is so long. */
  private static long requireWithinBudget(long storedBytes, MemoryBudget.Reservation memory) {
    if (storedBytes > 2 * MAX_TRANSACTION_BYTES && memory.exceedsBudget(storedBytes)) {
      throw ServiceException.validation(
          "The items need more than the memory available to responses. Read fewer items at once,"
              + " or give the server a larger heap.");
    }
    return storedBytes;
  }

  /** Adds item sizes to a running total and enforces the transaction size limit. */
  private static long addItemSizes(long total, List<Entry> entries) {
    long added = entries.stream().mapToLong(ItemReader::sizeOf).sum();
    if (total + added > MAX_TRANSACTION_BYTES) {
      throw ServiceException.validation("Payload in response is too large.");
    }
    return total + added;
  }
}
