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
import io.stillpoint.engine.admin.Problem;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.JobBudget.Category;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.transfer.Flush;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TimeToLive;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Backfills one index page by page, then marks it ACTIVE.
 *
 * <p>The checkpoint lives in the metadata store, so it survives if the table's database is restored
 * from a backup or fails over to a lagging standby. It therefore includes a {@link Watermark}, and
 * the backfill restarts if the table's data is behind it.
 */
final class BackfillJobHandler implements JobHandler {
  /** The result of a job whose index was deleted, or needed no backfill any more. */
  static final Bytes OBSOLETE = Bytes.utf8("gone");

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration THROTTLE_DELAY = Duration.ofMillis(20);

  private final BackendDirectory backends;
  private final Metadata metadata;
  private final TableDirectory tables;
  private final TableSizes sizes;
  private final Payload payload;

  private final IndexBackfill backfill;

  private final JobBudget.Claim claim;
  private boolean complete;
  private boolean awaitingSlot;

  /** The items before the checkpoint's key. A repeated last page must not look like progress. */
  private long checkpointedItems;

  /** The estimated number of items in the table, or 0 until it is known. */
  private long totalItems;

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

  /**
   * Creates a handler that resumes from a checkpoint.
   *
   * @param progress the value from {@link #checkpoint}, or empty for a new job
   */
  BackfillJobHandler(
      BackendDirectory backends,
      JobBudget budget,
      Metadata metadata,
      TableDirectory tables,
      TableSizes sizes,
      Payload payload,
      Bytes progress) {
    this.metadata = metadata;

    this.backends = backends;
    this.tables = tables;
    this.sizes = sizes;
    this.payload = payload;
    claim = budget.claim(Category.TRANSFER, () -> "backfill of " + payload.names().table());

    EntryKey from = null;
    List<Long> watermarks = List.of();
    if (!progress.isEmpty()) {
      Checkpoint checkpoint = Checkpoint.CODEC.decode(progress);
      from = checkpoint.from();
      watermarks = checkpoint.watermarks();
      checkpointedItems = checkpoint.items();
    }
    backfill =
        new IndexBackfill(backends, budget, payload.instance(), payload.table(), payload.space());
    backfill.resumeAt(from, watermarks, checkpointedItems);
  }

  private Step checkpoint() {
    if (!complete) {
      checkpointedItems = backfill.itemsScanned();
    }
    EntryKey from = backfill.nextKey();
    List<Long> watermarks = backfill.watermarks();
    return new Step.More(
        from == null
            ? Bytes.EMPTY
            : Checkpoint.CODEC.encode(new Checkpoint(from, watermarks, checkpointedItems)));
  }

  /** Returns whether only the activation of the index remains. */
  boolean isScanComplete() {
    return complete;
  }

  @Override
  public Work work() {
    return new Work(backfill.itemsScanned(), totalItems);
  }

  @Override
  public Problem problem() {
    return awaitingSlot
        ? Problem.of(Problem.Code.WAITING_FOR_TURN, JobBudget.waitReason(payload.instance()))
        : Problem.NONE;
  }

  @Override
  public Step step() {
    awaitingSlot = !claim.tryAcquire(payload.instance());
    if (awaitingSlot) {
      return new Step.Queued(JobBudget.RETRY_DELAY);
    }
    Bulkhead bulkhead = backends.bulkhead(payload.instance());
    if (!bulkhead.tryEnter()) {
      return new Step.Throttled(THROTTLE_DELAY);
    }
    try {

      if (complete) {
        return activate();
      }
      IndexBackfill.Step step = backfill.step(isAlone());
      if (step == IndexBackfill.Step.OBSOLETE) {
        return new Step.Done(OBSOLETE);
      }
      // Activate in a separate step, after the runner has confirmed that it still owns the job.
      complete = step == IndexBackfill.Step.COMPLETE;
      if (!complete && totalItems == 0) {
        estimateTotal();
      }
      return checkpoint();
    } finally {
      bulkhead.exit();
    }
  }

  @Override
  public List<String> yieldsTo() {
    // Resting would let the writers get further ahead.
    return backfill.isFollowingWriters() ? List.of() : List.of(payload.instance());
  }

  private boolean isAlone() {
    return !backends.isShared(payload.instance())
        || !metadata.call(CoordinationStore::hasOtherServers);
  }

  /** Has the table measured in the background. A later step picks up the result. */
  private void estimateTotal() {
    TableInfo table = backfill.table();
    if (table != null) {
      totalItems =
          sizes
              .of(table, Deadline.after(Duration.ZERO))
              .map(measured -> measured.items().entries())
              .orElse(0L);
    }
  }

  @Override
  public void close() {
    claim.close();
  }

  /** Marks the index ACTIVE. If the definition changes concurrently, the next step retries. */
  private Step activate() {
    Flush.run(backends, payload.instance(), defaultDeadline());
    try (Lease<StorageEngine> lease = backends.lease(payload.instance())) {
      Optional<StoredTable> stored = lease.service().describe(payload.table(), defaultDeadline());
      if (stored.isPresent() && stored.get().state() == TableState.LIVE) {
        TableDefinition definition = TableDocument.decode(stored.get().document());
        TableDefinition next = activated(definition);
        if (!next.equals(definition)) {
          if (backfill.checkWatermark(lease.service(), stored.get()).isEmpty()) {
            complete = false;
            return checkpoint();
          }
          StoredTable updated =
              lease
                  .service()
                  .alter(
                      payload.table(),
                      stored.get().revision(),
                      TableDocument.encode(next),
                      next.spaces(),
                      defaultDeadline());
          tables.update(updated, payload.instance());
        }
      }
      return new Step.Done(Bytes.utf8("filled"));
    } catch (StaleRevisionException e) {
      return checkpoint();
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
