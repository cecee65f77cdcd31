package io.stillpoint.engine.codec;

import static io.stillpoint.engine.codec.FieldType.HEX;
import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.ISO_TIME;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;
import static io.stillpoint.engine.codec.FieldType.listOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import java.time.DayOfWeek;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("RT-12")
class RecordCodecTest {
  private record Key(Bytes secret, Instant expires, DayOfWeek day) {}

  private record Ring(String name, Integer size, List<Key> keys) {}

  private static final Layout<Key> KEY =
      fields ->
          new Key(
              fields.required("secret", HEX, Key::secret),
              fields.optional("expires", ISO_TIME, Key::expires),
              fields.optional("day", enumOf(DayOfWeek.class), Key::day));

  private static final Layout<Ring> RING =
      fields -> {
        fields.format("format", 2);
        return new Ring(
            fields.required("name", TEXT, Ring::name),
            fields.optional("size", INT, Ring::size),
            fields.required("keys", listOf(objectOf(KEY)), Ring::keys));
      };

  private static final RecordCodec<Ring> JSON = RecordCodec.json("key ring", RING);

  private static final Ring SAMPLE =
      new Ring("a", 100, List.of(new Key(Bytes.utf8("k"), null, DayOfWeek.MONDAY)));

  private static Bytes json(String withApostrophes) {
    return Bytes.utf8(withApostrophes.replace('\'', '"'));
  }

  private static UnreadableRecordException failure(RecordCodec<?> codec, Bytes stored) {
    return assertThrows(UnreadableRecordException.class, () -> codec.decode(stored));
  }

  @Test
  void writesJsonInTheOrderOfTheLayout() {
    Bytes stored =
        json("{'format':2,'name':'a','size':100,'keys':[{'secret':'6b','day':'MONDAY'}]}");
    assertEquals(stored.utf8(), JSON.encode(SAMPLE).utf8());
    assertEquals(SAMPLE, JSON.decode(stored));
  }

  @Test
  void ignoresUnknownFields() {
    assertEquals(
        new Ring("a", null, List.of()),
        JSON.decode(json("{'format':2,'later':[{'x':1.5},null],'name':'a','keys':[]}")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          'size':1                                     | 'keys' is missing
          'keys':'SECRET'                              | 'keys' is not a list
          'keys':[{'secret':''},'SECRET']              | 'keys.1' is not an object
          'keys':[{'secret':null}]                     | 'keys.0.secret' is missing
          'keys':[{'secret':'SECRET'}]                 | 'keys.0.secret' is not hexadecimal
          'keys':[{'secret':'','expires':'SECRET'}]    | 'keys.0.expires' is not a time
          'keys':[{'secret':'','day':'SECRET'}]        | 'keys.0.day' is not a value that this version knows
          'size':4294967296                            | 'size' is not a 32-bit integer
          'size':1.5                                   | 'size' is not a 64-bit integer
          """)
  void namesTheRecordAndTheFieldButNotTheValue(String members, String problem) {
    Exception error = failure(JSON, json("{'format':2,'name':'a'," + members + "}"));
    assertEquals("Cannot read the stored key ring: the field " + problem + ".", error.getMessage());
    assertNull(error.getCause());
  }

  @Test
  void rejectsANewerFormatBeforeReadingItsFields() {
    assertEquals(
        "The stored key ring has format 3; this version of Stillpoint reads up to format 2:"
            + " start the newer version that wrote it.",
        failure(JSON, json("{'format':3}")).getMessage());
  }

  @Test
  void rejectsAnEarlierFormatBeforeReadingItsFields() {
    assertEquals(
        "The stored key ring was written by an earlier build of Stillpoint (format 1), which this"
            + " version cannot read. It has not been changed. Export its tables with that build,"
            + " and import them with this one.",
        failure(JSON, json("{'format':1}")).getMessage());
  }

  @Test
  void rejectsEveryTruncationOfEverySyntax() {
    for (RecordCodec<Ring> codec : List.of(JSON, RecordCodec.checksummed("ring", 1, RING))) {
      Bytes stored = codec.encode(SAMPLE);
      assertEquals(SAMPLE, codec.decode(stored));
      for (int length = 0; length < stored.length(); length++) {
        failure(codec, stored.slice(0, length));
      }
    }
  }

  @Test
  void rejectsChangedContentUnderAChecksum() {
    RecordCodec<Ring> codec = RecordCodec.checksummed("key ring", 1, RING);
    Bytes changed = Bytes.utf8(codec.encode(SAMPLE).utf8().replace("MONDAY", "FRIDAY"));
    assertEquals("its checksum does not match", failure(codec, changed).reason());
  }
}
