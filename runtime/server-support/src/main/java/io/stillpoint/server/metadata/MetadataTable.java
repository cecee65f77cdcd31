package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds or creates the hidden table, and runs transactions on it until they meet no conflict.
 * Methods block. Thread-safe.
 *
 * <p>A store that was never created reads as empty. A second, empty table records that it was
 * created, so that no server takes a lost store for a new one.
 */
final class MetadataTable {
  private static final String ACCOUNT = "stillpoint";
  private static final String NAME = "metadata";
  private static final String CREATED_NAME = "metadata-created";
  static final TableId ID = idOf(NAME);

  /** The empty table whose existence shows that the store was created. */
  static final TableId CREATED_ID = idOf(CREATED_NAME);

  private static final Key MOVE_MARKER =
      GenericRows.key(GenericStore.MOVE_COLLECTION, GenericStore.MOVE_KEY);
  private static final Retry CONFLICTS =
      Retry.on(Conflict.class)
          .withBackoff(new Backoff(Duration.ofMillis(1), Duration.ofMillis(128)));

  private final StorageEngine storage;

  /** A view whose store had no move marker after it got that revision, or null. */
  private volatile @Nullable View cached;

  /** Whether this object has seen the store, which catches the loss of the whole database. */
  private volatile boolean seen;

  MetadataTable(StorageEngine storage) {
    this.storage = storage;
  }

  private static TableId idOf(String name) {
    return new TableId(UUID.nameUUIDFromBytes(Bytes.utf8(name).array()));
  }

  /** Runs a transaction, which may write only if the store has been created. */
  <T> T transact(Deadline deadline, Function<Transaction, T> work) {
    return retry(deadline, () -> attempt(deadline, work));
  }

  private <T> T attempt(Deadline deadline, Function<Transaction, T> work) {
    View view = Optional.ofNullable(cached).or(() -> find(deadline)).orElse(null);
    if (view == null) {
      return work.apply(new Transaction(Transaction.Source.EMPTY, Header.unused(0), deadline));
    }
    Transaction.Source source = isMoving(view, deadline) ? new MovingSource(view) : view;
    Transaction transaction = new Transaction(source, view.header(), deadline);
    T result = work.apply(transaction);
    transaction.commit(view);
    return result;
  }

  /** Repeats an attempt after each {@link Conflict}, with a fresh view. */
  <T> T retry(Deadline deadline, Supplier<T> attempt) {
    try {
      return CONFLICTS.beforeRetry(() -> find(deadline)).call(deadline, attempt::get);
    } catch (Conflict e) {
      throw busy();
    }
  }

  /** Reads the current view from the catalog. Returns empty if the store was never created. */
  Optional<View> find(Deadline deadline) {
    Optional<View> view = describe(deadline).filter(found -> found.header().isInUse());
    if (view.isEmpty() && (seen || storage.describe(CREATED_ID, deadline).isPresent())) {
      // Another server may have created both since the first look.
      view = describe(deadline).filter(found -> found.header().isInUse());
      if (view.isEmpty()) {
        cached = null;
        throw StoreLostException.error("is missing");
      }
    }
    if (view.isPresent()) {
      seen = true;
    }
    if (!view.equals(Optional.ofNullable(cached))) {
      cached = null;
    }
    return view;
  }

  private Optional<View> describe(Deadline deadline) {
    return storage
        .describe(ID, deadline)
        .filter(table -> table.state() == TableState.LIVE)
        .map(table -> View.of(storage, table));
  }

  /** Creates the store, or completes its creation. Any number of servers may do so at once. */
  void createIfNew(Deadline deadline) {
    retry(deadline, () -> find(deadline).orElseGet(() -> create(deadline)));
    if (storage.describe(CREATED_ID, deadline).isEmpty()) {
      createTable(CREATED_ID, CREATED_NAME, deadline);
    }
  }

  private View create(Deadline deadline) {
    View view = View.of(storage, createTable(ID, NAME, deadline));
    if (!view.header().isInUse()) {
      view.load(view.header(), Map.of(), deadline);
      view = view.alter(view.header().inEpoch(1), deadline);
    }
    seen = true;
    return view;
  }

  /** A backend that has rolled back a creation accepts the ID again only at a higher revision. */
  private StoredTable createTable(TableId id, String name, Deadline deadline) {
    long revision = Instant.now().toEpochMilli();
    Bytes document = Header.unused(0).encode();
    return storage.create(new NewTable(id, ACCOUNT, name, Set.of(), document, revision), deadline);
  }

  /** Returns whether a move keeps this server from using the store. If not, caches the view. */
  boolean isMoving(View view, Deadline deadline) {
    if (view.equals(cached) || view.read(List.of(MOVE_MARKER), deadline).isEmpty()) {
      cached = view;
      return false;
    }
    return true;
  }

  /**
   * Offers only the roster and the collection of the move marker. An export fences all views, so a
   * server that the mover took for absent gets this source next, and cannot use the old contents.
   */
  private record MovingSource(View view) implements Transaction.Source {
    @Override
    public Map<Key, Stored> read(List<Key> keys, Deadline deadline) {
      keys.forEach(MovingSource::requireOffered);
      return view.read(keys, deadline);
    }

    @Override
    public List<Stored> scan(Key first, int limit, Deadline deadline) {
      requireOffered(first);
      return view.scan(first, limit, deadline);
    }

    private static void requireOffered(Key key) {
      boolean nearMarker =
          key.kind() == MOVE_MARKER.kind() && key.name().equals(MOVE_MARKER.name());
      if (!nearMarker && !key.equals(Key.ROSTER) && !key.equals(Key.ANCHOR)) {
        throw new TransientException("The metadata store is being moved, or has been moved.");
      }
    }
  }

  /** Runs work under a lock, for which it waits no longer than the deadline. */
  static <T> T locked(Lock lock, Deadline deadline, Supplier<T> work) {
    try {
      if (!lock.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
        throw busy();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw busy();
    }
    try {
      return work.get();
    } finally {
      lock.unlock();
    }
  }

  private static TransientException busy() {
    return new TransientException("The metadata store is busy.");
  }
}
