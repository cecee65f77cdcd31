package io.stillpoint.engine.changelog;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.item.write.MaintenanceWrites;
import io.stillpoint.format.entry.OutboxKey;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Stages;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the entries of one table's log while its storage is leased. Reads are
 * consistent. Methods block, and throw the backend's {@code StorageException}.
 *
 * @param deadlines supplies the deadline for each backend call
 * @param holder the table in which {@link DeletedStreams} keeps a read-only copy of the log, or
 *     null for the log itself
 */
public record ChangeLog(
    TableHandle table,
    StorageEngine storage,
    Supplier<Deadline> deadlines,
    HeadLocator locator,
    @Nullable TableRevision holder) {
  private static final long BYTES_PER_READ = 512 << 10;
  private static final int ERASED_PER_COMMIT = 100;

  public ChangeLog(TableHandle table, StorageEngine storage, Supplier<Deadline> deadlines) {
    this(table, storage, deadlines, new HeadLocator(), null);
  }

  /** Returns where an entry of the log is stored. Several logs share a holder. */
  EntryKey locate(EntryKey key) {
    return holder == null
        ? key
        : new EntryKey(Bytes.utf8(table.id() + "/").concat(key.partition()), key.sort());
  }

  private TableRevision at() {
    return holder == null ? table.at() : holder;
  }

  public ChangeLogSettings settings() {
    return ChangeLogSettings.of(table.definition());
  }

  public LogHead head() {
    return locator.read(this);
  }

  /**
   * Reads at least one chunk and about half a megabyte at most, before compression.
   *
   * @param from the first chunk, which must be less than {@code to}
   * @param to the exclusive end, at most {@link LogHead#next}
   * @throws TransientException if a chunk has been trimmed since the caller read the head
   */
  public List<Chunk> chunks(long from, long to) {
    return chunks(from, to, Fetch.VALUES);
  }

  List<Chunk> chunks(long from, long to, Fetch fetch) {
    return chunks(from, to, fetch, BYTES_PER_READ);
  }

  /** Like {@link #chunks(long, long)}, with a limit that only the last chunk exceeds. */
  public List<Chunk> chunks(long from, long to, Fetch fetch, long maxBytes) {
    return chunks(from, to, fetch, maxBytes, /* backward= */ false);
  }

  /** Like {@link #chunks(long, long)}, but begins with the newest chunk. */
  public List<Chunk> chunksBackward(long from, long to) {
    return chunks(from, to, Fetch.VALUES, BYTES_PER_READ, /* backward= */ true);
  }

  private List<Chunk> chunks(long from, long to, Fetch fetch, long maxBytes, boolean backward) {
    long first = backward ? to - 1 : from;
    KeyRange range =
        new KeyRange.OfPartition(
            locate(Chunk.key(first)).partition(),
            new SortRange(Chunk.key(from).sort(), Chunk.key(to).sort()),
            backward);
    List<Chunk> chunks = new ArrayList<>();
    long bytes = 0;
    for (Entry entry :
        range(Spaces.STREAM, range, Chunk.CHUNKS_PER_PARTITION, maxBytes, fetch).entries()) {
      long number = backward ? first - chunks.size() : first + chunks.size();
      if (bytes < maxBytes && entry.key().equals(locate(Chunk.key(number)))) {
        if (fetch == Fetch.HEADERS && !Chunk.hasKnownFormat(entry.value())) {
          // Only the whole value tells damage from a later format.
          return chunks(from, to, Fetch.VALUES, maxBytes, backward);
        }
        Chunk chunk = Chunk.decode(number, entry.value());
        chunks.add(chunk);
        bytes += fetch == Fetch.VALUES ? chunk.plainLength() : 0;
      }
    }
    if (chunks.isEmpty()) {
      throw ClientMessages.retryable(
          "The change log of table '"
              + table.definition().name()
              + "' no longer has chunk "
              + first
              + ". Send the request again.");
    }
    return chunks;
  }

  /**
   * Returns the first chunk with a record at or after a time, or {@link LogHead#next}. Searches
   * exponentially from the end of the log, where the result usually is.
   */
  public long firstChunkSince(LogHead head, long time) {
    long low = head.first();
    long high = head.next();
    while (low < high) {
      long probe = Math.max((low + high) / 2, high - Math.max(1, head.next() - high));
      if (chunks(probe, probe + 1, Fetch.HEADERS).get(0).time() < time) {
        low = probe + 1;
      } else {
        high = probe;
      }
    }
    if (low > head.first()) {
      // No checksum covers a header alone. This chunk's time is what rules out the earlier ones.
      chunks(low - 1, low);
    }
    return low;
  }

  /**
   * Returns a log time after that of every write so far, sequenced or not. Writes nothing, so it
   * also works on a database that is full or read-only.
   */
  public long endTime() {
    List<Entry> newest = outbox(unsequenced(head()), true, 1, Fetch.KEYS).entries();
    long pending = newest.isEmpty() ? 0 : OutboxKey.of(newest.get(0)).time();
    // Read the head again: a record may have moved to the log before the outbox was read.
    return Math.max(pending, head().time()) + 1;
  }

  /** Returns whether the outbox has no record with a timestamp before a log time. */
  public boolean hasSequencedBefore(long time) {
    return outbox(unsequenced(head()), false, 1, Fetch.KEYS).entries().stream()
        .allMatch(oldest -> OutboxKey.of(oldest).time() >= time);
  }

  /**
   * Returns whether the outbox is empty from the floor on. If so, a head that is read afterward and
   * {@linkplain #isAtFloor is at the floor} covers every write that was acknowledged before.
   */
  public boolean isDrainedFromFloor() {
    return holder != null
        || outbox(OutboxKey.since(settings().floor()), false, 1, Fetch.KEYS).entries().isEmpty();
  }

  /** Returns whether the log still has the records before a place that was its end. */
  public boolean reaches(Bookmark formerEnd) {
    LogHead head = head();
    long chunk = Chunk.numberAt(formerEnd.position());
    if (chunk < head.first() || chunk >= head.next()) {
      return head.end().equals(formerEnd);
    }
    return chunks(chunk, chunk + 1).get(0).bookmarkAt(formerEnd.position()).equals(formerEnd);
  }

  /** Returns whether every write so far is in the log, before both a chunk and a time. */
  public boolean endsBefore(long chunk, Instant time) {
    if (!hasSequencedBefore(Long.MAX_VALUE)) {
      return false;
    }
    // Read the head again: a record may have moved to the log before the outbox was read.
    LogHead head = head();
    return head.next() == chunk && firstChunkSince(head, WriteTimes.of(time)) == chunk;
  }

  /**
   * Gives up the records of a log that may have gaps, and makes the archiver start a new archive.
   * Nobody else may use the log meanwhile. The chunks stay until the table is deleted.
   */
  public void skipToEnd() {
    List<Change> changes = new ArrayList<>(HeadLocator.reset(this));
    changes.add(delete(ArchiveCheckpoint.KEY, Expectation.any()));
    commit(changes);
  }

  /** Reads a page of any space of the table. */
  public Page range(int space, KeyRange range, int limit, Fetch fetch) {
    return range(space, range, limit, BYTES_PER_READ, fetch);
  }

  private Page range(int space, KeyRange range, int limit, long maxBytes, Fetch fetch) {
    return Stages.await(
        storage.range(
            new RangeRequest(at(), space, range, limit, maxBytes, fetch, true), deadlines.get()));
  }

  /**
   * Returns the part of the outbox that can hold unsequenced records. The floor is below the mark
   * only if recovery has activated an outdated copy of the table.
   */
  SortRange unsequenced(LogHead head) {
    return OutboxKey.since(Math.min(head.mark(), settings().floor()));
  }

  /** Returns whether the mark has reached the floor, so that only a fence can advance it. */
  public boolean isAtFloor(LogHead head) {
    return head.mark() == settings().floor();
  }

  /**
   * Raises the floor above every sequenced record. A writer that has not committed yet must then
   * plan again with a new timestamp, and so must the users of this object, which becomes stale.
   *
   * @return false if the last fence has not taken effect yet, or a swap has paused the writes
   */
  boolean fence(LogHead head) {
    if (!isAtFloor(head) || table.definition().isPaused()) {
      return false;
    }
    ChangeLogSettings raised = settings().withFloor(Math.max(head.time(), head.mark()) + 1);
    update(raised);
    return true;
  }

  /**
   * Stores new settings, which makes this object stale. Returns empty if they are the current ones.
   *
   * @throws StaleRevisionException if the definition has changed, or a swap has paused the writes
   */
  Optional<LocatedTable> update(ChangeLogSettings settings) {
    if (table.definition().isPaused()) {
      throw new StaleRevisionException("The table is paused for a cutover", table.revision());
    }
    if (settings.equals(settings())) {
      // Let the backend confirm that they are current.
      head();
      return Optional.empty();
    }
    return Optional.of(store(settings));
  }

  /** Removes the settings, which ends the work on the log and makes this object stale. */
  LocatedTable removeSettings() {
    if (settings().isRecording() || table.definition().swap() != null) {
      throw inUse();
    }
    return store(null);
  }

  /**
   * Deletes some entries of a log that has {@linkplain #removeSettings no settings}, without
   * reading their values.
   *
   * @return where to continue, or null at the end of the space
   */
  @Nullable EntryKey erase(int space, EntryKey from) {
    if (table.definition().setting(ChangeLogSettings.SETTING).isPresent()) {
      throw inUse();
    }
    List<Entry> entries =
        range(space, new KeyRange.OfSpace(from, null), ERASED_PER_COMMIT, Fetch.KEYS).entries();
    if (entries.isEmpty()) {
      return null;
    }
    List<Change> failed =
        commit(
            entries.stream()
                .map(entry ->
                    Change.delete(table.id(), space, entry.key(), Expectation.unchanged(entry)))
                .toList());
    return failed.isEmpty() ? entries.getLast().key().next() : from;
  }

  private ServiceException inUse() {
    return ServiceException.validation(
        "The change log of table '%s' is in use. Disable the table's stream and point-in-time recovery, and end its backups and swaps."
            .formatted(table.definition().name()));
  }

  private LocatedTable store(@Nullable ChangeLogSettings settings) {
    TableDefinition next = table.definition().with(ChangeLogSettings.SETTING, settings);
    StoredTable stored =
        storage.alter(
            table.id(),
            table.revision(),
            TableDocument.encode(next),
            next.spaces(),
            deadlines.get());
    return new LocatedTable(table.instance(), stored, next);
  }

  Page outbox(SortRange sorts, boolean backwards, int limit, Fetch fetch) {
    return outbox(sorts, backwards, limit, BYTES_PER_READ, fetch);
  }

  Page outbox(SortRange sorts, boolean backwards, int limit, long maxBytes, Fetch fetch) {
    return range(
        Spaces.PENDING,
        new KeyRange.OfPartition(OutboxKey.PARTITION, sorts, backwards),
        limit,
        maxBytes,
        fetch);
  }

  Entry read(EntryKey key) {
    return Stages.await(
            storage.read(
                List.of(at()),
                List.of(new ReadKey(at().table(), Spaces.STREAM, locate(key))),
                true,
                deadlines.get()))
        .get(0);
  }

  Change put(EntryKey key, Expectation expectation, Bytes value) {
    return Change.put(table.id(), Spaces.STREAM, key, expectation, value);
  }

  Change checkUnchanged(Entry entry) {
    return Change.check(table.id(), Spaces.STREAM, entry.key(), Expectation.unchanged(entry));
  }

  Change delete(EntryKey key, Expectation expectation) {
    return Change.delete(table.id(), Spaces.STREAM, key, expectation);
  }

  /**
   * Commits changes atomically. Returns those whose expectation failed; if there are any, nothing
   * was applied.
   */
  List<Change> commit(List<Change> changes) {
    return MaintenanceWrites.commit(storage, table, changes, deadlines.get());
  }
}
