package io.stillpoint.backup.continuous;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.engine.changelog.ChangeLog;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.changelog.Chunk;
import io.stillpoint.engine.changelog.LogHead;
import io.stillpoint.engine.changelog.LogRecord;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.support.concurrent.BatchSizer;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Adds at most one base file and one log file to an archive. The files count only once the caller
 * has committed the resulting state. No backend is leased while the store is called. Single-use.
 */
final class ArchivePass {
  static final int PAGE_ITEMS = 2_000;

  /** The time allowed for copying items, and for each wait for the sequencer. */
  private static final Duration SLICE = Duration.ofSeconds(1);

  private final ChangeLogs logs;
  private final BackupStore store;
  private final BatchSizer pages;
  private final ArchiverState previous;

  /** Identifies the enabling of point-in-time recovery that the archive belongs to. */
  private final long recoveryId;

  private final List<ItemVersion> items = new ArrayList<>();
  private final List<ItemVersion> changes = new ArrayList<>();
  private TableDefinition table;
  private @Nullable EntryKey cursor;

  /** Whether the base copy has read the table's last item. */
  private boolean copied;

  /**
   * The copied items that count toward the rate. Newer ones do not, or the copy might never
   * overtake clients who append.
   */
  private int oldItems;

  private long nextChunk;

  /** The log time, in epoch microseconds, before which the pass has read every record. */
  private long latest;

  private boolean caughtUp;

  /** Whether the table is sealed, and the pass has read its last record. */
  private boolean ended;

  ArchivePass(
      ChangeLogs logs,
      BackupStore store,
      BatchSizer pages,
      ArchiverState previous,
      long nextChunk) {
    this.pages = pages;
    this.logs = logs;
    this.store = store;
    this.previous = previous;
    this.nextChunk = nextChunk;
    table = previous.archive().table();
    recoveryId = ChangeLogSettings.of(table).recoveryId();
    cursor = previous.cursor();
  }

  /**
   * Copies up to {@code maxItems} if a base is due, archives the log, and returns the state to
   * commit.
   */
  ArchiverState run(String location, String server, int maxItems, Instant now) {
    Archive archive = previous.archive();
    List<Cycle> cycles = archive.retained(now);
    Cycle current = archive.newest();
    if (current.needsSuccessor(now)) {
      current = current.successor(now);
    } else {
      // It is added again below, with this pass's files.
      cycles.remove(cycles.size() - 1);
    }
    long started = TimeUnit.MILLISECONDS.toMicros(current.started());
    Instant ready =
        current.isCopying() ? withLog(log -> copy(log, maxItems, started)) : current.ready();
    caughtUp = withLog(this::readChanges);
    cycles.add(
        new Cycle(
            current.started(),
            ready,
            current.base().append(store, archive.dataFolder(), items),
            current.log().append(store, archive.dataFolder(), changes)));
    // A final archive gets no more passes, so it must already be able to restore its latest time.
    boolean hasUsableBase = !cycles.get(0).ready().isAfter(toMillis(latest));
    boolean isFinal = ended && hasUsableBase;
    Archive next =
        new Archive(
            archive.id(),
            archive.version() + 1,
            isFinal ? table : Archive.withoutFinalMarker(table),
            toMillis(latest),
            cycles,
            archive.position().withSequence(WriteTimes.of(toMillis(latest))),
            clockFaults(cycles.get(0)),
            archive.branchedAt());
    return new ArchiverState(next, location, server, next.newest().isCopying() ? cursor : null);
  }

  private ClockFaults clockFaults(Cycle oldest) {
    Archive archive = previous.archive();
    return archive
        .clockFaults()
        .since(oldest.ready())
        .afterPass(
            new ClockFaults.Period(archive.latest(), toMillis(latest)),
            logs.sequencer().clock().instant());
  }

  long nextChunk() {
    return nextChunk;
  }

  int oldItems() {
    return oldItems;
  }

  int copiedItems() {
    return items.size();
  }

  /** Returns whether the pass reached the end of the log. */
  boolean isCaughtUp() {
    return caughtUp;
  }

  /**
   * Runs a step, which resumes from this object's fields if a change of the definition interrupts
   * it.
   */
  private <T> T withLog(Function<ChangeLog, T> step) {
    return logs.withLog(
        table,
        log -> {
          if (log.settings().recoveryId() != recoveryId) {
            throw new TransientException("Point-in-time recovery was disabled.");
          }
          if (log.table().definition().lineage().scanOrderSince()
              != table.lineage().scanOrderSince()) {
            // A swap changed the scan order. Copying an item twice is harmless.
            cursor = null;
          }
          table = log.table().definition();
          return step.apply(log);
        });
  }

  /**
   * Reads items for the base copy. Returns the first time that the copy can serve, or {@link
   * Instant#MAX} if another pass must continue it.
   */
  private Instant copy(ChangeLog log, int maxItems, long started) {
    Deadline until = Deadline.after(SLICE);
    while (!copied && oldItems < maxItems && ItemVersion.hasRoom(items) && !until.hasPassed()) {
      int limit = Math.min(pages.size(), Math.max(maxItems - oldItems, items.size() - oldItems));
      KeyRange range = new KeyRange.OfSpace(cursor, null);
      Page page;
      try {
        page = pages.call(limit, () -> log.range(Spaces.ITEMS, range, limit, Fetch.VALUES));
      } catch (TransientException e) {
        if (items.isEmpty()) {
          throw e;
        }
        // Archive what has been read. The next pass continues with smaller pages.
        break;
      }
      for (Entry entry : page.entries()) {
        items.add(ItemVersion.of(entry));
        oldItems += WriteTimes.timeOf(entry.writeId()) < started ? 1 : 0;
        cursor = entry.key().next();
      }
      copied = !page.more();
    }
    // The copy can serve only times after every write that it has seen. Once those writes are
    // sequenced, none is later than the log's time.
    if (!copied || !logs.sequencer().catchUp(log, Deadline.after(SLICE))) {
      return Instant.MAX;
    }
    return toMillis(Math.max(log.head().time(), WriteTimes.of(logs.sequencer().clock().instant())))
        .plusMillis(1);
  }

  /** Reads change records and returns whether it reached the end of the log. */
  private boolean readChanges(ChangeLog log) {
    boolean sequenced = logs.sequencer().catchUp(log, Deadline.after(SLICE));
    // A heartbeat may have taken the archive beyond the log's time.
    logs.sequencer().advanceTime(log, previous.archive().latest());
    LogHead head = log.head();
    while (nextChunk < head.next() && ItemVersion.hasRoom(changes)) {
      for (Chunk chunk : log.chunks(nextChunk, head.next())) {
        chunk.records().forEach(this::add);
        nextChunk++;
      }
    }
    if (nextChunk < head.next()) {
      return false;
    }
    ended = sequenced && table.status() == TableStatus.DELETING;
    // A restore takes the records before its time, and no further record can follow.
    latest = head.time() + (ended ? TimeUnit.MILLISECONDS.toMicros(1) : 0);
    return true;
  }

  private void add(LogRecord record) {
    latest = record.time();
    if (record.change().recoveryId() == recoveryId) {
      changes.add(ItemVersion.of(record));
    }
  }

  private static Instant toMillis(long time) {
    return WriteTimes.toInstant(time).truncatedTo(ChronoUnit.MILLIS);
  }
}
