package io.stillpoint.support.embedded;

import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.concurrent.Stages;
import io.stillpoint.support.config.InstanceSettings;
import io.stillpoint.support.embedded.GuardedStore.View;
import io.stillpoint.support.embedded.OrderedStore.Write;
import io.stillpoint.support.schema.FormatRange;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Implements the storage contract on one open {@link OrderedStore}. Backends get it through {@link
 * EmbeddedBackend}, which also locks the folder and reopens the store after a failure. Thread-safe.
 */
public final class EmbeddedStorage implements StorageEngine, AutoCloseable {
  private static final int MAX_BATCH_ENTRIES = 6_000;
  private static final long MAX_BATCH_BYTES = 64L << 20;
  private static final Write FORMAT = new Write(Layout.FORMAT, Layout.number(Layout.FORMAT_NUMBER));

  private final GuardedStore store;
  private final InstanceSettings settings;
  private final Permits permits;
  private final Calls calls;
  private final Drops drops;
  private final Catalog catalog;
  private final Entries entries;
  private final Snapshots snapshots;

  private EmbeddedStorage(GuardedStore store, InstanceSettings settings) {
    this.store = store;
    this.settings = settings;
    String threadName = "stillpoint-store-" + settings.instance();
    KeyLocks locks = new KeyLocks();
    permits = new Permits(settings.instance(), settings.permits(), "permit");
    // A thread for each call that the engine admits, so that no writer waits for another's sync.
    calls = new Calls(threadName, settings.concurrency() + settings.slots());
    drops = new Drops(threadName, store);
    catalog = new Catalog(store, locks, drops);
    entries = new Entries(store, locks);
    snapshots = new Snapshots(store, permits);
  }

  /**
   * Serves a store that is not durable, with four permits and slots, for a test that registers the
   * services itself. Takes ownership of the store.
   *
   * @throws InternalException if the store holds other data, or cannot be read
   */
  public static EmbeddedStorage nonDurable(OrderedStore store) {
    return open(
        store,
        new EmbeddedSettings("memory", null, Duration.ZERO, 8, 4, 4),
        () -> {},
        reason -> {});
  }

  /**
   * Checks the format and resumes the drops. Closes the store if that fails.
   *
   * @param beforeCreation throws to leave an empty store as it is
   * @param onFailure is told when a failed write has stopped the store, and must not block
   */
  static EmbeddedStorage open(
      OrderedStore opened,
      InstanceSettings settings,
      Runnable beforeCreation,
      Consumer<String> onFailure) {
    GuardedStore store = new GuardedStore(opened, onFailure);
    try {
      if (store.read(view -> isNew(view, settings.location()))) {
        beforeCreation.run();
      }
      // In an existing store, this syncs a log that a killed process has left in the OS's cache.
      store.write(List.of(FORMAT));
    } catch (RuntimeException | Error e) {
      store.close();
      throw e;
    }
    EmbeddedStorage storage = new EmbeddedStorage(store, settings);
    storage.drops.wake();
    return storage;
  }

  /** Returns whether the store is empty, and throws unless it is empty or has our format. */
  private static boolean isNew(View view, String location) {
    Optional<Bytes> format = view.get(Layout.FORMAT).filter(value -> value.length() == Long.BYTES);
    if (format.isPresent()) {
      Optional<String> refusal =
          FormatRange.only(Layout.FORMAT_NUMBER)
              .refusal("The store in " + location, Layout.number(format.get()));
      if (refusal.isPresent()) {
        throw new InternalException(refusal.get());
      }
      return false;
    }
    byte[] end = new byte[64];
    Arrays.fill(end, (byte) 0xFF);
    view.range(
        Bytes.EMPTY.next(),
        Bytes.wrap(end),
        false,
        (key, value) -> {
          throw new InternalException(
              "The store in "
                  + location
                  + " holds data that is not Stillpoint's. It has not been changed. Use another path.");
        });
    return true;
  }

  /** Returns the snapshot service. */
  public SnapshotEngine snapshots() {
    return snapshots;
  }

  @Override
  public String join(String deployment, Deadline deadline) {
    return calls.run(deadline, call -> catalog.join(call, deployment));
  }

  @Override
  public StoredTable create(NewTable table, Deadline deadline) {
    return calls.run(deadline, call -> catalog.create(call, table));
  }

  @Override
  public Optional<StoredTable> describe(TableId table, Deadline deadline) {
    return calls.run(
        deadline, call -> store.read(view -> Table.find(view, table)).map(Table::stored));
  }

  @Override
  public List<StoredTable> tables(Deadline deadline) {
    return calls.run(deadline, call -> catalog.list());
  }

  @Override
  public StoredTable alter(
      TableId table,
      long expectedRevision,
      Bytes document,
      Set<Integer> spaces,
      Deadline deadline) {
    TableRevision expected = new TableRevision(table, expectedRevision);
    return calls.run(deadline, call -> catalog.alter(call, expected, document, spaces));
  }

  @Override
  public Optional<StoredTable> delete(TableRevision table, Deadline deadline) {
    return calls.run(deadline, call -> catalog.delete(call, table));
  }

  @Override
  public CompletionStage<List<@Nullable Entry>> read(
      List<TableRevision> tables, List<ReadKey> keys, boolean consistent, Deadline deadline) {
    return calls.read(deadline, call -> entries.read(tables, keys));
  }

  @Override
  public CompletionStage<Page> range(RangeRequest request, Deadline deadline) {
    return calls.read(deadline, call -> entries.range(call, request));
  }

  @Override
  public CompletionStage<CommitOutcome> commit(Batch batch, Deadline deadline) {
    return Stages.recover(
        calls.start(
            deadline,
            call -> {
              batch.requireWithin(MAX_BATCH_ENTRIES, MAX_BATCH_BYTES);
              return entries.commit(call, batch);
            }),
        failure ->
            CommitOutcome.of(() -> {
              throw failure;
            }));
  }

  @Override
  public void load(TableRevision table, int space, List<Entry> loaded, Deadline deadline) {
    calls.run(deadline, call -> entries.load(call, table, space, loaded));
  }

  /** Every write to a durable store is synced, so a store that has not failed has nothing to do. */
  @Override
  public boolean flush(Deadline deadline) {
    return calls.run(deadline, call -> store.read(view -> settings.durable()));
  }

  @Override
  public SpaceSize measure(TableRevision table, int space, Deadline deadline) {
    return calls.run(deadline, call -> entries.measure(call, table, space));
  }

  @Override
  public Limits limits() {
    return limits(settings, permits.free());
  }

  static Limits limits(InstanceSettings settings, int freePermits) {
    return new Limits(
        MAX_BATCH_ENTRIES,
        MAX_BATCH_BYTES,
        settings.permits(),
        freePermits,
        settings.slots(),
        settings.slots());
  }

  @Override
  public void abort() {
    store.stop(Calls.STOPPED);
    calls.abort();
    drops.stop();
    snapshots.abort();
  }

  /** Aborts, waits without a limit until no thread is inside the store, and closes the store. */
  @Override
  public void close() {
    abort();
    store.close();
  }
}
