package io.stillpoint.engine.job.transfer;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class WatermarkGoldenTest {

  @Test
  void watermark() {
    assertSameBytes("watermark.json", new Watermark.Mark("r1", 42), Watermark.Mark.CODEC);
  }
}
