package io.stillpoint.migration;

import static io.stillpoint.engine.codec.Golden.ACCOUNT;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class MigrationGoldenTest {

  @Test
  void payload() {
    assertSameBytes(
        "migration-job.txt",
        new MigrationJobs.Target(ACCOUNT, "Music", TABLE_ID),
        MigrationJobs.Target.CODEC);
  }
}
