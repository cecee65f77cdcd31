package io.stillpoint.engine.backend.guard;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.support.concurrent.ExpiryTimer;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Limits the bytes of large items that all backends of a server are reading at once (NET-3). The
 * memory budgets cover an item only once it has arrived, which is too late if a backend answers 64
 * reads in one reply. Thread-safe and never blocks.
 *
 * <p>A table's reads start in arrival order. Reads can hang, so a table without a running read may
 * use a reserve as large as the capacity, and an instance without a running read never waits.
 */
public final class ReadQueue {
  /** A small share, because a driver holds several copies of each value. */
  private static final int HEAP_DIVISOR = 16;

  /** The table to which a read is charged. */
  record Source(String instance, TableId table) {}

  private static final class Read {
    final Source source;
    final LongSupplier estimate;
    final Deadline waitLimit;
    final CompletableFuture<Void> admitted = new CompletableFuture<>();
    long bytes;

    Read(Source source, LongSupplier estimate, Deadline deadline) {
      this.source = source;
      this.estimate = estimate;
      // The backend keeps half of the time, because a commit that times out has no known outcome.
      waitLimit = new Deadline(deadline.nanoTime() - deadline.remainingNanos() / 2);
    }
  }

  private final long capacity;
  private final Executor starter;
  private final ExpiryTimer timer = new ExpiryTimer(this::rejectExpired);
  private final Set<Read> waiting = new LinkedHashSet<>();
  private final Map<Source, Integer> runningByTable = new HashMap<>();
  private final Map<String, Integer> runningByInstance = new HashMap<>();
  private long runningBytes;

  /**
   * Creates a queue.
   *
   * @param starter starts the reads that had to wait
   */
  public ReadQueue(long heapBytes, Executor starter) {
    capacity = heapBytes / HEAP_DIVISOR;
    this.starter = starter;
  }

  /**
   * Starts a call once there is room for the items that it returns.
   *
   * @param estimate the bytes of those items, which can change during the wait; 0 skips the queue
   * @return the call's result, or a {@code TransientException} if the call was never started
   */
  <T> CompletionStage<T> submit(
      Source source, LongSupplier estimate, Deadline deadline, Supplier<CompletionStage<T>> call) {
    if (estimate.getAsLong() == 0) {
      return call.get();
    }
    Read read = new Read(source, estimate, deadline);
    CompletableFuture<T> result = new CompletableFuture<>();
    CompletionStage<T> running =
        admitOrEnqueue(read)
            ? Stages.call(call)
            : read.admitted.thenComposeAsync(admitted -> call.get(), starter);
    running.whenComplete(
        (value, failure) -> {
          // The caller first charges the items to a budget, or drops them.
          if (failure == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(failure);
          }
          if (!read.admitted.isCompletedExceptionally()) {
            release(read).forEach(next -> next.admitted.complete(null));
          }
        });
    return result;
  }

  private synchronized boolean admitOrEnqueue(Read read) {
    if (waiting.stream().noneMatch(other -> other.source.equals(read.source)) && tryAdmit(read)) {
      return true;
    }
    waiting.add(read);
    timer.arm();
    return false;
  }

  private boolean tryAdmit(Read read) {
    // No single read, such as a job's, may shut out the other readers of its table.
    read.bytes = Math.min(read.estimate.getAsLong(), capacity / 2);
    long limit = runningByTable.containsKey(read.source) ? capacity : 2 * capacity;
    boolean admitted =
        read.bytes == 0
            || runningBytes + read.bytes <= limit
            || !runningByInstance.containsKey(read.source.instance());
    if (admitted) {
      addRunning(read, 1);
    }
    return admitted;
  }

  private void addRunning(Read read, int count) {
    runningBytes += count * read.bytes;
    add(runningByTable, read.source, count);
    add(runningByInstance, read.source.instance(), count);
  }

  private static <K> void add(Map<K, Integer> counts, K key, int count) {
    counts.merge(key, count, Integer::sum);
    counts.remove(key, 0);
  }

  /** Returns the reads that take the place of a finished read. */
  private synchronized List<Read> release(Read finished) {
    addRunning(finished, -1);
    List<Read> admitted = new ArrayList<>();
    Set<Source> full = new HashSet<>();
    for (Read read : waiting) {
      if (!full.contains(read.source) && tryAdmit(read)) {
        admitted.add(read);
      } else {
        full.add(read.source);
      }
    }
    admitted.forEach(waiting::remove);
    return admitted;
  }

  /** Returns whether any reads still wait. */
  private boolean rejectExpired() {
    List<Read> expired;
    boolean othersWait;
    synchronized (this) {
      expired = waiting.stream().filter(read -> read.waitLimit.hasPassed()).toList();
      expired.forEach(waiting::remove);
      othersWait = !waiting.isEmpty();
    }
    for (Read read : expired) {
      read.admitted.completeExceptionally(
          ClientMessages.retryable(
              "Reads that are waiting for a database hold all of the memory for large items. Send"
                  + " the request again, or give the server a larger heap."));
    }
    return othersWait;
  }
}
