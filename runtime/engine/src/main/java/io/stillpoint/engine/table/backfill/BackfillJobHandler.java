package io.stillpoint.engine.table.backfill;

import static io.stillpoint.engine.codec.FieldType.BINARY;
import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TABLE_ID;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.Slots;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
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
import org.jspecify.annotations.Nullable;

/**
 * Backfills one index page by page, then marks it ACTIVE.
 *
 * <p>The checkpoint lives in the metadata store, so it survives if the table's database is restored
 * from a backup or fails over to a lagging standby. It therefore includes a {@link Watermark}, and
 * the backfill restarts if the table's data is behind it.
 */
final class BackfillJobHandler implements JobHandler {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration THROTTLE_DELAY = Duration.ofMillis(20);

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final Payload payload;

  private final IndexBackfill backfill;

  private final Slots.Slot slot;
  private volatile boolean complete;
  private volatile boolean awaitingSlot;

  /** The table's name, or its ID until the name is known. */
  private volatile String tableName;

  /** Identifies the index that a job backfills. */
  record Payload(String instance, TableId table, int space) {
    private static final RecordCodec<Payload> CODEC =
        RecordCodec.item(
            "backfill job",
            fields ->
                new Payload(
                    fields.required("instance", TEXT, Payload::instance),
                    fields.required("table", TABLE_ID, Payload::table),
                    fields.required("space", INT, Payload::space)));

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
   * @param watermark null in a checkpoint of version 0.1, which therefore cannot be validated
   */
  record Checkpoint(EntryKey from, @Nullable Long watermark) {
    private static final Layout<EntryKey> KEY =
        fields ->
            new EntryKey(
                fields.required("partition", BINARY, EntryKey::partition),
                fields.required("sort", BINARY, EntryKey::sort));

    static final RecordCodec<Checkpoint> CODEC =
        RecordCodec.item(
            "backfill checkpoint",
            fields ->
                new Checkpoint(
                    fields.inline(KEY, Checkpoint::from),
                    fields.optional("watermark", LONG, Checkpoint::watermark)));
  }

  /**
   * Creates a handler that resumes from a checkpoint.
   *
   * @param progress the value from {@link #checkpoint}, or empty for a new job
   */
  BackfillJobHandler(
      BackendDirectory backends, TableDirectory tables, Payload payload, Bytes progress) {

    this.backends = backends;
    this.tables = tables;
    this.payload = payload;
    tableName = payload.table().toString();
    slot = backends.slots().forJob(() -> "backfill of " + status("").table());

    EntryKey from = null;
    long watermark = 0;
    if (!progress.isEmpty()) {
      Checkpoint checkpoint = Checkpoint.CODEC.decode(progress);
      if (checkpoint.watermark() != null) {
        from = checkpoint.from();
        watermark = checkpoint.watermark();
      }
    }
    backfill = new IndexBackfill(backends, payload.instance(), payload.table(), payload.space());
    backfill.resumeAt(from, watermark);
  }

  private Step checkpoint() {
    EntryKey from = backfill.nextKey();
    return new Step.More(
        from == null
            ? Bytes.EMPTY
            : Checkpoint.CODEC.encode(new Checkpoint(from, backfill.watermark())));
  }

  /**
   * Returns the current progress. Thread-safe.
   *
   * @param failure the last failure, or empty
   */
  BackfillStatus status(String failure) {
    String problem =
        failure.isEmpty() && awaitingSlot ? Slots.waitReason(payload.instance()) : failure;
    IndexBackfill.Names names = backfill.names();
    return new BackfillStatus(
        payload.instance(),
        names == null ? tableName : names.table(),
        names == null ? "" : names.index(),
        backfill.itemsScanned(),
        !problem.isEmpty() ? "WAITING" : complete ? "ACTIVATING" : "BACKFILLING",
        problem);
  }

  @Override
  public Step step() {
    if (!slot.tryAcquire(payload.instance())) {
      return awaitSlot();
    }
    awaitingSlot = false;
    Bulkhead bulkhead = backends.bulkhead(payload.instance());
    if (!bulkhead.tryEnter()) {
      return new Step.Throttled(THROTTLE_DELAY);
    }
    try {

      if (complete) {
        return activate();
      }
      IndexBackfill.Step step = backfill.step();
      if (step == IndexBackfill.Step.OBSOLETE) {
        return new Step.Done(Bytes.utf8("gone"));
      }
      // Activate in a separate step, after the runner has confirmed that it still owns the job.
      complete = step == IndexBackfill.Step.COMPLETE;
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

  private Step awaitSlot() {
    if (!awaitingSlot) {
      try (Lease<StorageEngine> lease = backends.lease(payload.instance())) {
        lease
            .service()
            .describe(payload.table(), defaultDeadline())
            .ifPresent(table -> tableName = table.name());
      }
      awaitingSlot = true;
    }
    return new Step.Queued(Slots.RETRY_DELAY);
  }

  @Override
  public void close() {
    slot.close();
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
