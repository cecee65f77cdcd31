package io.stillpoint.engine.item.read;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Runs one exact search by reading a range of a vector index page by page. A worker scores each
 * page while the backend reads the next. Single-use.
 *
 * <p>Pages are not of one instant. But an item has only one possible key within the range, so the
 * search sees it at most once, and exactly once unless a write moves it in or out.
 */
final class VectorSearch {
  private static final int MAX_PAGE_ENTRIES = 4_000;

  /** A search that has read this much ran out of time because of its size, not of an outage. */
  private static final long LARGE_SEARCH_BYTES = 64 << 20;

  /** The copy of an index in which a position is valid. Another may have another scan order. */
  private record Source(TableId table, String instance, int space) {}

  private final SearchSpec spec;
  private final SearchQueue queue;
  private final ReadOffloader offloader;
  private final Executor scoring;
  private final MemoryBudget.Reservation memory;
  private final Deadline deadline;

  /**
   * Leaves the last read time to finish, so that it does not look like a failure of the backend.
   */
  private final Deadline stop;

  /** From this time on, the search is long, and needs a turn. */
  private final Deadline longAfter;

  private SearchQueue.@Nullable Turn turn;
  private @Nullable Source source;
  private @Nullable NearestEntries nearest;

  /** Whether the search has lost time by waiting or starting over. */
  private boolean delayed;

  /** The part of the range that has not been read; null at its end. */
  private @Nullable KeyRange remaining;

  private List<Entry> unscored = List.of();
  private long pageBytes;

  VectorSearch(
      SearchSpec spec,
      SearchQueue queue,
      ReadOffloader offloader,
      Executor scoring,
      MemoryBudget.Reservation memory,
      Deadline deadline) {
    this.scoring = scoring;
    this.spec = spec;
    this.queue = queue;
    this.offloader = offloader;
    this.memory = memory;
    this.deadline = deadline;
    longAfter = afterShareOfTime(deadline, 10);
    stop = afterShareOfTime(deadline, 90);
  }

  /** Returns the moment at which a percentage of the time until a deadline has passed. */
  private static Deadline afterShareOfTime(Deadline deadline, int percent) {
    return new Deadline(deadline.nanoTime() - deadline.remainingNanos() / 100 * (100 - percent));
  }

  /**
   * Validates the search, and reads until the range or the time ends. When called again with a
   * newer definition, it continues unless the index has moved or been replaced.
   */
  CompletionStage<Void> run(TableHandle table, StorageEngine storage) {
    IndexDefinition index = spec.indexIn(table.definition());
    Source current = new Source(table.id(), table.instance(), index.space());
    if (!current.equals(source)) {
      remaining = spec.rangeIn(index);
      nearest = new NearestEntries(spec, requireNonNull(index.vector()), deadline);
      boolean startsOver = source != null;
      delayed |= startsOver;
      source = current;
    }
    return Stages.recover(
        reservePages()
            .thenCompose(reserved -> Stages.loop(() -> step(table, index.space(), storage))),
        failure -> {
          // On a slow backend, the deadline can interrupt the last read despite the margin.
          if (failure instanceof TransientException && stop.hasPassed() && isLarge()) {
            return CompletableFuture.completedFuture(null);
          }
          throw failure;
        });
  }

  /** Reads a page and, if another follows, waits for a turn. Yields whether to continue. */
  private CompletionStage<Boolean> step(TableHandle table, int space, StorageEngine storage) {
    return readNext(table.at(), space, storage)
        .thenCompose(more -> more ? awaitTurn(table.id()) : Stages.completed(false));
  }

  /** Makes a long search queue behind the other long ones. Yields false if the time ends first. */
  private CompletionStage<Boolean> awaitTurn(TableId table) {
    if (turn != null || !longAfter.hasPassed()) {
      return Stages.completed(true);
    }
    turn = queue.join(table, stop);
    delayed |= !turn.ready().isDone();
    return turn.ready().thenApplyAsync(ready -> ready, offloader.workers());
  }

  /** Gives up the turn. Call this after the last {@link #run}. */
  void close() {
    if (turn != null) {
      queue.leave(turn);
    }
  }

  private CompletionStage<Void> reservePages() {
    return offloader
        .reservePage(memory, deadline)
        .thenRun(() -> {
          // Two pages of a query's size are in memory at once. The rest is for the results.
          memory.growUpTo(memory.bytes() * 3 / 2);
          pageBytes = memory.bytes() * 2 / 5;
        });
  }

  /** Reads a page while the previous one is scored, and yields whether to read another. */
  private CompletionStage<Boolean> readNext(TableRevision table, int space, StorageEngine storage) {
    // A limit near what fits saves the backend from examining entries that it will not return.
    int entries = (int) Math.min(MAX_PAGE_ENTRIES, pageBytes / estimateEntryBytes() + 1);
    KeyRange range = requireNonNull(remaining);
    RangeRequest request =
        new RangeRequest(table, space, range, entries, pageBytes, Fetch.VALUES, true);
    CompletionStage<?> scored = scoreInBackground();
    // The scoring comes first, so that a stale read cannot hide its failure and skip the page.
    return scored.thenCombine(
        Stages.call(() -> storage.range(request, deadline)),
        (done, page) -> {
          unscored = page.entries();
          remaining = page.more() ? PageReader.after(range, unscored.getLast()) : null;
          return page.more() && !stop.hasPassed();
        });
  }

  /** Goes by the previous page or, before the first, by the vector, which every entry contains. */
  private int estimateEntryBytes() {
    return unscored.isEmpty() ? spec.vector().length() : unscored.get(0).value().length();
  }

  private CompletionStage<Void> scoreInBackground() {
    List<Entry> entries = unscored;
    unscored = List.of();
    return entries.isEmpty()
        ? CompletableFuture.completedFuture(null)
        : Stages.call(() -> CompletableFuture.runAsync(() -> score(entries), scoring));
  }

  private void score(List<Entry> entries) {
    NearestEntries kept = requireNonNull(nearest);
    entries.forEach(kept::offer);
    memory.ensure(2 * pageBytes + kept.keptBytes());
  }

  /** Returns whether the size of the index, and not a delay, explains why time ran out. */
  private boolean isLarge() {
    return !delayed && requireNonNull(nearest).result().scannedBytes() >= LARGE_SEARCH_BYTES;
  }

  /**
   * Scores the last page and returns the result. Call this on the scoring executor, after {@link
   * #run}.
   *
   * @throws ServiceException if the time ended before the range: VALIDATION if repeating the search
   *     is unlikely to help, and otherwise SERVICE_UNAVAILABLE
   */
  SearchResult result() {
    score(unscored);
    SearchResult result = requireNonNull(nearest).result();
    if (remaining == null) {
      return result;
    }
    boolean tooLarge = isLarge();
    throw new ServiceException(
        tooLarge ? ErrorType.VALIDATION : ErrorType.SERVICE_UNAVAILABLE,
        "The search of vector index %s ran out of time after comparing %s vectors (%s MB). "
                .formatted(spec.indexName(), result.scannedCount(), result.scannedBytes() >> 20)
            + (tooLarge ? "" : "The server may be busy; send the request again. ")
            + "A search reads every entry of its HASH value, or of an index without one. Divide a large index"
            + " with a HASH attribute in its SearchSchema, or project fewer attributes.");
  }
}
