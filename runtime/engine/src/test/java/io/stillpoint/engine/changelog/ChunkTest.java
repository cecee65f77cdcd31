package io.stillpoint.engine.changelog;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.table.UnsupportedFormatException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("RT-12")
class ChunkTest {
  @ParameterizedTest
  @ValueSource(bytes = {1, 99})
  void refusesAnotherFormat(byte format) {
    Bytes stored = Bytes.wrap(new byte[] {format});
    assertThrows(UnsupportedFormatException.class, () -> Chunk.decode(0, stored));
  }
}
