package io.stillpoint.engine.catalog;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.Page;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.SortRange;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.protocol.error.InstanceFailure;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@linkplain WriteNotices write notices} of one instance. Each running server has at most one
 * entry in the instance's table of stamps, which lists the tables that it has written to lately.
 *
 * <p>A server relies on its notice for {@link #VALIDITY}, counted from before it posts it. Others
 * can read the notice for {@link #LIFETIME} at least, counted from afterward. Both are measured by
 * monotonic clocks.
 *
 * <p>Methods that take a deadline block, and throw the backend's {@code StorageException}.
 * Thread-safe.
 */
final class NoticeBoard {
  static final Duration VALIDITY = Duration.ofSeconds(20);
  static final Duration LIFETIME = VALIDITY.plus(WriteNotices.MAX_READ_GAP);

  static final RecordCodec<List<TableId>> CODEC =
      RecordCodec.json(
          "write notice",
          fields ->
              fields.required("tables", FieldType.listOf(FieldType.TABLE_ID), tables -> tables));

  private static final Logger LOG = LoggerFactory.getLogger(NoticeBoard.class);
  private static final TableId STAMPS = SystemTables.STAMPS.id();
  private static final int SPACE = SystemTables.NOTICES_SPACE;
  private static final Bytes PARTITION = Bytes.utf8("notices");
  private static final int PAGE_ENTRIES = 100;
  private static final long PAGE_BYTES = 1 << 20;

  private final String instance;
  private final EngineClock clock;
  private final EntryKey ownKey = new EntryKey(PARTITION, Bytes.utf8(UUID.randomUUID().toString()));

  /** The tables in this server's entry. */
  private final Map<TableId, Notice> posted = new ConcurrentHashMap<>();

  /** The tables that the next post adds or renews. */
  private final Set<TableId> wanted = ConcurrentHashMap.newKeySet();

  /** Admits one post at a time, which then serves all who have waited. */
  private final Lock posting = new ReentrantLock();

  /** Keeps a delayed post from replacing a later one. Guarded by {@link #posting}. */
  private Expectation ownEntry = Expectation.absent();

  /** When each version of an entry that the last read has found ends. */
  private volatile Map<WriteId, Countdown> lifetimes = Map.of();

  private record Notice(Countdown validity, Countdown lifetime) {}

  NoticeBoard(String instance, EngineClock clock) {
    this.instance = instance;
    this.clock = clock;
  }

  /** Returns whether a table has a notice on which this server can rely for some time yet. */
  boolean covers(TableId table, Duration time) {
    Notice notice = posted.get(table);
    return notice != null && notice.validity().remaining().compareTo(time) > 0;
  }

  /** Includes a table in the next post. */
  void want(TableId table) {
    wanted.add(table);
  }

  /** Returns once the board {@linkplain #covers covers} some tables, or has just posted them. */
  void cover(List<TableId> tables, Duration time, StorageEngine storage, Deadline deadline) {
    wanted.addAll(tables);
    lock(deadline);
    try {
      if (!tables.stream().allMatch(table -> covers(table, time))) {
        post(tables, storage, deadline);
      }
    } finally {
      posting.unlock();
    }
  }

  private void lock(Deadline deadline) {
    try {
      if (posting.tryLock(deadline.remainingNanos(), TimeUnit.NANOSECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    throw failure("an earlier write has not ended");
  }

  /** Posts some tables together with the wanted ones. The caller holds {@link #posting}. */
  private void post(List<TableId> required, StorageEngine storage, Deadline deadline) {
    Countdown validity = clock.after(VALIDITY);
    Set<TableId> renewed = new LinkedHashSet<>(wanted);
    renewed.addAll(required);
    posted.values().removeIf(notice -> notice.lifetime().hasPassed());
    Bytes value =
        CODEC.encode(Stream.concat(posted.keySet().stream(), renewed.stream()).distinct().toList());
    replaceOwnEntry(value, storage, deadline);
    Notice notice = new Notice(validity, clock.after(LIFETIME));
    renewed.forEach(table -> posted.put(table, notice));
    wanted.removeAll(renewed);
  }

  private void replaceOwnEntry(Bytes value, StorageEngine storage, Deadline deadline) {
    TableRevision stamps = findOrCreateStamps(storage, deadline);
    do {
      Batch batch = batchOf(stamps, Change.put(STAMPS, SPACE, ownKey, ownEntry, value));
      CommitOutcome outcome = Stages.await(storage.commit(batch, deadline));
      if (outcome instanceof CommitOutcome.Applied) {
        ownEntry = Expectation.writtenBy(batch.writeId());
        return;
      } else if (outcome instanceof CommitOutcome.Mismatch mismatch) {
        // The entry has expired, or a post with an unknown outcome was applied.
        ownEntry = Expectation.unchanged(requireNonNull(mismatch.failed().get(0)).entry());
      } else if (outcome instanceof CommitOutcome.Transient rejected) {
        throw failure(rejected.reason());
      } else {
        throw failure(
            outcome instanceof CommitOutcome.Unknown unknown
                ? unknown.reason()
                : "the database has changed");
      }
    } while (!deadline.hasPassed());
    throw failure("the deadline has passed");
  }

  /** An instance in memory is never stamped, so it lacks the table at first. */
  private TableRevision findOrCreateStamps(StorageEngine storage, Deadline deadline) {
    try {
      return storage
          .describe(STAMPS, deadline)
          .orElseGet(
              () ->
                  storage.create(
                      SystemTables.creation(SystemTables.STAMPS, clock.instant()), deadline))
          .at();
    } catch (OutcomeUnknownException e) {
      throw failure(Throwables.message(e));
    }
  }

  private static Batch batchOf(TableRevision stamps, Change change) {
    return new Batch(WriteId.fresh(), List.of(stamps), List.of(change));
  }

  private StorageException failure(String reason) {
    return InstanceFailure.attribute(
        instance, new TransientException("Cannot store a write notice: " + reason));
  }

  /** Implements {@link WriteNotices#exchange}. */
  Set<TableId> exchange(TableRevision stamps, StorageEngine storage, Deadline deadline) {
    List<Entry> current = new ArrayList<>();
    List<Entry> expired = new ArrayList<>();
    Map<WriteId, Countdown> found = new HashMap<>();
    for (Entry entry : readAll(stamps, storage, deadline)) {
      Countdown lifetime = lifetimes.getOrDefault(entry.writeId(), clock.after(LIFETIME));
      found.put(entry.writeId(), lifetime);
      if (lifetime.hasPassed()) {
        expired.add(entry);
      } else {
        current.add(entry);
      }
    }
    lifetimes = found;
    // Only now, so that a damaged entry fails the surveys no longer than until it expires.
    Set<TableId> tables = new HashSet<>();
    for (Entry entry : current) {
      tables.addAll(CODEC.decode(entry.value()));
    }
    for (TableId table : posted.keySet()) {
      if (covers(table, Duration.ZERO) && !tables.contains(table)) {
        // A rollback may have taken the notice.
        tables.add(table);
        want(table);
      }
    }
    maintain(expired, stamps, storage, deadline);
    return tables;
  }

  private static List<Entry> readAll(
      TableRevision stamps, StorageEngine storage, Deadline deadline) {
    List<Entry> entries = new ArrayList<>();
    SortRange rest = SortRange.ALL;
    while (true) {
      KeyRange range = new KeyRange.OfPartition(PARTITION, rest, false);
      RangeRequest request =
          new RangeRequest(stamps, SPACE, range, PAGE_ENTRIES, PAGE_BYTES, Fetch.VALUES, true);
      Page page = Stages.await(storage.range(request, deadline));
      entries.addAll(page.entries());
      if (!page.more()) {
        return entries;
      }
      rest = rest.after(entries.get(entries.size() - 1).key().sort());
    }
  }

  /** Renews and deletes notices. A failure only makes a later writer wait for its own post. */
  private void maintain(
      List<Entry> expired, TableRevision stamps, StorageEngine storage, Deadline deadline) {
    if (!posting.tryLock()) {
      return;
    }
    try {
      if (!wanted.isEmpty()
          || posted.values().stream().anyMatch(notice -> notice.lifetime().hasPassed())) {
        post(List.of(), storage, deadline);
      }
      for (Entry entry : expired) {
        Change delete = Change.delete(STAMPS, SPACE, entry.key(), Expectation.unchanged(entry));
        Stages.await(storage.commit(batchOf(stamps, delete), deadline));
      }
    } catch (StorageException e) {
      LOG.debug("Cannot update the write notices of '{}': {}", instance, e.getMessage());
    } finally {
      posting.unlock();
    }
  }
}
