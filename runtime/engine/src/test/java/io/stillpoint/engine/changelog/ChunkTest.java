package io.stillpoint.engine.changelog;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.table.UnsupportedFormatException;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("RT-12")
class ChunkTest {
  @Test
  void compressesRandomTextButNotRandomBytes() {
    byte[] random = new byte[20_000];
    new Random(1).nextBytes(random);
    assertTrue(
        Compression.deflate(Bytes.utf8(HexFormat.of().formatHex(random)).array()).isPresent());
    assertTrue(Compression.deflate(random).isEmpty());
  }

  @ParameterizedTest
  @ValueSource(bytes = {1, 99})
  void refusesAnotherFormat(byte format) {
    Bytes stored = Bytes.wrap(new byte[] {format});
    assertThrows(UnsupportedFormatException.class, () -> Chunk.decode(0, stored));
  }
}
