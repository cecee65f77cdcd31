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
import io.stillpoint.engine.backend.guard.CommitPurpose;
import io.stillpoint.engine.catalog.NoticeEntry.Closure;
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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@linkplain WriteNotices write notices} of one instance. Each running server has at most one
 * entry in the instance's table of stamps, which lists the tables that it has written to lately.
 *
 * <p>A server relies on its notice for {@link #VALIDITY}, counted from before it posts it. Others
 * can read the notice for {@link #LIFETIME} at least, counted from afterward. Both are measured by
 * monotonic clocks. A server that closes a notice stops relying on it first, and keeps it listed.
 *
 * <p>Methods that take a deadline block, and throw the backend's {@code StorageException}.
 * Thread-safe.
 */
final class NoticeBoard {
  static final Duration VALIDITY = Duration.ofSeconds(20);
  static final Duration LIFETIME = VALIDITY.plus(WriteNotices.MAX_READ_GAP);

  private static final Logger LOG = LoggerFactory.getLogger(NoticeBoard.class);
  private static final TableId STAMPS = SystemTables.STAMPS.id();
  private static final int SPACE = SystemTables.NOTICES_SPACE;
  private static final Bytes PARTITION = Bytes.utf8("notices");
  private static final int PAGE_ENTRIES = 100;
  private static final long PAGE_BYTES = 1 << 20;

  private final String instance;
  private final EngineClock clock;
  private final EntryKey ownKey = new EntryKey(PARTITION, Bytes.utf8(UUID.randomUUID().toString()));

  /** One for each table that needs notices, whether or not it is listed now. */
  private final Map<TableId, Notice> notices = new ConcurrentHashMap<>();

  /** The notices that the next post opens or renews. */
  private final Set<Notice> wanted = ConcurrentHashMap.newKeySet();

  /** Admits one post at a time, which then serves all who have waited. */
  private final Lock posting = new ReentrantLock();

  /** Keeps a delayed post from replacing a later one. Guarded by {@link #posting}. */
  private Expectation ownEntry = Expectation.absent();

  /** When each version of an entry that the last read has found ends. */
  private volatile Map<WriteId, Countdown> lifetimes = Map.of();

  /** The closed notices of other servers that the last read has found. */
  private volatile Set<Closure> knownClosures = Set.of();

  /** Those that the last read was the first to find. */
  private volatile List<Closure> newClosures = List.of();

  NoticeBoard(String instance, EngineClock clock) {
    this.instance = instance;
    this.clock = clock;
  }

  String instance() {
    return instance;
  }

  /** Returns a table's notice, on which the caller must call {@link Notice#endWrite}. */
  Notice beginWrite(TableId table) {
    // Within the map's lock, so that no survey forgets the notice meanwhile.
    return notices.compute(
        table,
        (id, known) -> {
          Notice notice = known != null ? known : new Notice(id, clock);
          notice.beginWrite();
          return notice;
        });
  }

  /** Includes a notice in the next post. */
  void want(Notice notice) {
    wanted.add(notice);
  }

  /** Returns once some notices {@linkplain Notice#covers cover} a time, or were just posted. */
  void cover(List<Notice> required, Duration time, StorageEngine storage, Deadline deadline) {
    wanted.addAll(required);
    lock(deadline);
    try {
      if (!required.stream().allMatch(notice -> notice.covers(time))) {
        wanted.addAll(required);
        post(findOrCreateStamps(storage, deadline), storage, deadline);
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

  /** Stores the entry, with the wanted notices as open. The caller holds {@link #posting}. */
  private void post(TableRevision stamps, StorageEngine storage, Deadline deadline) {
    Countdown validity = clock.after(VALIDITY);
    Set<Notice> renewed = new HashSet<>(wanted);
    List<TableId> tables = new ArrayList<>();
    List<Closure> closed = new ArrayList<>();
    for (Notice notice : notices.values()) {
      if (renewed.contains(notice)) {
        tables.add(notice.table());
      } else if (notice.isListed()) {
        tables.add(notice.table());
        notice.closure().ifPresent(closed::add);
      }
    }
    replaceOwnEntry(
        NoticeEntry.CODEC.encode(new NoticeEntry(tables, closed)), stamps, storage, deadline);
    renewed.forEach(notice -> notice.onPosted(validity));
    wanted.removeAll(renewed);
  }

  private void replaceOwnEntry(
      Bytes value, TableRevision stamps, StorageEngine storage, Deadline deadline) {
    do {
      Batch batch = batchOf(stamps, Change.put(STAMPS, SPACE, ownKey, ownEntry, value));
      CommitOutcome outcome =
          Stages.await(CommitPurpose.NOTICE.on(storage).commit(batch, deadline));
      switch (outcome) {
        case CommitOutcome.Applied _ -> {
          ownEntry = Expectation.writtenBy(batch.writeId());
          return;
        }
        case CommitOutcome.Mismatch mismatch ->
            // The entry has expired, or a post with an unknown outcome was applied.
            ownEntry = Expectation.unchanged(requireNonNull(mismatch.failed().get(0)).entry());
        case CommitOutcome.Transient rejected -> throw failure(rejected.reason());
        case CommitOutcome.Unknown unknown -> throw failure(unknown.reason());
        default -> throw failure("the database has changed");
      }
    } while (!deadline.hasPassed());
    throw failure("the deadline has passed");
  }

  /** An instance in memory is never stamped, so it lacks the table at first. */
  private TableRevision findOrCreateStamps(StorageEngine storage, Deadline deadline) {
    try {
      return storage
          .describe(STAMPS, deadline)
          .orElseGet(() ->
              storage.create(SystemTables.creation(SystemTables.STAMPS, clock.instant()), deadline))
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
  WriteNotices.Activity exchange(
      Set<TableId> tables, TableRevision stamps, StorageEngine storage, Deadline deadline) {
    track(tables);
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
    NoticeEntry own = NoticeEntry.EMPTY;
    Set<TableId> open = new HashSet<>();
    Set<Closure> closures = new HashSet<>();
    for (Entry entry : current) {
      NoticeEntry listed = NoticeEntry.CODEC.decode(entry.value());
      open.addAll(listed.open());
      if (entry.key().equals(ownKey)) {
        own = listed;
      } else {
        closures.addAll(listed.closed());
      }
    }
    for (Notice lost : missingFrom(own)) {
      open.add(lost.table());
      want(lost);
    }
    maintain(own, expired, stamps, storage, deadline);
    return new WriteNotices.Activity(open, compareWithLastRead(closures));
  }

  /**
   * Returns the tables whose closed notices are new, or have gone right after their first read. A
   * rollback may have taken those. Any later rollback also loses a stamp, which wakes all tasks.
   */
  private Set<TableId> compareWithLastRead(Set<Closure> closures) {
    List<Closure> gone = newClosures.stream().filter(each -> !closures.contains(each)).toList();
    List<Closure> added = closures.stream().filter(each -> !knownClosures.contains(each)).toList();
    newClosures = added;
    knownClosures = closures;
    return Stream.concat(added.stream(), gone.stream())
        .map(Closure::table)
        .collect(Collectors.toSet());
  }

  /** Starts to time the pauses of new tables, and forgets the tables that need no more notices. */
  private void track(Set<TableId> tables) {
    tables.forEach(table -> notices.computeIfAbsent(table, id -> new Notice(id, clock)));
    for (TableId table : notices.keySet()) {
      if (!tables.contains(table)) {
        notices.computeIfPresent(table, (id, notice) -> notice.isInUse() ? notice : null);
      }
    }
  }

  /** Returns the notices that a rollback may have taken from this server's stored entry. */
  private List<Notice> missingFrom(NoticeEntry own) {
    Set<TableId> open = own.open();
    Set<Closure> closed = new HashSet<>(own.closed());
    return notices.values().stream()
        .filter(notice -> !open.contains(notice.table()))
        .filter(notice ->
            notice.covers(Duration.ZERO)
                || notice.closure().filter(closure -> !closed.contains(closure)).isPresent())
        .toList();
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
      rest = rest.after(entries.getLast().key().sort());
    }
  }

  /** Implements {@link WriteNotices#closeQuiet}. */
  void closeQuiet(TableRevision stamps, StorageEngine storage, Deadline deadline) {
    lock(deadline);
    try {
      if (closeQuietNotices()) {
        post(stamps, storage, deadline);
      }
    } finally {
      posting.unlock();
    }
  }

  /** Returns whether any notice has closed. The caller holds {@link #posting}. */
  private boolean closeQuietNotices() {
    boolean any = false;
    for (Notice notice : notices.values()) {
      // A renewal must reach the entry first, because it may replace a lost notice.
      any |= !wanted.contains(notice) && notice.closeIfQuiet();
    }
    return any;
  }

  private boolean isOpen(TableId table) {
    Notice notice = notices.get(table);
    return notice != null && notice.isListed() && notice.closure().isEmpty();
  }

  /**
   * Renews, closes and deletes notices. A failure only prolongs the polling, or makes a later
   * writer wait for its own post.
   */
  private void maintain(
      NoticeEntry own,
      List<Entry> expired,
      TableRevision stamps,
      StorageEngine storage,
      Deadline deadline) {
    if (!posting.tryLock()) {
      return;
    }
    try {
      if (own.tables().isEmpty()) {
        // Most likely the entry has expired. Expecting that saves the next writer a round trip.
        ownEntry = Expectation.absent();
      }
      if (closeQuietNotices() || !wanted.isEmpty() || !own.open().stream().allMatch(this::isOpen)) {
        post(stamps, storage, deadline);
      }
      for (Entry entry : expired) {
        Change delete = Change.delete(STAMPS, SPACE, entry.key(), Expectation.unchanged(entry));
        Stages.await(CommitPurpose.METADATA.on(storage).commit(batchOf(stamps, delete), deadline));
      }
    } catch (StorageException e) {
      LOG.debug("Cannot update the write notices of '{}': {}", instance, e.getMessage());
    } finally {
      posting.unlock();
    }
  }
}
