package io.stillpoint.format.item;

import io.stillpoint.api.bytes.Bytes;
import java.math.BigDecimal;
import java.util.Map;

/**
 * Computes the sizes in bytes that DynamoDB uses for limits, paging and consumed capacity (Amazon
 * DynamoDB Developer Guide, "DynamoDB item sizes and formats").
 *
 * <p>Names and strings count their UTF-8 length, and binary values their raw length. Null and
 * Boolean values count 1. A set counts its elements. A list or map adds 3 bytes plus 1 per element
 * to its content.
 *
 * <p>The guide only approximates the size of a number. The exact rule in {@link #of(BigDecimal)}
 * comes from measurements at the 400 KB limit, recorded by the public dynamodb-conformance suite
 * (eu-west-2, 2026-08-18).
 */
public final class ItemSize {
  /** The maximum item size in bytes. */
  public static final int MAX_ITEM_SIZE = 400 * 1024;

  private static final int CONTAINER_OVERHEAD = 3;
  private static final int ELEMENT_OVERHEAD = 1;

  private ItemSize() {}

  /** Returns the total size of an item's attribute names and values. */
  public static long of(Map<String, AttributeValue> item) {
    long size = 0;
    for (Map.Entry<String, AttributeValue> attribute : item.entrySet()) {
      size += Strings.utf8Length(attribute.getKey()) + of(attribute.getValue());
    }
    return size;
  }

  /** Returns the size of a value, excluding its attribute name. */
  public static long of(AttributeValue value) {
    if (value instanceof AttributeValue.S s) {
      return Strings.utf8Length(s.value());
    }
    if (value instanceof AttributeValue.N n) {
      return of(n.value());
    }
    if (value instanceof AttributeValue.B b) {
      return b.value().length();
    }
    if (value instanceof AttributeValue.M m) {
      return CONTAINER_OVERHEAD + (long) ELEMENT_OVERHEAD * m.values().size() + of(m.values());
    }
    long size = 0;
    switch (value) {
      case AttributeValue.L l -> {
        size = CONTAINER_OVERHEAD;
        for (AttributeValue element : l.values()) {
          size += ELEMENT_OVERHEAD + of(element);
        }
      }
      case AttributeValue.SS ss -> {
        for (String element : ss.values()) {
          size += Strings.utf8Length(element);
        }
      }
      case AttributeValue.NS ns -> {
        for (BigDecimal element : ns.values()) {
          size += of(element);
        }
      }
      case AttributeValue.BS bs -> {
        for (Bytes element : bs.values()) {
          size += element.length();
        }
      }
      default -> size = 1;
    }
    return size;
  }

  /**
   * Returns the size of a number: 1 byte, plus 1 per two significant digits, plus 1 if negative.
   * Digits before and after the decimal point are rounded up separately, so 1.5 is one byte larger
   * than 15.
   */
  public static int of(BigDecimal number) {
    if (number.signum() == 0) {
      return 1;
    }
    BigDecimal stripped = number.stripTrailingZeros();
    int digits = stripped.precision();
    int fraction = Math.min(Math.max(stripped.scale(), 0), digits);
    int whole = digits - fraction;
    return 1 + (whole + 1) / 2 + (fraction + 1) / 2 + (number.signum() < 0 ? 1 : 0);
  }
}
