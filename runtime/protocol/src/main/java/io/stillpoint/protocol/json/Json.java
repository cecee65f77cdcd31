package io.stillpoint.protocol.json;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An immutable JSON tree, produced by {@link JsonReader}. Numbers are kept as text, so parsing
 * neither loses digits nor expands exponents.
 */
public sealed interface Json {

  /** An object with distinct member names, in document order. */
  record Obj(Map<String, Json> members) implements Json {
    /** Returns a member, or null if it is absent or JSON null. DynamoDB treats the two alike. */
    public @Nullable Json get(String name) {
      Json value = members.get(name);
      return value == Null.INSTANCE ? null : value;
    }
  }

  /** An array. */
  record Arr(List<Json> elements) implements Json {}

  /** A string without lone surrogates. */
  record Str(String value) implements Json {}

  /**
   * A number.
   *
   * @param text the number as it appears in the document
   * @param integral whether the text has neither a decimal point nor an exponent
   */
  record Num(String text, boolean integral) implements Json {}

  /** A boolean. */
  enum Bool implements Json {
    TRUE,
    FALSE
  }

  /** The null value. */
  enum Null implements Json {
    INSTANCE
  }
}
