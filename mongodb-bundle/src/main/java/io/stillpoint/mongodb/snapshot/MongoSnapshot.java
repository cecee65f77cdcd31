package io.stillpoint.mongodb.snapshot;

import com.mongodb.MongoException;
import io.stillpoint.api.error.SnapshotExpiredException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.SnapshotMarker;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.mongodb.catalog.Fence;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.Call;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.MongoErrors;
import io.stillpoint.mongodb.database.ReadView;
import io.stillpoint.mongodb.entry.EntryScan;
import io.stillpoint.support.snapshot.PagedSnapshot;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/**
 * Reads a table at one cluster time (MONGO-1). Between fetches it holds only its permit: no
 * session, cursor or lock. It therefore blocks nothing, but expires when MongoDB discards that
 * time's history.
 */
final class MongoSnapshot extends PagedSnapshot {
  private static final long PAGE_BYTES = 3 << 20;

  /** Long enough for a fetch to outlast an election. */
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);

  private final Database database;
  private final TableRecord record;
  private final BsonTimestamp time;
  private final int pageEntries;
  private final Consumer<MongoSnapshot> release;
  private final AtomicReference<String> endReason = new AtomicReference<>();
  private volatile @Nullable Call<?> fetch;

  /** Creates a snapshot that calls the idempotent {@code release} when it ends. */
  MongoSnapshot(
      Database database,
      TableRecord record,
      BsonTimestamp time,
      int pageEntries,
      Consumer<MongoSnapshot> release) {
    super(
        record.table(),
        true,
        new SnapshotMarker(
            "clusterTime",
            "Timestamp(" + Integer.toUnsignedString(time.getTime()) + ", " + time.getInc() + ")"));
    this.database = database;
    this.record = record;
    this.time = time;
    this.pageEntries = pageEntries;
    this.release = release;
  }

  @Override
  protected PagedSnapshot.PageReader openReader(int space, boolean anyOrder) {
    EntryScan scan =
        new EntryScan(
            record.collection(),
            space,
            new KeyRange.OfSpace(null, null),
            Fetch.VALUES,
            EntryScan.DEFAULT_ENTRY_BYTES,
            "snapshot");
    return () -> {
      Call<PagedSnapshot.Page> call =
          database.calls().start(Deadline.after(FETCH_TIMEOUT), started -> readPage(scan, started));
      fetch = call;
      try {
        cancelFetchIfEnded();
        return call.await();
      } catch (TransientException e) {
        throw new SnapshotExpiredException(
            "The snapshot of table " + table().name() + " was interrupted. " + e.getMessage(), e);
      }
    };
  }

  private PagedSnapshot.Page readPage(EntryScan scan, Call<?> call) {
    ReadView view = ReadView.at(database, time, call.deadline());
    DocumentReader reader =
        command ->
            database.retry(
                call.deadline(),
                e -> MongoErrors.isTemporary(e) && !call.hasFailed(),
                () -> view.query(command));
    try {
      List<Entry> entries = scan.next(reader, pageEntries, PAGE_BYTES);
      // MongoDB treats a collection that it no longer knows as empty, which looks like the end.
      if (scan.isExhausted() && !Fence.holds(reader, record)) {
        throw deleted();
      }
      return new PagedSnapshot.Page(new ArrayDeque<>(entries), scan.isExhausted());
    } catch (MongoException e) {
      // A router cannot read the history of a dropped collection.
      if (database.isSharded()
          && MongoErrors.isSnapshotExpired(e)
          && !database.collections(call.deadline()).contains(record.collection())) {
        throw deleted();
      }
      throw explainExpiry(table().name(), e);
    }
  }

  private SnapshotExpiredException deleted() {
    return new SnapshotExpiredException(
        "Table " + table().name() + " was deleted before its snapshot was fully read.");
  }

  /**
   * Translates an error that means that the snapshot has expired, and returns any other unchanged.
   */
  static RuntimeException explainExpiry(String table, MongoException e) {
    return MongoErrors.isSnapshotExpired(e)
        ? new SnapshotExpiredException(
            "MongoDB discarded the snapshot of table "
                + table
                + ", because it keeps history only for a limited time, five minutes by default."
                + " Raise minSnapshotHistoryWindowInSeconds on each member above the time that"
                + " reading the table takes, or use point-in-time recovery or"
                + " snapshot:export --logical, which need no snapshot. "
                + MongoErrors.describe(e),
            e)
        : e;
  }

  @Override
  protected @Nullable String endReason() {
    return endReason.get();
  }

  @Override
  protected void end(PagedSnapshot.End how, String reason) {
    endReason.compareAndSet(null, reason);
    release.accept(this);
    cancelFetchIfEnded();
  }

  private void cancelFetchIfEnded() {
    if (fetch != null && endReason() != null) {
      fetch.fail(new SnapshotExpiredException(endReason()));
    }
  }
}
