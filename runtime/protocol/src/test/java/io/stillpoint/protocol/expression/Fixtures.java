package io.stillpoint.protocol.expression;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.Numbers;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.function.Executable;

/** Factories and assertions for expression tests. */
final class Fixtures {
  static final Deadline LATER = Deadline.after(Duration.ofDays(1));

  private Fixtures() {}

  static AttributeValue s(String value) {
    return AttributeValue.s(value);
  }

  static AttributeValue n(String value) {
    return AttributeValue.n(value);
  }

  static AttributeValue n(long value) {
    return AttributeValue.n(value);
  }

  static AttributeValue b(int... bytes) {
    byte[] array = new byte[bytes.length];
    for (int i = 0; i < bytes.length; i++) {
      array[i] = (byte) bytes[i];
    }
    return AttributeValue.b(Bytes.wrap(array));
  }

  static AttributeValue bool(boolean value) {
    return AttributeValue.bool(value);
  }

  static AttributeValue ss(String... values) {
    return new AttributeValue.SS(List.of(values));
  }

  static AttributeValue ns(String... values) {
    return new AttributeValue.NS(Arrays.stream(values).map(Numbers::parse).toList());
  }

  static AttributeValue bs(String... utf8) {
    return new AttributeValue.BS(Arrays.stream(utf8).map(Bytes::utf8).toList());
  }

  static AttributeValue list(AttributeValue... values) {
    return new AttributeValue.L(List.of(values));
  }

  /** Builds a map value from alternating names and values. */
  static AttributeValue map(Object... pairs) {
    return new AttributeValue.M(item(pairs));
  }

  static final AttributeValue NULL = AttributeValue.Null.INSTANCE;

  /** Builds an item from alternating names and values. */
  static Map<String, AttributeValue> item(Object... pairs) {
    Map<String, AttributeValue> item = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      item.put((String) pairs[i], (AttributeValue) pairs[i + 1]);
    }
    return item;
  }

  /** Builds ExpressionAttributeNames from alternating placeholders and names. */
  static Map<String, String> names(String... pairs) {
    Map<String, String> names = new LinkedHashMap<>();
    for (int i = 0; i < pairs.length; i += 2) {
      names.put(pairs[i], pairs[i + 1]);
    }
    return names;
  }

  static Placeholders placeholders(Map<String, String> names, Map<String, AttributeValue> values) {
    return new Placeholders(names, values);
  }

  /** Evaluates a condition against an item and checks that it uses every given value. */
  static boolean test(Map<String, AttributeValue> item, String expression, Object... values) {
    Placeholders placeholders = placeholders(Map.of(), item(values));
    Condition condition =
        new ExpressionCache()
            .condition(ExpressionKind.CONDITION, Expression.of(expression), placeholders);
    placeholders.requireAllUsed();
    return condition.test(item, LATER);
  }

  static UpdateProgram update(String expression, Object... values) {
    return new ExpressionCache()
        .update(Expression.of(expression), placeholders(Map.of(), item(values)));
  }

  /** Asserts that the call throws a ValidationException with exactly this message. */
  static void assertRejected(String message, Executable executable) {
    ServiceException error = assertThrows(ServiceException.class, executable);
    Assertions.assertEquals(ErrorType.VALIDATION, error.type());
    Assertions.assertEquals(message, error.getMessage());
  }

  /** Asserts that the call throws, and passes the error message to further assertions. */
  static void assertRejected(Consumer<String> message, Executable executable) {
    message.accept(assertThrows(ServiceException.class, executable).getMessage());
  }
}
