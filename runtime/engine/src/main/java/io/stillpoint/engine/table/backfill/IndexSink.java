package io.stillpoint.engine.table.backfill;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.job.transfer.Sink;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.support.concurrent.BatchSizer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Writes the index entries of items, for one step of a backfill. Each commit is conditional on the
 * write IDs of its items. If a client has changed one, it is repeated with the current item.
 *
 * <p>Each commit also raises a {@link Watermark}. Parallel writers use different ones, and each
 * shows whether the database has lost a commit. Thread-safe.
 */
final class IndexSink implements Sink {
  /**
   * The most parallel writers. Part of the stored format, because the checkpoint has a value for
   * each.
   */
  private static final int WATERMARKS = 8;

  /** The size of a commit beside requests, which may have to wait for its locks. */
  private static final int SMALL_COMMIT = 25;

  private static final int LARGE_COMMIT = 1_000;

  /** On an idle instance, commits grow while they take less than this. */
  private static final Duration QUICK = Duration.ofMillis(100);

  private final BackfillTarget target;
  private final BatchSizer pages;

  /** The watermarks that no writer is using. */
  private final Deque<Watermark> free;

  /** The value of each watermark, in the order of {@link #readWatermarks}. */
  private final Map<ReadKey, Long> reached = Collections.synchronizedMap(new LinkedHashMap<>());

  private final boolean alone;
  private final AtomicInteger commitSize;

  /**
   * Creates a sink.
   *
   * @param watermarks the result of {@link #readWatermarks}
   * @param commitSize the items per commit that earlier steps have arrived at, or 0; is updated
   * @param alone whether no other server runs, so that this one sees all requests
   */
  IndexSink(
      BackfillTarget target,
      BatchSizer pages,
      List<Watermark> watermarks,
      AtomicInteger commitSize,
      boolean alone) {
    this.alone = alone;
    this.target = target;
    this.pages = pages;
    this.commitSize = commitSize;
    free = new ConcurrentLinkedDeque<>(watermarks);
    watermarks.forEach(watermark -> reached.put(watermark.key(), watermark.value()));
  }

  /**
   * Reads the watermarks of the index in a space, one at a time, as even a slow backend can.
   * Blocks.
   */
  static List<Watermark> readWatermarks(StorageEngine storage, TableRevision table, int space) {
    return IntStream.range(0, WATERMARKS)
        .mapToObj(i -> "backfill/" + space + (i == 0 ? "" : "/" + i))
        .map(name -> Watermark.read(storage, table, name, "", TableData.defaultDeadline()))
        .toList();
  }

  /** Returns the values that the watermarks have at least, unless a commit was lost. */
  List<Long> watermarks() {
    return List.copyOf(reached.values());
  }

  @Override
  public BatchSizer sizer() {
    return pages;
  }

  @Override
  public int parallelism() {
    return Math.min(WATERMARKS, target.data().parallelism());
  }

  @Override
  public void write(int space, List<Entry> items) {
    pages.run(
        items.size(),
        () -> {
          // A writer that fails ends its thread, so it need not return its watermark.
          Watermark watermark = free.pop();
          int from = 0;
          // Commit even without entries: a restore could bring back versions that need one.
          do {
            int size = nextCommitSize();
            Deadline slow = Deadline.after(QUICK);
            watermark = commit(items.subList(from, Math.min(items.size(), from + size)), watermark);
            commitSize.set(slow.hasPassed() ? size / 2 : 2 * size);
            from += size;
          } while (from < items.size());
          free.push(watermark);
        });
  }

  private int nextCommitSize() {
    if (!alone || !target.data().backends().bulkhead(target.instance()).isNearlyIdle()) {
      return SMALL_COMMIT;
    }
    int largest = Math.min(LARGE_COMMIT, (target.storage().limits().maxBatchEntries() - 1) / 2);
    return Math.max(SMALL_COMMIT, Math.min(largest, commitSize.get()));
  }

  private Watermark commitInSmallParts(List<Entry> items, Watermark first) {
    Watermark watermark = first;
    for (int from = 0; from < items.size(); from += SMALL_COMMIT) {
      watermark =
          commit(items.subList(from, Math.min(items.size(), from + SMALL_COMMIT)), watermark);
    }
    return watermark;
  }

  /**
   * Writes the entries of some items, and returns the raised watermark.
   *
   * @throws StaleRevisionException if the definition or the watermark has changed
   */
  private Watermark commit(List<Entry> items, Watermark watermark) {
    TableId table = target.at().table();
    List<Entry> remaining = items;
    while (true) {
      List<Entry> planned = new ArrayList<>();
      List<Change> changes = new ArrayList<>();
      for (Entry item : remaining) {
        Entry entry = target.derive().apply(item);
        if (entry != null) {
          planned.add(item);
          changes.add(
              Change.check(table, Spaces.ITEMS, item.key(), Expectation.writtenBy(item.writeId())));
          changes.add(
              Change.put(table, target.space(), entry.key(), Expectation.any(), entry.value())
                  .ownedBy(item.key()));
        }
      }
      Change raise = watermark.raiseTo(watermark.value() + 1);
      changes.add(raise);
      Batch batch = new Batch(WriteId.fresh(), List.of(target.at()), changes);
      CommitOutcome outcome = Commits.commit(target.storage(), batch, TableData.defaultDeadline());
      switch (outcome) {
        case CommitOutcome.Applied _ -> {
          reached.put(watermark.key(), watermark.value() + 1);
          return watermark.after(raise, batch.writeId());
        }
        case CommitOutcome.Mismatch mismatch -> {
          if (mismatch.failed().containsKey(changes.size() - 1)) {
            throw new StaleRevisionException("The watermark of the backfill has changed", 0);
          }
          remaining = currentItems(planned, mismatch);
          if (remaining.size() > SMALL_COMMIT) {
            // A client may change an item faster than a large commit can be repeated.
            return commitInSmallParts(remaining, watermark);
          }
        }
        case CommitOutcome.Unknown unknown ->
            // A late commit is harmless: it is conditional on the write IDs and the revision.
            throw new OutcomeUnknownException(unknown.reason());
        default -> throw Commits.notApplied(target.instance(), outcome);
      }
    }
  }

  /**
   * Replaces changed items with the versions that the mismatch reports, and omits deleted items.
   * Each item contributed two changes to the batch: a check, then a put.
   */
  private static List<Entry> currentItems(List<Entry> planned, CommitOutcome.Mismatch mismatch) {
    List<Entry> items = new ArrayList<>();
    for (int i = 0; i < planned.size(); i++) {
      CommitOutcome.Current current = mismatch.failed().get(2 * i);
      Entry item = current == null ? planned.get(i) : current.entry();
      if (item != null) {
        items.add(item);
      }
    }
    return items;
  }
}
