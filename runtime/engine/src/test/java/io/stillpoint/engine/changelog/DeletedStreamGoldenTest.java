package io.stillpoint.engine.changelog;

import static io.stillpoint.engine.codec.Golden.TABLE;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class DeletedStreamGoldenTest {

  @Test
  void streamOfADeletedTable() {
    assertSameBytes(
        "deleted-stream.json", new DeletedStreams.Row("left", TABLE), DeletedStreams.Row.CODEC);
  }
}
