package io.stillpoint.protocol.model;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.NumberRangeException;
import io.stillpoint.format.item.Numbers;
import io.stillpoint.format.item.Strings;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.validation.Fault;
import io.stillpoint.protocol.validation.FaultException;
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

  private AttributeValues() {}

  /**
   * Decodes the attributes of an item or key.
   *
   * @throws FaultException for the first invalid value
   */
  public static Map<String, AttributeValue> decodeAll(Json.Obj attributes) {
    if (attributes.members().containsKey("")) {
      throw new FaultException(Fault.Simple.EMPTY_ATTRIBUTE_NAME);
    }
    return members(attributes, 1);
  }

  /**
   * Decodes one value.
   *
   * @throws FaultException if the value is invalid
   */
  public static AttributeValue decode(Json.Obj value) {
    return decode(value, 1);
  }

  /**
   * Decodes a value of ExpressionAttributeValues, for which DynamoDB allows one more level. An
   * update that would store such a value fails later.
   */
  static AttributeValue decodeOperand(Json.Obj value) {
    return decode(value, 0);
  }

  private static Map<String, AttributeValue> members(Json.Obj object, int level) {
    Map<String, AttributeValue> members = new LinkedHashMap<>();
    for (Map.Entry<String, Json> member : object.members().entrySet()) {
      checkName(member.getKey(), false);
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
      throw new FaultException(Fault.Simple.EMPTY_ATTRIBUTE_NAME);
    }
    if (name.length() > MAX_NAME_BYTES / 3 && Strings.utf8Length(name) > MAX_NAME_BYTES) {
      throw new FaultException(Fault.Simple.OVERSIZED_ATTRIBUTE_NAME);
    }
  }

  private static AttributeValue element(Json value, int level) {
    if (!(value instanceof Json.Obj object)) {
      throw new FaultException(new Fault.DataTypes(0));
    }
    return decode(object, level);
  }

  private static AttributeValue decode(Json.Obj object, int level) {
    if (level > MAX_LEVELS) {
      throw new FaultException(Fault.Simple.TOO_DEEP);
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
      throw new FaultException(new Fault.DataTypes(datatypes));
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
          throw new FaultException(Fault.Simple.NULL_IS_FALSE);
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
    checkSet(AttributeValue.Type.SS, elements, elements);
    return new AttributeValue.SS(elements);
  }

  private static AttributeValue numbers(List<String> elements) {
    List<BigDecimal> numbers = elements.stream().map(AttributeValues::number).toList();
    checkSet(AttributeValue.Type.NS, elements, numbers);
    return new AttributeValue.NS(numbers);
  }

  private static AttributeValue binaries(List<String> elements) {
    checkSet(AttributeValue.Type.BS, elements, elements);
    return new AttributeValue.BS(
        elements.stream().map(text -> Bytes.wrap(Base64.getDecoder().decode(text))).toList());
  }

  private static void checkSet(AttributeValue.Type type, List<String> sent, List<?> compared) {
    if (sent.isEmpty()) {
      throw new FaultException(new Fault.EmptySet(type));
    }
    if (new HashSet<>(compared).size() < compared.size()) {
      throw new FaultException(new Fault.Duplicates(type, sent));
    }
  }

  private static BigDecimal number(String text) {
    try {
      return Numbers.parse(text);
    } catch (NumberFormatException e) {
      throw new FaultException(new Fault.NotNumeric(text));
    } catch (NumberRangeException e) {
      throw new FaultException(new Fault.NumberOutOfRange(text, e.reason()));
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
        throw new FaultException(Fault.Simple.NULL_IN_SET);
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
