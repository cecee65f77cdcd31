package io.stillpoint.engine.table.backfill;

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
import io.stillpoint.engine.catalog.StoredFields;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.job.JobHandler;
import io.stillpoint.engine.job.transfer.Flush;
import io.stillpoint.engine.job.transfer.Watermark;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TimeToLive;
import java.time.Duration;
import java.util.List;
import java.util.Map;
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
    Payload {
      Objects.requireNonNull(instance, "instance");
      Objects.requireNonNull(table, "table");
    }

    Bytes encode() {
      return CanonicalJson.encode(
          Map.of(
              "instance", AttributeValue.s(instance),
              "table", AttributeValue.s(table.toString()),
              "space", AttributeValue.n(space)));
    }

    static Payload decode(Bytes encoded) {
      Map<String, AttributeValue> item = CanonicalJson.decodeItem(encoded);
      return new Payload(
          StoredFields.text(item, "instance"),
          TableId.of(StoredFields.text(item, "table")),
          Math.toIntExact(StoredFields.number(item, "space")));
    }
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
      Map<String, AttributeValue> item = CanonicalJson.decodeItem(progress);
      // A checkpoint of version 0.1 has no watermark and cannot be validated.
      if (item.get("watermark") instanceof AttributeValue.N number) {
        from =
            new EntryKey(StoredFields.bytes(item, "partition"), StoredFields.bytes(item, "sort"));
        watermark = number.value().longValueExact();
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
            : CanonicalJson.encode(
                Map.of(
                    "partition", AttributeValue.b(from.partition()),
                    "sort", AttributeValue.b(from.sort()),
                    "watermark", AttributeValue.n(backfill.watermark()))));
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
