package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryHeader;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Fetch;
import io.stillpoint.api.storage.KeyRange;
import io.stillpoint.api.storage.RangeRequest;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the cost of a segment. */
@Tag("DDB-3")
@Tag("ci")
class SegmentIndexTest extends TableFixture {
  private static final KeyRange.Segment SEGMENT = new KeyRange.Segment(2, 5);

  static Entry entry(EntryKey key) {
    ByteBuffer value = ByteBuffer.allocate(EntryHeader.LENGTH);
    EntryHeader.of(1, key.partition()).write(value);
    return new Entry(key, WriteId.fresh(), Bytes.wrap(value.array()));
  }

  private List<Entry> scan(int limit) {
    RangeRequest request =
        new RangeRequest(
            table.at(),
            Spaces.ITEMS,
            new KeyRange.OfSpace(null, SEGMENT),
            limit,
            1 << 20,
            Fetch.VALUES,
            true);
    return Stages.await(storage.range(request, deadline())).entries();
  }

  @Test
  void readsOnlyItsPage() {
    List<Entry> entries = IntStream.range(1000, 4000).mapToObj(i -> entry(key("k" + i))).toList();
    List<Entry> expected = entries.stream().filter(entry -> SEGMENT.contains(entry.key())).toList();
    storage.load(table.at(), Spaces.ITEMS, entries, deadline());
    AtomicReference<BsonDocument> indexed = new AtomicReference<>();
    onReply =
        (command, reply) -> {
          if (command.isString("hint")) {
            indexed.set(command.clone());
          }
        };
    // Each scan must succeed in time, however long the index takes to build.
    Deadline built = Deadline.after(Duration.ofMinutes(5));
    while (indexed.get() == null) {
      assertFalse(built.hasPassed(), "no scan used the index");
      assertEquals(expected.subList(0, 10), scan(10));
    }
    indexed.get().remove("readConcern");
    BsonDocument stats =
        direct()
            .runCommand(new BsonDocument("explain", indexed.get()), BsonDocument.class)
            .getDocument("executionStats");
    assertTrue(
        stats.getNumber("totalKeysExamined").intValue()
            < 150 * (cluster() == null ? 1 : cluster().shards().size()),
        stats::toJson);
    assertEquals(expected, scan(3000));
  }
}
