package io.stillpoint.support.embedded;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.support.embedded.OrderedStore.Write;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only caller of a vendor's store. It makes no call after a close, which would crash the JVM in
 * native code, and none after a failed write, because the store might then show data that its
 * recovery will discard, or the reverse. Thread-safe.
 */
final class GuardedStore {
  private static final Logger LOG = LoggerFactory.getLogger(GuardedStore.class);

  private final OrderedStore store;
  private final Consumer<String> onFailure;

  /** Shared by the calls of the store, and exclusive to close it. */
  private final ReadWriteLock use = new ReentrantReadWriteLock();

  private final Set<View> views = ConcurrentHashMap.newKeySet();
  private final AtomicReference<@Nullable String> stopReason = new AtomicReference<>();
  private boolean closed;

  /**
   * Takes ownership of a store. {@code onFailure} is told of a failed write, and must not block.
   */
  GuardedStore(OrderedStore store, Consumer<String> onFailure) {
    this.store = store;
    this.onFailure = onFailure;
  }

  /** Rejects all later calls. Does not block. */
  void stop(String reason) {
    stopReason.compareAndSet(null, reason);
  }

  boolean isStopped() {
    return stopReason.get() != null;
  }

  private void requireRunning() {
    String reason = stopReason.get();
    if (reason != null) {
      throw new TransientException(reason);
    }
  }

  private <T> T using(Supplier<T> call) {
    if (!use.readLock().tryLock()) {
      throw new TransientException(Calls.STOPPED);
    }
    try {
      requireRunning();
      return call.get();
    } finally {
      use.readLock().unlock();
    }
  }

  /** Writes atomically. Any failure of the store stops it, before the caller releases its locks. */
  void write(List<Write> writes) {
    using(() -> {
      try {
        store.write(writes);
        return true;
      } catch (Exception | Error e) {
        String reason = "A write to the store failed (" + e + ").";
        stop(reason);
        onFailure.accept(reason);
        throw new OutcomeUnknownException(reason, e);
      }
    });
  }

  /** Takes a snapshot, which the caller must close. */
  View view() {
    return using(() -> {
      View view = new View(reading(store::snapshot));
      views.add(view);
      return view;
    });
  }

  /** Runs a function on a snapshot of its own. */
  <T> T read(Function<View, T> read) {
    try (View view = view()) {
      return read.apply(view);
    }
  }

  private static <T> T reading(Callable<T> read) {
    try {
      return read.call();
    } catch (StorageException e) {
      throw e;
    } catch (Exception e) {
      throw new InternalException("Cannot read the store (" + e + ").", e);
    }
  }

  /** Waits for the running calls, however long they take, and closes the views and the store. */
  void close() {
    stop(Calls.STOPPED);
    use.writeLock().lock();
    try {
      if (!closed) {
        closed = true;
        views.forEach(View::close);
        store.close();
      }
    } catch (Exception e) {
      LOG.warn("Cannot close the store", e);
    } finally {
      use.writeLock().unlock();
    }
  }

  /** A snapshot of the store. Its monitor keeps it, and thus the store, open during a read. */
  final class View implements AutoCloseable {
    private OrderedStore.@Nullable Snapshot snapshot;

    private View(OrderedStore.Snapshot snapshot) {
      this.snapshot = snapshot;
    }

    private synchronized OrderedStore.Snapshot requireOpen() {
      requireRunning();
      if (snapshot == null) {
        throw new SnapshotExpiredException("the snapshot was closed");
      }
      return snapshot;
    }

    synchronized Optional<Bytes> get(Bytes key) {
      return reading(() -> Optional.ofNullable(requireOpen().get(key)));
    }

    /** Reads as {@link OrderedStore.Snapshot#range} does, but accepts an empty range. */
    synchronized void range(
        Bytes from, Bytes to, boolean backwards, BiPredicate<Bytes, Bytes> visitor) {
      if (from.compareTo(to) < 0) {
        reading(() -> {
          requireOpen()
              .range(
                  from,
                  to,
                  backwards,
                  (key, value) -> {
                    requireRunning();
                    return visitor.test(key, value);
                  });
          return true;
        });
      }
    }

    @Override
    public synchronized void close() {
      OrderedStore.Snapshot open = snapshot;
      snapshot = null;
      try {
        if (open != null) {
          open.close();
        }
      } catch (RuntimeException e) {
        LOG.warn("Cannot close a snapshot of the store", e);
      } finally {
        views.remove(this);
      }
    }
  }
}
