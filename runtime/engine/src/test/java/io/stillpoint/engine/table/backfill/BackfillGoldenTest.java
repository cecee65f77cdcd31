package io.stillpoint.engine.table.backfill;

import static io.stillpoint.engine.codec.Golden.KEY;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertReads;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import io.stillpoint.engine.table.backfill.BackfillJobHandler.Checkpoint;
import io.stillpoint.engine.table.backfill.BackfillJobHandler.Payload;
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
    assertSameBytes("backfill-checkpoint.json", new Checkpoint(KEY, 6L, null), Checkpoint.CODEC);
    assertReads(
        "backfill-checkpoint.earlier.json",
        new Checkpoint(KEY, null, null),
        Checkpoint.CODEC::decode);
  }
}
