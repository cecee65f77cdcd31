package io.stillpoint.engine.table.backfill;

import static io.stillpoint.engine.codec.Golden.KEY;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertReads;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import io.stillpoint.engine.table.backfill.BackfillJobHandler.Checkpoint;
import io.stillpoint.engine.table.backfill.BackfillJobHandler.Payload;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class BackfillGoldenTest {

  @Test
  void payload() {
    assertSameBytes(
        "backfill-job.json",
        new Payload("left", TABLE_ID, 17, null),
        Payload::decode,
        Payload::encode);
  }

  @Test
  void checkpoint() {
    assertSameBytes(
        "backfill-checkpoint.parallel.json",
        new Checkpoint(KEY, 6L, 7L, List.of(5L, 0L)),
        Checkpoint.CODEC);
    assertSameBytes(
        "backfill-checkpoint.json", new Checkpoint(KEY, 6L, null, null), Checkpoint.CODEC);
    assertReads(
        "backfill-checkpoint.earlier.json",
        new Checkpoint(KEY, null, null, null),
        Checkpoint.CODEC::decode);
  }
}
