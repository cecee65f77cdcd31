package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.codec.Golden.KEY;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.engine.job.transfer.Cursor;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class SwapProgressGoldenTest {

  private static SwapProgress decode(String file) {
    return SwapProgress.of(
        new SwapRecord.Member(
            "Music", TABLE_ID, "left", "right", SwapPhase.COPYING, Golden.read(file)));
  }

  private static List<Long> counters(SwapProgress p) {
    return List.of(
        p.watermark,
        p.done,
        p.total,
        p.millis,
        p.items,
        p.bytes,
        p.replicated,
        (long) p.failedCutovers,
        p.pauses,
        p.pauseMillis);
  }

  @Test
  void checkpoint() {
    Golden.assertSameBytes(
        "swap-checkpoint.json",
        new SwapCheckpoint("Swap to right", Golden.ACCOUNT, "Music", 3, "p"),
        SwapCheckpoint.CODEC);
  }

  @Test
  void progress() {
    SwapProgress progress = decode("swap-progress.json");
    assertEquals("r1", progress.run);
    assertEquals(new Cursor(1, KEY), progress.cursor);
    assertEquals(List.of(2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 11L), counters(progress));
    assertEquals(Golden.read("swap-progress.json").utf8(), progress.encode().utf8());
  }
}
