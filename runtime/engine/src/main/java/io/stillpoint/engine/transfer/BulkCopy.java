package io.stillpoint.engine.transfer;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.write.Commits;
import io.stillpoint.support.concurrent.Threads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Copies the spaces of a table snapshot into another table, in time slices.
 *
 * <p>The calling thread and one helper thread copy pages concurrently, so that reading overlaps
 * with writing. Not thread-safe.
 */
public final class BulkCopy implements AutoCloseable {
  private static final int PAGE_ENTRIES = 10_000;
  private static final long PAGE_BYTES = 2L << 20;
  private static final Duration PAGE_TIMEOUT = Duration.ofSeconds(5);

  /** Time limit for counting the source's entries, which serves only to report progress. */
  private static final Duration COUNT_TIMEOUT = Duration.ofSeconds(10);

  private final BackendDirectory backends;
  private final Runnable onPage;
  private final TableSnapshot snapshot;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(Threads.factory("stillpoint-bulk-copy"));

  private final Future<Long> total;

  private final Deque<Integer> remainingSpaces;

  private EntryCursor cursor;
  private int space;
  private final AtomicLong entries = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /**
   * A page of entries from one space.
   *
   * @param bytes the total size of the values
   */
  private record SpacePage(int space, List<Entry> entries, long bytes) {}

  /**
   * Prepares a copy and starts counting the source's entries in the background.
   *
   * @param snapshot a snapshot of the source; {@link #close} closes it
   * @param spaces the spaces to copy, with the items last: reading the last item ends the snapshot
   * @param onPage called after each page is written, possibly from two threads at once
   */
  public BulkCopy(
      BackendDirectory backends,
      TableSnapshot snapshot,
      LocatedTable source,
      List<Integer> spaces,
      Runnable onPage) {
    this.backends = backends;
    this.snapshot = snapshot;
    this.onPage = onPage;
    this.remainingSpaces = new ArrayDeque<>(spaces);
    this.total = threads.submit(() -> countEntries(source, spaces));
  }

  /** Opens a cursor over a space. Items are read in whichever order is fastest. */
  static EntryCursor open(TableSnapshot snapshot, int space) {
    return space == Spaces.ITEMS ? snapshot.itemsInAnyOrder() : snapshot.entries(space);
  }

  private long countEntries(LocatedTable source, List<Integer> spaces) {
    Deadline deadline = Deadline.after(COUNT_TIMEOUT);
    try (Lease<StorageEngine> lease = backends.lease(source.instance())) {
      long sum = 0;
      for (int each : spaces) {
        sum += lease.service().measure(source.stored().at(), each, deadline).entries();
      }
      return sum;
    } catch (StorageException | ServiceException e) {
      // The count is optional. If the instance is failing, the copy itself will report it.
      return 0;
    }
  }

  /** Returns the approximate number of entries to copy, or 0 if unknown. */
  public long total() {
    return total.isDone() ? await(total) : 0;
  }

  /** Returns the number of entries copied so far. */
  public long entries() {
    return entries.get();
  }

  /** Returns the total size of the values copied so far. */
  public long bytes() {
    return bytes.get();
  }

  /**
   * Copies pages until the snapshot is exhausted or the time slice ends.
   *
   * @param until the end of the time slice; pages in flight are still completed
   * @return true if the copy is complete
   */
  public boolean copyTo(LocatedTable target, Deadline until) {
    try (Lease<StorageEngine> lease = backends.lease(target.instance())) {
      Future<Boolean> other = threads.submit(() -> copyPages(target, lease.service(), until));
      boolean complete = false;
      try {
        complete = copyPages(target, lease.service(), until);
      } finally {
        // Wait even after a failure: the helper must not write after this method returns.
        complete &= await(other);
      }
      return complete;
    }
  }

  /** Copies pages on the current thread. Returns true if none remain. */
  private boolean copyPages(LocatedTable target, StorageEngine storage, Deadline until) {
    while (!until.hasPassed()) {
      SpacePage page = nextPage();
      if (page.entries().isEmpty()) {
        return true;
      }
      storage.load(
          target.stored().at(), page.space(), page.entries(), Deadline.after(PAGE_TIMEOUT));
      entries.addAndGet(page.entries().size());
      bytes.addAndGet(page.bytes());
      onPage.run();
    }
    return false;
  }

  /** Waits for a task. The deadlines of the task's backend calls bound the wait. */
  private static <T> T await(Future<T> task) {
    try {
      return task.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping", e);
    } catch (ExecutionException e) {
      throw Commits.failure(e.getCause());
    }
  }

  /** Returns the next page, advancing through the spaces. An empty page marks the end. */
  private synchronized SpacePage nextPage() {
    while (true) {
      if (cursor == null) {
        if (remainingSpaces.isEmpty()) {
          return new SpacePage(space, List.of(), 0);
        }
        space = remainingSpaces.remove();
        cursor = open(snapshot, space);
      }
      SpacePage page = nextPage(space, cursor);
      if (!page.entries().isEmpty()) {
        return page;
      }
      cursor.close();
      cursor = null;
    }
  }

  private static SpacePage nextPage(int space, EntryCursor cursor) {
    List<Entry> page = new ArrayList<>();
    long size = 0;
    while (page.size() < PAGE_ENTRIES && size < PAGE_BYTES) {
      Entry entry = cursor.next();
      if (entry == null) {
        break;
      }
      page.add(entry);
      size += entry.value().length();
    }
    return new SpacePage(space, page, size);
  }

  @Override
  public void close() {
    snapshot.close();
    threads.shutdownNow();
  }
}
