package io.stillpoint.api.storage;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("DDB-5")
class StoredTableTest {
  private static final long FAR_FUTURE = 1L << 60;

  /** Far more than fit into one tick of the clock. */
  private static final int MANY_CHANGES = 1_000_000;

  @Test
  void raisesRevisionWithinOneMillisecond() {
    StoredTable table = tableAt(1);
    for (int change = 0; change < 1_000; change++) {
      StoredTable next = alter(table);
      assertTrue(next.revision() > table.revision());
      table = next;
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, FAR_FUTURE})
  void givesRestoredTableAnotherRevisionLater(long revision) {
    StoredTable restored = tableAt(revision);
    long undone = alter(restored).revision();

    assertTrue(
        LongStream.generate(() -> alter(restored).revision())
            .limit(MANY_CHANGES)
            .anyMatch(later -> later != undone));
  }

  private static StoredTable tableAt(long revision) {
    return StoredTable.created(
        new NewTable(TableId.random(), "0", "Orders", Set.of(), Bytes.EMPTY, revision));
  }

  private static StoredTable alter(StoredTable table) {
    return table.altered(table.revision(), table.document(), table.spaces());
  }
}
