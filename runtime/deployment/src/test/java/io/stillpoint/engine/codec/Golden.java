package io.stillpoint.engine.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;

/**
 * Compares records with the golden files, the resources in {@code golden/}. Each is a record as it
 * is stored. A change that makes one unreadable needs a new format number.
 */
public final class Golden {
  public static final String ACCOUNT = "000000000000";
  public static final TableId TABLE_ID = TableId.of("11111111-2222-3333-4444-555555555555");
  public static final EntryKey KEY = new EntryKey(Bytes.utf8("p"), Bytes.utf8("s"));

  /** The table "Music", with that account and ID. */
  public static final TableDefinition TABLE = TableDocument.decode(read("table-definition.json"));

  private Golden() {}

  /** Returns the start of a day in January 2026. */
  public static Instant day(int number) {
    return Instant.parse("2026-01-01T00:00:00Z").plus(Duration.ofDays(number - 1));
  }

  public static Bytes read(String file) {
    try (InputStream in = Golden.class.getResourceAsStream("/golden/" + file)) {
      return Bytes.wrap(Objects.requireNonNull(in, file).readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> void assertReads(String file, T expected, Function<Bytes, T> decode) {
    assertEquals(expected, decode.apply(read(file)), file);
  }

  /** Checks that a file decodes to a record, and that the record encodes to the file. */
  public static <T> void assertSameBytes(
      String file, T expected, Function<Bytes, T> decode, Function<T, Bytes> encode) {
    assertReads(file, expected, decode);
    assertEquals(read(file).utf8(), encode.apply(expected).utf8(), file);
  }

  public static <T> void assertSameBytes(String file, T expected, RecordCodec<T> codec) {
    assertSameBytes(file, expected, codec::decode, codec::encode);
  }

  /** Like {@code assertSameBytes}, but JSON members may be written in another order. */
  public static <T> void assertSameFields(
      String file, T expected, Function<Bytes, T> decode, Function<T, Bytes> encode) {
    assertReads(file, expected, decode);
    Bytes written = encode.apply(expected);
    assertEquals(expected, decode.apply(written), file);
    assertEquals(unordered(read(file)), unordered(written), file);
  }

  public static <T> void assertSameFields(String file, T expected, RecordCodec<T> codec) {
    assertSameFields(file, expected, codec::decode, codec::encode);
  }

  private static Json unordered(Bytes json) {
    return unordered(JsonFields.parse(json).object());
  }

  /** Parses the content of envelopes, and drops the checksums, which depend on the order. */
  private static Json unordered(Json json) {
    if (!(json instanceof Json.Obj object)) {
      return json;
    }
    Map<String, Json> members = new HashMap<>(object.members());
    members.replaceAll((name, value) -> unordered(value));
    members.computeIfPresent("sha256", (name, value) -> Json.Null.INSTANCE);
    if (object.get("content") instanceof Json.Str content) {
      members.put("content", unordered(Bytes.utf8(content.value())));
    }
    return new Json.Obj(members);
  }
}
