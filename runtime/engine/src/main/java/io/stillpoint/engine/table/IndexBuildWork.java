package io.stillpoint.engine.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.admin.PollerStatus;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Bulkhead;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.index.IndexBuild;
import io.stillpoint.engine.job.Work;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.CanonicalJson;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The build of one index: its pages, then the definition that says ACTIVE. The progress lies on the
 * home instance; it has the epoch of the table's instance, whose database may have gone back
 * meanwhile, to a backup or a standby that was behind. Then the build begins anew.
 */
final class IndexBuildWork implements Work {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration CROWDED = Duration.ofMillis(20);

  private final BackendDirectory backends;
  private final TableDirectory tables;
  private final Subject subject;
  private final boolean apart;
  private final IndexBuild pages;

  /** Under which the pages were put; empty if nothing tells. */
  private String epoch;

  private volatile boolean filled;

  /** What a job is about. */
  record Subject(String instance, TableId table, int space) {
    Subject {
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

    static Subject decode(Bytes payload) {
      Map<String, AttributeValue> item = CanonicalJson.decodeItem(payload);
      return new Subject(
          ((AttributeValue.S) item.get("instance")).value(),
          TableId.of(((AttributeValue.S) item.get("table")).value()),
          ((AttributeValue.N) item.get("space")).value().intValueExact());
    }
  }

  /**
   * @param apart whether the table's instance can lose commits that the progress counts on
   * @param progress as {@link #more} wrote it; empty at the beginning
   */
  IndexBuildWork(
      BackendDirectory backends,
      TableDirectory tables,
      Subject subject,
      boolean apart,
      Bytes progress) {
    this.backends = backends;
    this.tables = tables;
    this.subject = subject;
    this.apart = apart;
    EntryKey from = null;
    epoch = "";
    if (!progress.isEmpty()) {
      Map<String, AttributeValue> item = CanonicalJson.decodeItem(progress);
      from = new EntryKey(bytes(item, "partition"), bytes(item, "sort"));
      epoch = item.get("epoch") instanceof AttributeValue.S text ? text.value() : "";
    }
    pages = new IndexBuild(backends, subject.instance(), subject.table(), subject.space(), from);
  }

  private static Bytes bytes(Map<String, AttributeValue> item, String name) {
    return ((AttributeValue.B) item.get(name)).value();
  }

  private Step more() {
    EntryKey from = pages.from();
    return new Step.More(
        from == null
            ? Bytes.EMPTY
            : CanonicalJson.encode(
                Map.of(
                    "partition", AttributeValue.b(from.partition()),
                    "sort", AttributeValue.b(from.sort()),
                    "epoch", AttributeValue.s(epoch))));
  }

  /**
   * For operators.
   *
   * @param problem empty, or why it waits
   */
  PollerStatus.Build shown(String problem) {
    IndexBuild.Subject names = pages.subject();
    return new PollerStatus.Build(
        subject.instance(),
        names == null ? subject.table().toString() : names.table(),
        names == null ? "" : names.index(),
        pages.items(),
        !problem.isEmpty() ? "WAITING" : filled ? "ENDING" : "FILLING",
        problem);
  }

  @Override
  public Step step() {
    Bulkhead bulkhead = backends.bulkhead(subject.instance());
    if (!bulkhead.tryEnter()) {
      return new Step.Crowded(CROWDED);
    }
    try {
      String now = epoch();
      if (!now.equals(epoch)) {
        pages.restart();
        filled = false;
        epoch = now;
      }
      if (filled) {
        return activate();
      }
      IndexBuild.Step step = pages.step();
      if (step == IndexBuild.Step.GONE) {
        return new Step.Done(Bytes.utf8("gone"));
      }
      // Filled, it asks once more whether the job is its own: only an owner activates.
      filled = step == IndexBuild.Step.FILLED;
      return more();
    } finally {
      bulkhead.exit();
    }
  }

  /** Another one after the instance's database may have lost commits. */
  private String epoch() {
    if (!apart || !backends.coordinates(subject.instance())) {
      return "";
    }
    try (Lease<CoordinationStore> lease = backends.leaseCoordination(subject.instance())) {
      return lease.service().epoch(soon()).incarnation();
    }
  }

  /** Makes the filled index ACTIVE, unless the definition changed meanwhile. */
  private Step activate() {
    try (Lease<StorageEngine> lease = backends.lease(subject.instance())) {
      Optional<StoredTable> stored = lease.service().describe(subject.table(), soon());
      if (stored.isPresent() && stored.get().state() == TableState.LIVE) {
        TableDefinition definition = TableDocument.decode(stored.get().document());
        TableDefinition next = activated(definition);
        if (!next.equals(definition)) {
          StoredTable now =
              lease
                  .service()
                  .alter(
                      subject.table(),
                      stored.get().revision(),
                      TableDocument.encode(next),
                      next.spaces(),
                      soon());
          tables.changed(now, subject.instance());
        }
      }
      return new Step.Done(Bytes.utf8("filled"));
    } catch (StaleRevisionException e) {
      return more();
    }
  }

  private TableDefinition activated(TableDefinition definition) {
    return definition.withIndexes(
        definition.indexes().stream().map(this::activated).toList(), definition.nextSpace());
  }

  private IndexDefinition activated(IndexDefinition index) {
    return index.space() == subject.space() && index.status() == IndexStatus.CREATING
        ? index.with(IndexStatus.ACTIVE, false)
        : index;
  }

  private static Deadline soon() {
    return Deadline.after(PATIENCE);
  }
}
