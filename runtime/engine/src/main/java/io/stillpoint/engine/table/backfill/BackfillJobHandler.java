package io.stillpoint.engine.table.backfill;

import static io.stillpoint.engine.codec.FieldType.HEX_KEY;
import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.JobBudget.Category;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.job.Attempt;
import io.stillpoint.engine.job.JobBody;
import io.stillpoint.engine.job.JobResult;
import io.stillpoint.engine.job.Work;
import io.stillpoint.engine.job.transfer.Flush;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TimeToLive;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Backfills one index page by page, then marks it ACTIVE.
 *
 * <p>The checkpoint lives in the metadata store, so it survives if the table's database is restored
 * from a backup or fails over to a lagging standby. It therefore includes a {@link Watermark}, and
 * the backfill restarts if the table's data is behind it.
 */
final class BackfillJobHandler implements JobBody {
  /** The result of a job whose index was deleted, or needed no backfill any more. */
  static final Bytes OBSOLETE = Bytes.utf8("gone");

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration THROTTLE_DELAY = Duration.ofMillis(20);
  private static final Duration LONGEST_SLEEP = Duration.ofSeconds(1);

  private final BackendDirectory backends;
  private final JobBudget budget;
  private final Metadata metadata;
  private final TableDirectory tables;
  private final TableSizes sizes;
  private final Payload payload;

  /** A vector index does not become ACTIVE before this has passed. */
  private final Countdown vectorMinimum;

  /** What operators call the index that a job backfills. */
  record Names(String account, String table, String index) {
    private static final Layout<Names> LAYOUT =
        fields ->
            new Names(
                fields.required("account", TEXT, Names::account),
                fields.required("table", TEXT, Names::table),
                fields.required("index", TEXT, Names::index));
  }

  /** Identifies the index that a job backfills. */
  record Payload(String instance, TableId table, int space, Names names) {
    private static final RecordCodec<Payload> CODEC =
        RecordCodec.json(
            "backfill job",
            fields ->
                new Payload(
                    fields.required("instance", TEXT, Payload::instance),
                    fields.required("table", TABLE_ID, Payload::table),
                    fields.required("space", INT, Payload::space),
                    fields.required("names", FieldType.objectOf(Names.LAYOUT), Payload::names)));

    Payload {
      Objects.requireNonNull(instance, "instance");
      Objects.requireNonNull(table, "table");
    }

    Bytes encode() {
      return CODEC.encode(this);
    }

    static Payload decode(Bytes encoded) {
      return CODEC.decode(encoded);
    }
  }

  /**
   * Where a backfill resumes.
   *
   * @param watermarks one for each parallel writer
   */
  record Checkpoint(EntryKey from, List<Long> watermarks, long items) {

    static final RecordCodec<Checkpoint> CODEC =
        RecordCodec.json(
            "backfill checkpoint",
            fields ->
                new Checkpoint(
                    fields.required("from", HEX_KEY, Checkpoint::from),
                    fields.required("watermarks", FieldType.listOf(LONG), Checkpoint::watermarks),
                    fields.required("items", LONG, Checkpoint::items)));
  }

  BackfillJobHandler(
      BackendDirectory backends,
      JobBudget budget,
      Metadata metadata,
      TableDirectory tables,
      TableSizes sizes,
      Payload payload,
      Countdown vectorMinimum) {
    this.backends = backends;
    this.budget = budget;
    this.metadata = metadata;
    this.tables = tables;
    this.sizes = sizes;
    this.payload = payload;
    this.vectorMinimum = vectorMinimum;
  }

  @Override
  public JobResult run(Attempt attempt) {
    var backfill =
        new IndexBackfill(backends, budget, payload.instance(), payload.table(), payload.space());
    if (!attempt.lastCheckpoint().isEmpty()) {
      Checkpoint last = Checkpoint.CODEC.decode(attempt.lastCheckpoint());
      backfill.resumeAt(last.from(), last.watermarks(), last.items());
    }
    // Each attempt estimates the total anew.
    attempt.report(new Work(backfill.itemsScanned(), 0));
    while (scanInTurn(attempt, backfill)) {
      while (isVectorIndex(backfill) && !vectorMinimum.hasPassed()) {
        attempt.throttle(Collections.min(List.of(vectorMinimum.remaining(), LONGEST_SLEEP)));
      }
      if (activate(attempt, backfill)) {
        return new JobResult.Done(Bytes.utf8("filled"));
      }
      checkpoint(attempt, backfill, 0);
    }
    return new JobResult.Done(OBSOLETE);
  }

  private boolean isVectorIndex(IndexBackfill backfill) {
    return Objects.requireNonNull(backfill.table()).definition().indexes().stream()
        .anyMatch(index -> index.space() == payload.space() && index.vector() != null);
  }

