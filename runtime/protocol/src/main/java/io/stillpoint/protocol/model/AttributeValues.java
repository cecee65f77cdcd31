package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.model.InvalidValueException.prefixed;
import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.NumberRangeException;
import io.stillpoint.format.item.Numbers;
import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonReader;
import io.stillpoint.protocol.validation.TypeCheck;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decodes type-checked JSON into attribute values and enforces DynamoDB's rules (DDB-8): exactly
 * one data type, numbers in range, non-empty sets without duplicates, and at most {@value
 * #MAX_LEVELS} nesting levels.
 */
public final class AttributeValues {
  /** Maximum nesting of a value, counting the innermost scalar. */
  private static final int MAX_LEVELS = 32;

  /** Maximum length of an attribute name in UTF-8 bytes. */
  private static final int MAX_NAME_BYTES = 65_535;

  private static final String NOT_NUMERIC = "The parameter cannot be converted to a numeric value";
  private static final String EMPTY =
      "Supplied AttributeValue is empty, must contain exactly one of the supported datatypes";
  private static final String MULTIPLE_TYPES =
      "Supplied AttributeValue has more than one datatypes set, must contain exactly one of the"
          + " supported datatypes";

  private AttributeValues() {}

  /**
   * Decodes the attributes of an item or key.
   *
   * @throws InvalidValueException for the first invalid value
   */
  public static Map<String, AttributeValue> decodeAll(Json.Obj attributes) {
    return members(attributes, 1);
  }

  /**
   * Decodes one value.
   *
   * @throws InvalidValueException if the value is invalid
   */
  public static AttributeValue decode(Json.Obj value) {
    return decode(value, 1);
  }

  private static Map<String, AttributeValue> members(Json.Obj object, int level) {
    Map<String, AttributeValue> members = new LinkedHashMap<>();
    for (Map.Entry<String, Json> member : object.members().entrySet()) {
      checkName(member.getKey(), level == 1);
      members.put(member.getKey(), element(member.getValue(), level));
    }
    return members;
  }

  /**
   * Checks that a name has at most 65,535 bytes (Developer Guide, "Naming rules"). A top-level
   * attribute name must also be non-empty.
   */
  static void checkName(String name, boolean topLevel) {
    if (topLevel && name.isEmpty()) {
      throw ServiceException.invalidParameter("Empty attribute name");
    }
    if (name.length() > MAX_NAME_BYTES / 3 && Strings.utf8Length(name) > MAX_NAME_BYTES) {
      throw InvalidValueException.standalone(
          "Attribute name is too large, must be less than " + (MAX_NAME_BYTES + 1) + " bytes");
    }
  }

  private static AttributeValue element(Json value, int level) {
    if (!(value instanceof Json.Obj object)) {
      throw new InvalidValueException(EMPTY);
    }
    return decode(object, level);
  }

  private static AttributeValue decode(Json.Obj object, int level) {
    if (level > MAX_LEVELS) {
      throw InvalidValueException.standalone(JsonReader.TOO_DEEP);
    }
    AttributeValue value = null;
    int datatypes = 0;
    for (Map.Entry<String, Json> member : object.members().entrySet()) {
      if (member.getValue() != Json.Null.INSTANCE) {
        AttributeValue next = datatype(member.getKey(), member.getValue(), level);
        if (next != null) {
          value = next;
          datatypes++;
        }
      }
    }
    if (datatypes != 1) {
      throw new InvalidValueException(datatypes == 0 ? EMPTY : MULTIPLE_TYPES);
    }
    return requireNonNull(value);
  }

  /**
   * Decodes a member such as {@code "S": "text"}, or returns null if its name is not a data type.
   */
  private static @Nullable AttributeValue datatype(String type, Json json, int level) {
    return switch (type) {
      case "S" -> new AttributeValue.S(text(json));
      case "N" -> new AttributeValue.N(number(text(json)));
      case "B" -> new AttributeValue.B(bytes(json));
      case "BOOL" -> new AttributeValue.Bool(bool(json));
      case "NULL" -> {
        if (!bool(json)) {
          throw InvalidValueException.of("Null attribute value types must have the value of true");
        }
        yield AttributeValue.Null.INSTANCE;
      }
      case "SS" -> strings(texts(json));
      case "NS" -> numbers(texts(json));
      case "BS" -> binaries(texts(json));
      case "M" -> new AttributeValue.M(members((Json.Obj) json, level + 1));
      case "L" -> {
        List<AttributeValue> elements = new ArrayList<>();
        for (Json element : ((Json.Arr) json).elements()) {
          elements.add(element(element, level + 1));
        }
        yield new AttributeValue.L(elements);
      }
      default -> null;
    };
  }

  private static AttributeValue strings(List<String> elements) {
    requireNonEmpty(elements, "An string set  may not be empty");
    if (new HashSet<>(elements).size() < elements.size()) {
      throw InvalidValueException.ofNumberOrDuplicate(
          prefixed("Input collection " + elements + " contains duplicates."));
    }
    return new AttributeValue.SS(elements);
  }

  private static AttributeValue numbers(List<String> elements) {
    if (elements.isEmpty()) {
      throw InvalidValueException.ofNumberOrDuplicate(prefixed("An number set  may not be empty"));
    }
    List<BigDecimal> numbers = elements.stream().map(AttributeValues::number).toList();
    if (new HashSet<>(numbers).size() < numbers.size()) {
      throw InvalidValueException.ofNumberOrDuplicate("Input collection contains duplicates");
    }
    return new AttributeValue.NS(numbers);
  }

  private static AttributeValue binaries(List<String> elements) {
    requireNonEmpty(elements, "Binary sets should not be empty");
    if (new HashSet<>(elements).size() < elements.size()) {
      throw InvalidValueException.ofNumberOrDuplicate(
          prefixed("Input collection " + elements + "of type BS contains duplicates."));
    }
    return new AttributeValue.BS(
        elements.stream().map(text -> Bytes.wrap(Base64.getDecoder().decode(text))).toList());
  }

  private static void requireNonEmpty(List<String> elements, String message) {
    if (elements.isEmpty()) {
      throw InvalidValueException.of(message);
    }
  }

  private static BigDecimal number(String text) {
    if (text.isEmpty()) {
      throw InvalidValueException.ofNumberOrDuplicate(NOT_NUMERIC);
    }
    try {
      return Numbers.parse(text);
    } catch (NumberFormatException e) {
      throw InvalidValueException.ofNumberOrDuplicate(NOT_NUMERIC + ": " + text);
    } catch (NumberRangeException e) {
      throw InvalidValueException.ofNumberOrDuplicate(
          switch (e.reason()) {
            case OVERFLOW ->
                "Number overflow. Attempting to store a number with magnitude larger than supported"
                    + " range";
            case UNDERFLOW ->
                "Number underflow. Attempting to store a number with magnitude smaller than"
                    + " supported range";
            case PRECISION -> "Attempting to store more than 38 significant digits in a Number";
          });
    }
  }

  private static String text(Json json) {
    return ((Json.Str) json).value();
  }

  /** Returns the elements of a set as strings, rejecting JSON null. */
  private static List<String> texts(Json json) {
    List<String> texts = new ArrayList<>();
    for (Json element : ((Json.Arr) json).elements()) {
      if (!(element instanceof Json.Str text)) {
        throw InvalidValueException.of("An element of a set may not be null");
      }
      texts.add(text.value());
    }
    return texts;
  }

  private static Bytes bytes(Json json) {
    return Bytes.wrap(Base64.getDecoder().decode(text(json)));
  }

  private static boolean bool(Json json) {
    return json instanceof Json.Str text
        ? requireNonNull(TypeCheck.parseBoolean(text.value()))
        : json == Json.Bool.TRUE;
  }
}
