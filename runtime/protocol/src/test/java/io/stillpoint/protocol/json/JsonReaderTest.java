package io.stillpoint.protocol.json;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("DDB-9")
class JsonReaderTest {
  @Test
  void parsesAllValueTypes() {
    Json.Obj json =
        Parsed.json(
            Bytes.utf8(
                " { \"a\" : [1, -2.50, 1E400, true, false, null], \"\\u00e9\\ud83d\\ude00é\\/\" :"
                    + " {} } \n"));
    assertEquals(
        Map.of(
            "a",
            new Json.Arr(
                List.of(
                    new Json.Num("1", true),
                    new Json.Num("-2.50", false),
                    new Json.Num("1E400", false),
                    Json.Bool.TRUE,
                    Json.Bool.FALSE,
                    Json.Null.INSTANCE)),
            "é\uD83D\uDE00é/",
            new Json.Obj(Map.of())),
        json.members());
  }

  @Test
  void rejectsItemWithMoreValuesThanAnyLegalOne() {
    JsonFields.parseItem(Bytes.utf8("{\"L\":[" + "{\"S\":\"\"},".repeat(409_599) + "{}]}"));
    Bytes zeros = Bytes.utf8("{\"L\":[" + "0,".repeat(2_000_000) + "0]}");
    assertEquals(
        "more values than an item can have",
        assertThrows(IllegalArgumentException.class, () -> JsonFields.parseItem(zeros))
            .getMessage());
  }

  @Test
  void nullIsAbsent() {
    assertNull(Parsed.json(Bytes.utf8("{\"a\":null}")).get("a"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        " ",
        "[]",
        "1",
        "\"a\"",
        "null",
        "{",
        "}",
        "{} {}",
        "{}x",
        "{a:1}",
        "{'a':1}",
        "{\"a\":1,}",
        "{\"a\":[1,]}",
        "{\"a\":[1}",
        "{\"a\" 1}",
        "{\"a\":}",
        "{\"a\":1,\"a\":1}",
        "{\"a\":01}",
        "{\"a\":+1}",
        "{\"a\":.5}",
        "{\"a\":1.}",
        "{\"a\":NaN}",
        "{\"a\":Infinity}",
        "{\"a\":\"\t\"}",
        "{\"a\":\"\\x\"}",
        "{\"a\":\"\\u12\"}",
        "{\"a\":\"\\ud800\"}",
        "{\"\\udc00\":1}",
        "{\"a\":\"b}",
        "{/* */}",
        "{\"a\":1}//",
        "\uFEFF{}"
      })
  void rejectsBodyThatIsNotJsonObject(String text) {
    ServiceException refused =
        assertThrows(ServiceException.class, () -> Parsed.json(Bytes.utf8(text)));
    assertEquals(ErrorType.SERIALIZATION, refused.type());
    assertEquals("", refused.getMessage());
  }

  @Test
  void rejectsEncodingsOtherThanUtf8() {
    byte[][] bodies = {
      "{}".getBytes(StandardCharsets.UTF_16LE),
      "{}".getBytes(StandardCharsets.UTF_16BE),
      ("{}" + " ".repeat(70_000)).getBytes(StandardCharsets.UTF_16BE),
      Bytes.utf8("{\"a\":\"\0\"}").array(),
      Bytes.utf8("{\"\0\":1}" + " ".repeat(70_000)).array(),
      Bytes.utf8("{}\0").array(),
      "{\"a\":\"é\"}".getBytes(StandardCharsets.ISO_8859_1),
      {'{', '"', (byte) 0xC0, (byte) 0x80, '"', ':', '1', '}'},
      {'{', '"', (byte) 0xED, (byte) 0xA0, (byte) 0x80, '"', ':', '1', '}'},
    };
    for (byte[] body : bodies) {
      assertThrows(ServiceException.class, () -> Parsed.json(Bytes.wrap(body)));
    }
  }

  @Test
  void rejectsDeepNestingWithoutStackOverflow() {
    int inner = JsonReader.MAX_DEPTH - 1;
    Parsed.json(Bytes.utf8("{\"a\":" + "[".repeat(inner) + "]".repeat(inner) + "}"));
    for (String open : List.of("[", "{\"a\":")) {
      ServiceException refused =
          assertThrows(
              ServiceException.class,
              () -> Parsed.json(Bytes.utf8("{\"a\":" + open.repeat(1_000_000))));
      assertEquals(ErrorType.VALIDATION, refused.type());
      assertEquals(JsonReader.TOO_DEEP, refused.getMessage());
    }
  }

  @Test
  void truncatesDeepRequestAndReadsOn() {
    assertFalse(JsonReader.isTruncated(Parsed.json(nested(126))));
    Json.Obj truncated = Parsed.json(nested(1000));
    assertTrue(JsonReader.isTruncated(truncated));
    assertEquals(Parsed.json(nested(127)), truncated);
    assertEquals(Json.Bool.TRUE, truncated.get("b"));
    assertThrows(
        ServiceException.class, () -> Parsed.json(Bytes.utf8("{\"a\":" + "[".repeat(200))));
  }

  @Test
  void neverTruncatesDocument() {
    assertThrows(
        IllegalArgumentException.class, () -> JsonFields.parse(nested(JsonReader.MAX_DEPTH)));
  }

  private static Bytes nested(int arrays) {
    return Bytes.utf8("{\"a\":" + "[".repeat(arrays) + "]".repeat(arrays) + ",\"b\":true}");
  }

  @Test
  void numbersAreNeverExpanded() {
    String digits = "9".repeat(100_000);
    assertEquals(
        new Json.Num("1E" + digits, false),
        Parsed.json(Bytes.utf8("{\"a\":1E" + digits + "}")).get("a"));
  }
}
