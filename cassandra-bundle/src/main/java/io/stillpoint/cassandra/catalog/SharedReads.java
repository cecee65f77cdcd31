package io.stillpoint.cassandra.catalog;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Lets concurrent callers share reads of a key, while each gets a read that started after it asked.
 *
 * <p>A caller cannot join a running read, which may have missed a change that the caller must see.
 * Instead, all callers that arrive during one read share the next, which starts when that one ends.
 * Thread-safe.
 */
final class SharedReads<K, V> {
  private final Function<K, CompletableFuture<V>> reader;

  // Both are guarded by this object's monitor.
  private final Set<K> running = new HashSet<>();
  private final Map<K, CompletableFuture<V>> nextResults = new HashMap<>();

  /** Creates an instance whose {@code reader} starts a read without blocking or throwing. */
  SharedReads(Function<K, CompletableFuture<V>> reader) {
    this.reader = reader;
  }

  /** Returns a result that other callers may share, so the caller must not complete it. */
  CompletableFuture<V> read(K key) {
    synchronized (this) {
      if (!running.add(key)) {
        return nextResults.computeIfAbsent(key, absent -> new CompletableFuture<>());
      }
    }
    CompletableFuture<V> result = new CompletableFuture<>();
    start(key, result);
    return result;
  }

  private void start(K key, CompletableFuture<V> result) {
    var _ =
        reader
            .apply(key)
            .whenComplete((value, failure) -> {
              if (failure == null) {
                result.complete(value);
              } else {
                result.completeExceptionally(failure);
              }
              startNext(key);
            });
  }

  private void startNext(K key) {
    CompletableFuture<V> next;
    synchronized (this) {
      next = nextResults.remove(key);
      if (next == null) {
        running.remove(key);
        return;
      }
    }
    start(key, next);
  }
}
