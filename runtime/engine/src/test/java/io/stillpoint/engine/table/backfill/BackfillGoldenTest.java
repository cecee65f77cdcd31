package io.stillpoint.engine.table.backfill;

import static io.stillpoint.engine.codec.Golden.KEY;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import io.stillpoint.engine.codec.Golden;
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
        new Payload(
            "left", TABLE_ID, 17, new BackfillJobHandler.Names(Golden.ACCOUNT, "Music", "byYear")),
        Payload::decode,
        Payload::encode);
  }

  @Test
  void checkpoint() {
    assertSameBytes(
        "backfill-checkpoint.json", new Checkpoint(KEY, List.of(6L, 5L, 0L), 7), Checkpoint.CODEC);
  }
}
