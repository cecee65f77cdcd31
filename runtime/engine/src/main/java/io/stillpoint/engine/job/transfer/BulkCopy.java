package io.stillpoint.engine.job.transfer;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.SpaceSize;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.item.write.WriteContributors;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.concurrent.BatchSizer;
import io.stillpoint.support.concurrent.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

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

  private final boolean overwrites;

  /** The pages of the current slice, in scan order. */
  private final List<SpacePage> pages = new ArrayList<>();

  private @Nullable Slice read;

  private volatile boolean failed;

  /**
   * The result of one call.
   *
   * @param next the position at which to resume; everything before it has been written
   * @param bytes the DynamoDB size of the items
   */
  public record Slice(Cursor next, boolean complete, long items, long bytes) {}

  private static final class SpacePage {
    final int space;
    final Slice end;
    List<Entry> entries;
    volatile boolean isWritten;

    SpacePage(int space, List<Entry> entries, Slice end) {
      this.space = space;
      this.entries = entries;
      this.end = end;
    }
  }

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
   * @param onEnd receives what was written, if anything, even if the call then fails
   */
  public void copy(
      TableData source,
      TableData target,
      Cursor from,
      Deadline until,
      Runnable onPage,
      Consumer<Slice> onEnd) {
    read = new Slice(from, false, 0, 0);
    pages.clear();
    failed = false;
    BatchSizer loads = target.batchSizer("load", TableData.MAX_PAGE_ENTRIES);
    Runnable copyPages =
        () -> {
          try {
            for (SpacePage page = next(source, loads, until);
                page != null;
                page = next(source, loads, until)) {
              write(target, loads, page);
              onPage.run();
            }
          } catch (RuntimeException e) {
            failed = true;
            throw e;
          }
        };
    CompletableFuture<Void> helper =
        loads.isRecovering()
            ? CompletableFuture.completedFuture(null)
            : CompletableFuture.runAsync(
                copyPages, task -> Threads.start("stillpoint-bulk-copy", task));
    try {
      try {
        copyPages.run();
      } finally {
        await(helper);
      }
    } finally {
      written().ifPresent(onEnd);
    }
  }

  /** Reads the next page, or returns null at the end of the slice. */
  private synchronized @Nullable SpacePage next(
      TableData source, BatchSizer loads, Deadline until) {
    if (failed
        || requireNonNull(read).complete()
        || read.items() >= SLICE_ITEMS
        || until.hasPassed()) {
      return null;
    }
    List<Integer> spaces = WriteContributors.copiedSpaces(source.copy().definition());
    int space = spaces.get(read.next().scan());
    Page page = source.sizedPage(space, read.next().from(), loads.size());
    SpaceSize size = SpaceSize.of(space == Spaces.ITEMS ? page.entries() : List.of());
    Cursor next = read.next().after(page);
    read =
        new Slice(
            next,
            next.scan() == spaces.size(),
            read.items() + size.entries(),
            read.bytes() + size.bytes());
    SpacePage result = new SpacePage(space, page.entries(), read);
    pages.add(result);
    return result;
  }

  private void write(TableData target, BatchSizer loads, SpacePage page) {
    EntryLoader loader = new EntryLoader(target, page.space, overwrites);
    loads.run(
        page.entries.size(),
        () -> {
          page.entries.forEach(entry -> loader.set(entry.key(), entry));
          loader.flush();
        });
    // The page stays listed until the slice ends, so release its memory.
    page.entries = List.of();
    page.isWritten = true;
  }

  /** Returns the part of the slice that ends before the first unwritten page. */
  private synchronized Optional<Slice> written() {
    return pages.stream()
        .takeWhile(page -> page.isWritten)
        .map(page -> page.end)
        .reduce((earlier, later) -> later);
  }

  /** Waits for the helper. The deadlines of its backend calls bound the wait. */
  private static void await(Future<?> helper) {
    try {
      helper.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new TransientException("The server is stopping", e);
    } catch (ExecutionException e) {
      throw Commits.failure(Throwables.cause(e));
    }
  }
}
