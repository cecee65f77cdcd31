package io.stillpoint.mongodb.snapshot;

import static io.stillpoint.mongodb.database.Documents.document;

import com.mongodb.MongoException;
import io.stillpoint.api.error.TableInUseException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.mongodb.catalog.Catalog;
import io.stillpoint.mongodb.catalog.Fence;
import io.stillpoint.mongodb.catalog.TableRecord;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.ReadView;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.support.concurrent.Permits;
import io.stillpoint.support.snapshot.PagedSnapshot;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.bson.BsonTimestamp;
import org.jspecify.annotations.Nullable;

/** Opens table snapshots on one open {@link Database}. Thread-safe. */
public final class MongoSnapshots implements SnapshotEngine {
  private record Definition(TableRecord record, BsonTimestamp time) {}

  private final Database database;
  private final Permits permits;
  private final StepListener steps;
  private final Set<MongoSnapshot> open = ConcurrentHashMap.newKeySet();
  private volatile @Nullable String abortReason;

  public MongoSnapshots(Database database, Permits permits, StepListener steps) {
    this.database = database;
    this.permits = permits;
    this.steps = steps;
  }

  @Override
  public TableSnapshot openTableSnapshot(String accountId, String tableName, Deadline deadline) {
    Runnable releasePermit = permits.take(Permits.Kind.SNAPSHOT);
    try {
      Definition definition =
          database
              .calls()
              .run(
                  deadline,
                  call ->
                      database.read(
                          true,
                          deadline,
                          view -> {
                            view.prepare(
                                reader -> askAllShards(reader, accountId, tableName, deadline));
                            return readDefinition(view, accountId, tableName);
                          }));
      steps.beforeItems();
      MongoSnapshot snapshot =
          new MongoSnapshot(
              database,
              definition.record(),
              definition.time(),
              steps.pageEntries(),
              ended -> {
                open.remove(ended);
                releasePermit.run();
              });
      open.add(snapshot);
      if (abortReason != null) {
        abort(abortReason);
      }
      return snapshot;
    } catch (RuntimeException | Error e) {
      releasePermit.run();
      throw e;
    }
  }

  /** Queries the catalog and every shard of a table, so that the snapshot follows their writes. */
  private void askAllShards(DocumentReader reader, String account, String name, Deadline deadline) {
    Catalog.findByName(reader, account, name);
    database
        .read(true, deadline, view -> Catalog.findByName(view, account, name))
        .ifPresent(record -> reader.query(document("find", record.collection(), "limit", 1)));
  }

  private Definition readDefinition(ReadView view, String account, String name) {
    try {
      TableRecord record =
          Catalog.findByName(view, account, name)
              .orElseThrow(() -> new TableNotFoundException("Table " + name + " does not exist."));
      steps.afterDefinitionRead();
      if (record.isDeleting()) {
        throw new TableInUseException("Table " + name + " is DELETING.");
      }
      if (!Fence.holds(view, record)) {
        throw Fence.mismatch(record);
      }
      return new Definition(record, view.fixedTime());
    } catch (MongoException e) {
      throw MongoSnapshot.explainExpiry(name, e);
    }
  }

  /** Ends all current and future snapshots. Does not block. */
  public void abort(String reason) {
    abortReason = reason;
    open.forEach(snapshot -> snapshot.end(PagedSnapshot.End.CLOSED, reason));
  }
}
