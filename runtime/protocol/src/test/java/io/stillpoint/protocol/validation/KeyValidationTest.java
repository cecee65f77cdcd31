package io.stillpoint.protocol.validation;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.KeyAttribute;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

@Tag("DDB-9")
class KeyValidationTest {
  private static final KeySchema TABLE =
      new KeySchema(
          new KeyAttribute("pk", AttributeValue.Type.S),
          new KeyAttribute("sk", AttributeValue.Type.B));
  private static final KeySchema INDEX =
      new KeySchema(
          new KeyAttribute("gpk", AttributeValue.Type.S),
          new KeyAttribute("gsk", AttributeValue.Type.N));

  private static final AttributeValue TEXT = AttributeValue.s("x");
  private static final AttributeValue BLOB = AttributeValue.b(Bytes.wrap(new byte[] {1}));
  private static final AttributeValue ONE = AttributeValue.n(1);

  private static void assertRejected(String message, Executable check) {
    ServiceException error = assertThrows(ServiceException.class, check);
    assertEquals(ErrorType.VALIDATION, error.type());
    assertEquals(message, error.getMessage());
  }

  private static Map<String, AttributeValue> key(AttributeValue pk, AttributeValue sk) {
    return Map.of("pk", pk, "sk", sk);
  }

  @Test
  void requiresExactlyTheSchemaAttributes() {
    String mismatch = KeyValidation.SCHEMA_MISMATCH;
    assertDoesNotThrow(() -> KeyValidation.checkKey(TABLE, key(TEXT, BLOB)));
    assertRejected(mismatch, () -> KeyValidation.checkKey(TABLE, Map.of()));
    assertRejected(mismatch, () -> KeyValidation.checkKey(TABLE, Map.of("pk", TEXT)));
    assertRejected(
        mismatch, () -> KeyValidation.checkKey(TABLE, Map.of("pk", TEXT, "other", BLOB)));
    assertRejected(
        mismatch,
        () -> KeyValidation.checkKey(TABLE, Map.of("pk", TEXT, "sk", BLOB, "other", ONE)));
    assertRejected(mismatch, () -> KeyValidation.checkKey(TABLE, key(ONE, BLOB)));
    assertRejected(mismatch, () -> KeyValidation.checkKey(TABLE, key(TEXT, TEXT)));
  }

  @Test
  void rejectsEmptyKeys() {
    assertRejected(
        "One or more parameter values are not valid. The AttributeValue for a key attribute cannot"
            + " contain an empty string value. Key: pk",
        () -> KeyValidation.checkKey(TABLE, key(AttributeValue.s(""), BLOB)));
    assertRejected(
        "One or more parameter values are not valid. The AttributeValue for a key attribute cannot"
            + " contain an empty binary value. Key: sk",
        () -> KeyValidation.checkItem(TABLE, key(TEXT, AttributeValue.b(Bytes.EMPTY))));
  }

  @Test
  void limitsKeySizeInBytes() {
    AttributeValue hash = AttributeValue.s("é".repeat(1024));
    AttributeValue range = AttributeValue.b(Bytes.wrap(new byte[1024]));
    assertDoesNotThrow(() -> KeyValidation.checkKey(TABLE, key(hash, range)));
    assertRejected(
        "One or more parameter values were invalid: Size of hashkey has exceeded the maximum size"
            + " limit of2048 bytes",
        () -> KeyValidation.checkKey(TABLE, key(AttributeValue.s("é".repeat(1024) + "x"), range)));
    assertRejected(
        "One or more parameter values were invalid: Aggregated size of all range keys has exceeded"
            + " the size limit of 1024 bytes",
        () ->
            KeyValidation.checkItem(
                TABLE, key(hash, AttributeValue.b(Bytes.wrap(new byte[1025])))));
  }

  @Test
  void reportsMissingOrMistypedKeyAttribute() {
    assertDoesNotThrow(
        () -> KeyValidation.checkItem(TABLE, Map.of("pk", TEXT, "sk", BLOB, "more", ONE)));
    assertRejected(
        "One or more parameter values were invalid: Missing the key sk in the item",
        () -> KeyValidation.checkItem(TABLE, Map.of("pk", TEXT)));
    assertRejected(
        "One or more parameter values were invalid: Type mismatch for key pk expected: S actual: N",
        () -> KeyValidation.checkItem(TABLE, key(ONE, BLOB)));
    assertRejected(
        KeyValidation.SCHEMA_MISMATCH,
        () -> KeyValidation.checkBatchItem(TABLE, Map.of("pk", TEXT, "more", ONE)));
    assertRejected(
        KeyValidation.SCHEMA_MISMATCH, () -> KeyValidation.checkBatchItem(TABLE, key(ONE, BLOB)));
  }

  @Test
  void requiresTableAndIndexKeysInStartKey() {
    String invalid = "The provided starting key is invalid";
    Map<String, AttributeValue> both = Map.of("pk", TEXT, "sk", BLOB, "gpk", TEXT, "gsk", ONE);
    assertDoesNotThrow(() -> KeyValidation.checkStartKey(TABLE, INDEX, both));
    assertDoesNotThrow(() -> KeyValidation.checkStartKey(TABLE, null, key(TEXT, BLOB)));
    assertRejected(invalid, () -> KeyValidation.checkStartKey(TABLE, null, both));
    assertRejected(invalid, () -> KeyValidation.checkStartKey(TABLE, INDEX, key(TEXT, BLOB)));
    assertRejected(invalid, () -> KeyValidation.checkStartKey(TABLE, null, key(ONE, BLOB)));
    assertRejected(
        invalid,
        () ->
            KeyValidation.checkStartKey(
                TABLE, INDEX, Map.of("pk", TEXT, "sk", BLOB, "gpk", TEXT, "x", ONE)));
  }

  @Test
  void rejectsDuplicateKeys() {
    assertDoesNotThrow(
        () -> KeyValidation.checkDistinct(List.of(TEXT, BLOB), KeyValidation.DUPLICATE_KEYS));
    assertRejected(
        KeyValidation.DUPLICATE_KEYS,
        () ->
            KeyValidation.checkDistinct(
                List.of(ONE, AttributeValue.n("1.0")), KeyValidation.DUPLICATE_KEYS));
  }
}
