package io.stillpoint.engine.swap;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.table.PlacedTable;
import io.stillpoint.engine.write.Commits;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.TableDefinition;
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
 * Fills a copy from one snapshot of the table, piece by piece. Two threads do it: while one waits
 * for a commit, or makes a page ready, the databases have the other one's to work at. Called by one
 * thread at a time.
 */
final class Loading implements AutoCloseable {
  private static final int PAGE_ENTRIES = 10_000;
  private static final long PAGE_BYTES = 2L << 20;

  /** What knowing how much is left is worth. */
  private static final Duration COUNTING = Duration.ofSeconds(10);

  private final Swapping swapping;
  private final TableSnapshot snapshot;
  private final ExecutorService threads =
      Executors.newCachedThreadPool(
          task -> {
            Thread thread = new Thread(task, "stillpoint-swap-loader");
            thread.setDaemon(true);
            return thread;
          });

  private final Future<Long> total;

  /** The spaces that are left; the items are the last, since their end is the snapshot's. */
  private final Deque<Integer> left;

  private EntryCursor cursor;
  private int space;
  private final AtomicLong entries = new AtomicLong();
  private final AtomicLong bytes = new AtomicLong();

  /**
   * Some entries of a space.
   *
   * @param bytes of their values
   */
  private record SpacePage(int space, List<Entry> entries, long bytes) {}

  private Loading(Swapping swapping, TableSnapshot snapshot, PlacedTable from) {
    this.swapping = swapping;
    this.snapshot = snapshot;
    this.left = new ArrayDeque<>(spaces(from.definition()));
    this.total = threads.submit(() -> measure(from));
  }

  /** Opens a snapshot of the side that serves. */
  static Loading begin(Swapping swapping, PlacedTable from) {
    return new Loading(swapping, swapping.open(from), from);
  }

  /** The spaces that a swap moves, the items at the end. */
  static List<Integer> spaces(TableDefinition table) {
    List<Integer> spaces = new ArrayList<>();
    spaces.add(Spaces.TOKENS);
    table.indexes().stream().map(IndexDefinition::space).forEach(spaces::add);
    spaces.add(Spaces.ITEMS);
    return spaces;
  }

  /** A cursor over a space; the items' in whatever order is fastest. */
  static EntryCursor open(TableSnapshot snapshot, int space) {
    return space == Spaces.ITEMS ? snapshot.itemsInAnyOrder() : snapshot.entries(space);
  }

  private long measure(PlacedTable from) {
    Deadline deadline = Deadline.after(COUNTING);
    try (Lease<StorageEngine> lease = swapping.backends().lease(from.instance())) {
      long sum = 0;
      for (int each : spaces(from.definition())) {
        sum += lease.service().measure(from.stored().at(), each, deadline).entries();
      }
      return sum;
    } catch (StorageException | ServiceException e) {
      // It goes on without. What is wrong with the instance, the loading meets as well.
      return 0;
    }
  }

  /** About how many entries there are to load; 0 while nobody knows. */
  long total() {
    return total.isDone() ? result(total) : 0;
  }

  /** Entries that were loaded. */
  long entries() {
    return entries.get();
  }

  /** Bytes of their values. */
  long bytes() {
    return bytes.get();
  }

  /**
   * Loads for a while.
   *
   * @param until when to stop, after the pages that are being loaded then
   * @return whether all of the snapshot is in the copy
   */
  boolean load(PlacedTable copy, Deadline until) {
    try (Lease<StorageEngine> lease = swapping.backends().lease(copy.instance())) {
      Future<Boolean> other = threads.submit(() -> pages(copy, lease.service(), until));
      boolean isAll = false;
      try {
        isAll = pages(copy, lease.service(), until);
      } finally {
        // In any case: nothing may be written for a step that has ended.
        isAll &= result(other);
      }
      return isAll;
    }
  }

  /** Loads one page after the other; whether none was left. */
  private boolean pages(PlacedTable copy, StorageEngine target, Deadline until) {
    while (!until.hasPassed()) {
      SpacePage page = page();
      if (page.entries().isEmpty()) {
        return true;
      }
      target.load(copy.stored().at(), page.space(), page.entries(), Swapping.soon());
      entries.addAndGet(page.entries().size());
      bytes.addAndGet(page.bytes());
      swapping.reached().accept(copy.definition().name(), SwapStep.LOADING);
    }
    return false;
  }

  /** Waits for a thread's end; that is bounded by those of the calls that it makes. */
  private static <T> T result(Future<T> task) {
    try {
      return task.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("the server stops", e);
    } catch (ExecutionException e) {
      throw Commits.failure(e.getCause());
    }
  }

  /** The next page of the first space that has one; empty at the end. */
  private synchronized SpacePage page() {
    while (true) {
      if (cursor == null) {
        if (left.isEmpty()) {
          return new SpacePage(space, List.of(), 0);
        }
        space = left.remove();
        cursor = open(snapshot, space);
      }
      SpacePage page = page(space, cursor);
      if (!page.entries().isEmpty()) {
        return page;
      }
      cursor.close();
      cursor = null;
    }
  }

  private static SpacePage page(int space, EntryCursor cursor) {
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