  /** Scans while it holds one of the instance's slots for transfers. */
  private boolean scanInTurn(Attempt attempt, IndexBackfill backfill) {
    try (var slot =
        budget.claim(Category.TRANSFER, () -> "backfill of " + payload.names().table())) {
      attempt.acquire(slot, payload.instance());
      return scan(attempt, backfill);
    }
  }

  /** Indexes the remaining items. Returns false if the index needs no backfill any more. */
  private boolean scan(Attempt attempt, IndexBackfill backfill) {
    while (true) {
      long itemsBefore = backfill.itemsScanned();
      switch (likeRequest(attempt, () -> backfill.step(isAlone()))) {
        case MORE -> checkpoint(attempt, backfill, backfill.itemsScanned());
        case COMPLETE -> {
          // Confirms that this server still owns the job. The key is still that of the last page,
          // whose repetition must not look like progress.
          checkpoint(attempt, backfill, itemsBefore);
          return true;
        }
        case OBSOLETE -> {
          return false;
        }
      }
    }
  }

  /** Stores the scan's position, with the number of items before its key. */
  private void checkpoint(Attempt attempt, IndexBackfill backfill, long items) {
    long total = attempt.work().total();
    attempt.report(new Work(backfill.itemsScanned(), total > 0 ? total : estimateItems(backfill)));
    // Resting would let the writers get further ahead.
    attempt.yieldTo(backfill.isFollowingWriters() ? List.of() : List.of(payload.instance()));
    EntryKey from = backfill.nextKey();
    attempt.checkpoint(
        from == null
            ? Bytes.EMPTY
            : Checkpoint.CODEC.encode(new Checkpoint(from, backfill.watermarks(), items)));
  }

  /** Does some work in one of the places that the instance's bulkhead has for requests. */
  private <T> T likeRequest(Attempt attempt, Supplier<T> work) {
    Bulkhead bulkhead = backends.bulkhead(payload.instance());
    while (!bulkhead.tryEnter()) {
      attempt.throttle(THROTTLE_DELAY);
    }
    try {
      return work.get();
    } finally {
      bulkhead.exit();
    }
  }

  private boolean isAlone() {
    return !backends.isShared(payload.instance())
        || !metadata.call(CoordinationStore::hasOtherServers);
  }

  /** Has the table measured in the background, and returns 0 until the result is there. */
  private long estimateItems(IndexBackfill backfill) {
    return Optional.ofNullable(backfill.table())
        .flatMap(table -> sizes.of(table, Deadline.after(Duration.ZERO)))
        .map(measured -> measured.items().entries())
        .orElse(0L);
  }

  /** Marks the index ACTIVE. Returns false if the scan must restart, because commits were lost. */
  private boolean activate(Attempt attempt, IndexBackfill backfill) {
    while (true) {
      try {
        return likeRequest(attempt, () -> activateUnlessLost(backfill));
      } catch (StaleRevisionException definitionChanged) {
        attempt.checkpoint(attempt.lastCheckpoint());
      }
    }
  }

  private boolean activateUnlessLost(IndexBackfill backfill) {
    Flush.run(backends, payload.instance(), defaultDeadline());
    try (Lease<StorageEngine> lease = backends.lease(payload.instance())) {
      StorageEngine storage = lease.service();
      StoredTable stored = storage.describe(payload.table(), defaultDeadline()).orElse(null);
      if (stored == null || stored.state() != TableState.LIVE) {
        return true;
      }
      TableDefinition definition = TableDocument.decode(stored.document());
      TableDefinition next = activated(definition);
      if (next.equals(definition)) {
        return true;
      }
      if (backfill.checkWatermark(storage, stored).isEmpty()) {
        return false;
      }
      StoredTable updated =
          storage.alter(
              payload.table(),
              stored.revision(),
              TableDocument.encode(next),
              next.spaces(),
              defaultDeadline());
      tables.update(updated, payload.instance());
      return true;
    }
  }

  private TableDefinition activated(TableDefinition definition) {
    Optional<TimeToLive> ttl = definition.setting(TimeToLive.SETTING);
    if (ttl.isPresent() && ttl.get().space() == payload.space()) {
      return definition.with(TimeToLive.SETTING, ttl.get().backfilled());
    }
    return definition.withIndexes(
        definition.indexes().stream().map(this::activated).toList(), definition.nextSpace());
  }

  private IndexDefinition activated(IndexDefinition index) {
    return index.space() == payload.space() && index.status() == IndexStatus.CREATING
        ? index.with(IndexStatus.ACTIVE, false)
        : index;
  }

  private static Deadline defaultDeadline() {
    return Deadline.after(TIMEOUT);
  }
}
