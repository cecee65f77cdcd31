package io.stillpoint.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.migration.ScanProgress.Segment;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Opens stored checkpoints. */
@Tag("BKP-10")
class CheckpointFormatTest {
  @Test
  void refusesANewerFormat() {
    Bytes stored = Bytes.utf8("{\"format\":99}");
    Exception refusal =
        assertThrows(UnreadableRecordException.class, () -> CheckpointFormat.CODEC.decode(stored));
    assertTrue(refusal.getMessage().contains("start the newer version"), refusal.getMessage());
  }

  @Test
  void resumesAStoppedCopyAndThenClosesItsGap() {
    Instant now = Instant.parse("2026-01-02T00:00:00Z");
    String stored =
        Golden.read("migration-checkpoint.copying.json")
            .utf8()
            .replace("\"comparesNext\":true", "\"comparesNext\":false");
    Checkpoint stopped = CheckpointFormat.CODEC.decode(Bytes.utf8(stored));
    stopped.stop("The stream was trimmed.");
    Checkpoint checkpoint = CheckpointFormat.CODEC.decode(CheckpointFormat.CODEC.encode(stopped));

    checkpoint.resynchronize(now);

    assertEquals(
        List.of(new Segment(1, "{\"k\":{\"N\":\"7\"}}"), new Segment(2, null)),
        ((ScanProgress) checkpoint.currentPass()).openSegments());
    checkpoint.completeCopy(now);
    checkpoint.advanceTo(now);
    assertEquals("COMPARING", checkpoint.state().shown().name());
    assertNull(checkpoint.backlog().synced());
  }
}
