package io.stillpoint.engine.transfer;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.write.Commits;
import io.stillpoint.engine.write.WriteContributors;
import io.stillpoint.support.concurrent.Threads;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;

/**
 * Copies a table in the source's scan order, one slice per call.
 *
 * <p>The pages come from different instants, so the caller must replicate the keys that change
 * meanwhile. The calling thread and one helper copy pages concurrently, so that reading overlaps
 * with writing. Not thread-safe.
 */
public final class BulkCopy {
  /** No further page starts after this many items, which limits the work that a crash repeats. */
  private static final int SLICE_ITEMS = 30_000;

  private static final int MIN_PAGE_ENTRIES = 250;
  private static final int MAX_PAGE_ENTRIES = 10_000;

  private final boolean overwrites;
  private final BatchSizer pages = new BatchSizer(MIN_PAGE_ENTRIES, MAX_PAGE_ENTRIES);
  private Slice slice;

  /**
   * The result of one call.
   *
   * @param next the position at which to resume; everything before it has been written
   * @param bytes the DynamoDB size of the items
   */
  public record Slice(Cursor next, boolean complete, long items, long bytes) {}

  private record SpacePage(int space, List<Entry> entries) {}

  /**
   * Creates a copy.
   *
   * @param overwrites whether an earlier attempt may have written beyond its last checkpoint
   */
  public BulkCopy(boolean overwrites) {
    this.overwrites = overwrites;
  }

  /**
   * Copies pages until the table is exhausted or the slice ends.
   *
   * @param until the end of the slice; pages in flight are still completed
   * @param onPage called after each page is written, possibly from two threads at once
   */
  public Slice copy(
      TableData source, TableData target, Cursor from, Deadline until, Runnable onPage) {
    slice = new Slice(from, false, 0, 0);
    Runnable copyPages =
        () -> {
          for (SpacePage page = next(source, until); page != null; page = next(source, until)) {
            write(target, page);
            onPage.run();
          }
        };
    CompletableFuture<Void> helper =
        CompletableFuture.runAsync(copyPages, task -> Threads.start("stillpoint-bulk-copy", task));
    try {
      copyPages.run();
    } finally {
      await(helper);
    }
    return slice;
  }

  /** Reads the next page, or returns null at the end of the slice. */
  private synchronized SpacePage next(TableData source, Deadline until) {
    if (slice.complete() || slice.items() >= SLICE_ITEMS || until.hasPassed()) {
      return null;
    }
    List<Integer> spaces = WriteContributors.copiedSpaces(source.copy().definition());
    int space = spaces.get(slice.next().scan());
    Page page = source.page(space, slice.next().from(), pages.size());
    SpaceSize size = SpaceSize.of(space == Spaces.ITEMS ? page.entries() : List.of());
    Cursor next = slice.next().after(page);
    slice =
        new Slice(
            next,
            next.scan() == spaces.size(),
            slice.items() + size.entries(),
            slice.bytes() + size.bytes());
    return new SpacePage(space, page.entries());
  }

  private void write(TableData target, SpacePage page) {
    EntryLoader loader = new EntryLoader(target, page.space(), overwrites);
    pages.run(
        page.entries().size(),
        () -> {
          page.entries().forEach(entry -> loader.set(entry.key(), entry));
          loader.flush();
        });
  }

  /** Waits for the helper. The deadlines of its backend calls bound the wait. */
  private static void await(Future<?> helper) {
    try {
      helper.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping", e);
    } catch (ExecutionException e) {
      throw Commits.failure(e.getCause());
    }
  }
}
