package io.stillpoint.format.entry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("DDB-6")
class ChangeRecordTest {
  private final Random random = new Random(1);

  @ParameterizedTest
  @ValueSource(ints = {400, 300_000})
  void storesUnchangedBytesOnce(int length) {
    String same = text(length);
    ChangeRecord record = record(text(10) + same + text(10), text(14) + same + text(6));
    assertTrue(record.encode().length() < record.length() - length + 64);
  }

  @Test
  void restoresAnyImagesFromAtLeastHalfTheirLength() {
    for (int i = 0; i < 5_000; i++) {
      List<String> parts =
          List.of("y", text(24), text(random.nextInt(400)), "x".repeat(random.nextInt(400)));
      ChangeRecord record = record(mix(parts), mix(parts));
      Bytes encoded = record.encode();
      assertEquals(record, ChangeRecord.read(ByteBuffer.wrap(encoded.array())));
      assertTrue(ChangeRecord.hasShape(encoded));
      assertTrue(encoded.length() <= record.length() && record.length() <= 2 * encoded.length());
    }
  }

  @Test
  void readsStoredDelta() {
    byte[] delta =
        HexFormat.of().parseHex("00000001780000000100000002" + "00000001790000000000000000");
    assertEquals(Bytes.utf8("xbcy"), ImageDelta.decode(delta, Bytes.utf8("abcd").array()));
  }

  private String mix(List<String> parts) {
    return random
        .ints(random.nextInt(8), 0, parts.size())
        .mapToObj(parts::get)
        .collect(Collectors.joining());
  }

  private String text(int length) {
    byte[] bytes = new byte[length / 2];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }

  private ChangeRecord record(String oldImage, String newImage) {
    List<TableId> others = Stream.generate(TableId::random).limit(random.nextInt(3)).toList();
    return new ChangeRecord(
        ChangeRecord.Event.MODIFY,
        WriteId.fresh(),
        1,
        2,
        Bytes.utf8("digest"),
        3,
        4,
        Bytes.utf8("keys"),
        Bytes.utf8(oldImage),
        Bytes.utf8(newImage),
        random.nextBoolean() ? others : null);
  }
}
