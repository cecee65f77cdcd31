package io.stillpoint.backup.verify;

import static io.stillpoint.engine.codec.Golden.KEY;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class TableCheckGoldenTest {
  @Test
  void position() {
    assertSameBytes("verification-position.txt", new ScanPosition(16, KEY), ScanPosition.CODEC);
  }
}
