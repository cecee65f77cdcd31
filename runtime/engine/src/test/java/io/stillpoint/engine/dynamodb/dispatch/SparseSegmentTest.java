package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a Scan segment whose items are too far apart for the backend to find within a request. */
@Tag("DDB-3")
class SparseSegmentTest {
  private static final int TOTAL = 1_000_000;

  @Test
  void returnsPartialPagesInsteadOfFailing() {
    try (Sqlite sqlite = Sqlite.inMemory();
        Server writer = new Server(sqlite.storage())) {
      StoredTable table = writer.create("tab", false);
      // These items fill more than one backend read.
      for (int i = 0; i < 6; i++) {
        writer.ok(
            "PutItem",
            "{'TableName':'tab','Item':{'h':{'S':'a%d'},'v':{'S':'%s'}}}"
                .formatted(i, "x".repeat(300_000)));
      }
      writer.ok("PutItem", "{'TableName':'tab','Item':{'h':{'S':'z'}}}");
      long segment =
          (Integer.toUnsignedLong(EntryHeader.segmentHash(Bytes.utf8("z"))) * TOTAL) >>> 32;

      try (Server server = new Server(slowOnFirstPage(sqlite.storage()))) {
        server.route(table, Server.INSTANCE);
        String first = server.ok("Scan", scan(segment, ""));
        String prefix = "{'Items':[],'Count':0,'ScannedCount':0,'LastEvaluatedKey':";
        assertTrue(first.startsWith(prefix), first);

        String start =
            ",'ExclusiveStartKey':" + first.substring(prefix.length(), first.length() - 1);
        assertEquals(
            "{'Items':[{'h':{'S':'z'}}],'Count':1,'ScannedCount':1}",
            server.ok("Scan", scan(segment, start)));
        assertEquals(400, server.send("Scan", scan(segment + 1, start)).status());
      }
    }
  }

  /** Makes the first read time out, and the second use most of the remaining time. */
  private static StorageEngine slowOnFirstPage(StorageEngine storage) {
    FaultyStorage faulty = new FaultyStorage(storage);
    AtomicInteger reads = new AtomicInteger();
    faulty.beforeRange =
        (real, deadline) -> {
          int read = reads.incrementAndGet();
          if (read == 1) {
            stall(deadline, Duration.ZERO);
            throw new TransientException("timed out");
          }
          if (read == 2) {
            stall(deadline, Duration.ofSeconds(1));
          }
        };
    return faulty;
  }

  private static void stall(Deadline deadline, Duration remaining) {
    while (deadline.remainingNanos() > remaining.toNanos()) {
      LockSupport.parkNanos(deadline.remainingNanos() - remaining.toNanos());
    }
  }

  private static String scan(long segment, String more) {
    return "{'TableName':'tab','TotalSegments':%d,'Segment':%d%s}".formatted(TOTAL, segment, more);
  }
}
