package io.stillpoint.backup;

import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;

import io.stillpoint.backup.verify.Verification;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class BackupJobGoldenTest {

  private static final Verification RESULT =
      new Verification(TABLE_ID, true, day(1), 3, 2, 1, List.of("first", "second"));

  @Test
  void verification() {
    assertSameBytes("verification.json", RESULT, Verification.CODEC);
  }

  @Test
  void verificationCheckpoint() {
    assertSameBytes(
        "verification-checkpoint.json",
        new VerifyHandler.Progress("16/70000073", 4, 5, RESULT),
        VerifyHandler.Progress.CODEC);
  }
}
