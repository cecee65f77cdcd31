package io.stillpoint.migration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.migration.ScanProgress.Segment;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens checkpoints as the first version of their format stored them. */
@Tag("BKP-10")
class CheckpointFormatTest {
  private static final String STORED =
      """
      {"phase":"%s","stopped":%s,"problem":"","source":"http://source/Orders","notes":"",
       "sourceId":"id/1","streamArn":"arn:s","listed":"2026-01-01T00:00:05Z",
       "synced":"1970-01-01T00:00:00Z","dirty":true,
       "segments":"done\\n{\\"k\\":{\\"N\\":\\"7\\"}}\\n\\ndone","parts":0,"offset":0,
       "scanStarted":"2026-01-01T00:00:00Z","scanned":70,"total":120,"comparing":%s,
       "differences":3,"compared":"1970-01-01T00:00:00Z","quietSeconds":%d,
       "finishExpires":"1970-01-01T00:00:00Z",
       "shards":[{"id":"0","parent":"","status":"OPEN","position":"2026-01-01T00:00:00Z",
         "readTo":"2026-01-01T00:00:05Z","sequence":"9","iterator":"i","emptyPagesNeeded":0}]}
      """;

  /** Decodes a stored record, and passes it through the current encoder. */
  private static Checkpoint open(String phase, boolean stopped, boolean comparing, int quiet) {
    Bytes stored = Bytes.utf8(STORED.formatted(phase, stopped, comparing, quiet));
    return CheckpointFormat.decode(
        CheckpointFormat.encode(CheckpointFormat.decode(stored, false)), false);
  }

  @ParameterizedTest
  @CsvSource({
    "COPYING, false, false, 0, COPYING",
    "COPYING, false, true, 0, COPYING",
    "COPYING, true, false, 0, STOPPED",
    "CATCHING_UP, false, false, 0, CATCHING_UP",
    "CATCHING_UP, false, true, 0, COMPARING",
    "FOLLOWING, false, false, 0, FOLLOWING",
    "FOLLOWING, false, true, 0, COMPARING",
    "FOLLOWING, false, false, 2, FINISHING",
    "FOLLOWING, true, true, 0, STOPPED"
  })
  void opensEachState(String phase, boolean stopped, boolean comparing, int quiet, String state) {
    Checkpoint checkpoint = open(phase, stopped, comparing, quiet);
    assertEquals(state, checkpoint.state().shown().name());
    assertEquals(phase.equals("COPYING"), checkpoint.firstCopy() != null);
    assertEquals(70, checkpoint.scanned());
    assertEquals("0", checkpoint.stream().shards().get(0).id);
    assertEquals(new Checkpoint.Backlog(null, true), checkpoint.backlog());
    assertNull(checkpoint.compared());
  }

  @Test
  void refusesANewerFormat() {
    Bytes stored = Bytes.utf8("{\"format\":3}");
    Exception refusal =
        assertThrows(UnreadableRecordException.class, () -> CheckpointFormat.decode(stored, false));
    assertTrue(refusal.getMessage().contains("Use a newer Stillpoint"), refusal.getMessage());
  }

  @Test
  void resumesAStoppedCopyAndThenClosesItsGap() {
    Instant now = Instant.parse("2026-01-02T00:00:00Z");
    Checkpoint checkpoint = open("COPYING", true, false, 0);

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
