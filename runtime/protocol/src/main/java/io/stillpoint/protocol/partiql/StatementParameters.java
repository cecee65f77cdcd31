package io.stillpoint.protocol.partiql;

import io.stillpoint.format.item.NumberRangeException;
import io.stillpoint.format.item.Numbers;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.AttributeValues;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the error with which DynamoDB refuses a statement's parameters. It checks them before the
 * statement, and reads a huge exponent differently than in an item: {@code 1e2147483648} cannot be
 * converted, and {@code 1e2147483647} underflows.
 */
public final class StatementParameters {
  private static final Json.Obj TOO_SMALL =
      Literals.typed("N", new Json.Str("1e" + (Numbers.MIN_EXPONENT - 1)));

  private StatementParameters() {}

  /**
   * Throws the error of the first invalid parameter, if there is one. Binding accepts no invalid
   * parameter, so only a request that has already failed needs this check.
   */
  public static void check(List<Json.Obj> parameters) {
    for (Json.Obj parameter : parameters) {
      try {
        AttributeValues.decode(parameter);
      } catch (ServiceException e) {
        // Only an overflow and an underflow begin with this word.
        String number =
            String.valueOf(e.getMessage()).startsWith("Number ")
                ? firstOutOfRange(parameter, "")
                : null;
        if (number != null) {
          checkExponent(number);
        }
        throw e;
      }
    }
  }

  private static void checkExponent(String text) {
    DecimalText number = new DecimalText(text);
    if (!number.isConvertible()) {
      throw ServiceException.validation(
          "The parameter cannot be converted to a numeric value: " + text);
    }
    if (number.hasWrappingMagnitude()) {
      AttributeValues.decode(TOO_SMALL);
    }
  }

  /** Searches in document order. The key is that of the nearest enclosing member. */
  private static @Nullable String firstOutOfRange(Json json, String key) {
    String found = null;
    if (json instanceof Json.Obj object) {
      for (Map.Entry<String, Json> member : object.members().entrySet()) {
        found = found == null ? firstOutOfRange(member.getValue(), member.getKey()) : found;
      }
    } else if (json instanceof Json.Arr array) {
      for (Json element : array.elements()) {
        found = found == null ? firstOutOfRange(element, key) : found;
      }
    } else if (json instanceof Json.Str(String text) && (key.equals("N") || key.equals("NS"))) {
      found = isOutOfRange(text) ? text : null;
    }
    return found;
  }

  private static boolean isOutOfRange(String text) {
    try {
      Numbers.parse(text);
      return false;
    } catch (NumberRangeException | NumberFormatException e) {
      return e instanceof NumberRangeException;
    }
  }
}
