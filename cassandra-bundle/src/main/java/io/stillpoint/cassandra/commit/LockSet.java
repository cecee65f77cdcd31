package io.stillpoint.cassandra.commit;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.Request;
import io.stillpoint.cassandra.layout.DeletionMarkers;
import io.stillpoint.cassandra.layout.Partition;
import io.stillpoint.cassandra.layout.RowKey;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The intents for one partition that one lightweight transaction locks or unlocks. */
record LockSet(Bytes lock, List<Intent> intents) {
  private static final int MAX_ROWS = 100;
  private static final long MAX_BYTES = 1 << 20;

  static final String UNLOCKED = "lock IN (null, 0x)";

  private static final String HELD = "lock = ?";
  private static final Cql LOCK =
      Cql.lwt("lock", "UPDATE %s SET lock = ?, intent = ?" + RowKey.WHERE + " IF " + UNLOCKED);
  private static final Cql RELEASE =
      Cql.lwt("release", "DELETE lock, intent FROM %s" + RowKey.WHERE + " IF " + HELD);

  /** Releasing the lock of an absent entry leaves tombstones too. */
  private static final Cql RELEASE_AND_MARK =
      Cql.lwt(
          "release",
          "UPDATE %s USING TTL "
              + DeletionMarkers.TTL_SECONDS
              + " SET intent = 0x, lock = null"
              + RowKey.WHERE
              + " IF "
              + HELD);

  /** Partitions intents that are sorted by row. */
  static List<LockSet> of(BatchId batch, List<Intent> intents) {
    Bytes lock = batch.encode();
    List<LockSet> lockSets = new ArrayList<>();
    LockSet lockSet = null;
    long bytes = 0;
    for (Intent intent : intents) {
      if (lockSet == null
          || !lockSet.partition().equals(intent.row().partition())
          || lockSet.intents.size() == MAX_ROWS
          || bytes >= MAX_BYTES) {
        lockSet = new LockSet(lock, new ArrayList<>());
        lockSets.add(lockSet);
        bytes = 0;
      }
      lockSet.intents.add(intent);
      bytes += intent.bytes();
    }
    return lockSets;
  }

  /**
   * Executes a request for each lock set, and returns the lock sets whose condition failed. Lock
   * sets run concurrently unless they share a partition.
   */
  static List<LockSet> execute(
      Database database,
      List<LockSet> lockSets,
      Function<LockSet, Request> request,
      Deadline deadline) {
    List<LockSet> refused = new ArrayList<>();
    for (int from = 0, to = 1; to <= lockSets.size(); to++) {
      if (to == lockSets.size()
          || lockSets.get(to).partition().equals(lockSets.get(to - 1).partition())) {
        for (AsyncResultSet reply :
            database.executeAll(
                lockSets.subList(from, to).stream().map(request).toList(), deadline)) {
          if (!reply.wasApplied()) {
            refused.add(lockSets.get(from));
          }
          from++;
        }
      }
    }
    return refused;
  }

  private Partition partition() {
    return intents.get(0).row().partition();
  }

  List<RowKey> rows() {
    return intents.stream().map(Intent::row).toList();
  }

  Request lockRequest() {
    return Request.batch(
        intents.stream()
            .map(intent -> intent.row().bind(LOCK, List.of(lock, intent.encode()), List.of()))
            .toList());
  }

  /** Returns the request that carries out the intents and unlocks their rows. */
  Request publishRequest() {
    return Request.batch(intents.stream().map(this::publish).toList());
  }

  private Request publish(Intent intent) {
    if (intent.kind() != Change.Kind.CHECK) {
      return intent.carryOutIf("publish", HELD, List.of(lock));
    }
    Cql release = DeletionMarkers.isMarked(intent.row()) ? RELEASE_AND_MARK : RELEASE;
    return intent.row().bind(release, List.of(), List.of(lock));
  }
}
