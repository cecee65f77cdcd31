package io.stillpoint.protocol.expression;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.Strings;
import java.util.Arrays;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Implements DynamoDB's comparison operators and functions (Developer Guide, "Comparison operator
 * and function reference"). Any value argument may be null, which stands for a missing attribute.
 */
public final class Values {
  private Values() {}

  /** Evaluates {@code a = b}. A missing attribute is not equal to anything. */
  public static boolean equal(@Nullable AttributeValue a, @Nullable AttributeValue b) {
    return a != null && a.equals(b);
  }

  /**
   * Compares strings by UTF-8 bytes, numbers by value and binaries by unsigned bytes.
   *
   * @return the ordering, or empty if a value is missing, the types differ or the type is unordered
   */
  public static OptionalInt compare(@Nullable AttributeValue a, @Nullable AttributeValue b) {
    if (a instanceof AttributeValue.S x && b instanceof AttributeValue.S y) {
      return OptionalInt.of(Strings.compare(x.value(), y.value()));
    }
    if (a instanceof AttributeValue.N x && b instanceof AttributeValue.N y) {
      return OptionalInt.of(x.value().compareTo(y.value()));
    }
    if (a instanceof AttributeValue.B x && b instanceof AttributeValue.B y) {
      return OptionalInt.of(x.value().compareTo(y.value()));
    }
    return OptionalInt.empty();
  }

  /** Returns whether values of a type can be ordered. */
  static boolean isOrdered(AttributeValue.Type type) {
    return switch (type) {
      case S, N, B -> true;
      case BOOL, NULL, SS, NS, BS, M, L -> false;
    };
  }

  /** Evaluates {@code begins_with(a, b)} for two strings or two binaries. */
  public static boolean beginsWith(@Nullable AttributeValue a, @Nullable AttributeValue b) {
    if (a instanceof AttributeValue.S x && b instanceof AttributeValue.S y) {
      return x.value().startsWith(y.value());
    }
    return a instanceof AttributeValue.B x
        && b instanceof AttributeValue.B y
        && x.value().startsWith(y.value());
  }

  /** Evaluates {@code contains(a, b)}: a substring, a byte subsequence, or a set or list member. */
  public static boolean contains(@Nullable AttributeValue a, @Nullable AttributeValue b) {
    if (a instanceof AttributeValue.L list) {
      return b != null && list.values().contains(b);
    }
    if (a instanceof AttributeValue.S whole) {
      return b instanceof AttributeValue.S part && whole.value().contains(part.value());
    }
    if (a instanceof AttributeValue.B whole) {
      return b instanceof AttributeValue.B part && containsBytes(whole.value(), part.value());
    }
    if (a instanceof AttributeValue.SS set) {
      return b instanceof AttributeValue.S member && set.values().contains(member.value());
    }
    if (a instanceof AttributeValue.NS set) {
      return b instanceof AttributeValue.N member && set.values().contains(member.value());
    }
    return a instanceof AttributeValue.BS set
        && b instanceof AttributeValue.B member
        && set.values().contains(member.value());
  }

  private static boolean containsBytes(Bytes whole, Bytes part) {
    byte[] bytes = whole.array();
    byte[] sought = part.array();
    for (int offset = 0; offset + sought.length <= bytes.length; offset++) {
      if (Arrays.equals(bytes, offset, offset + sought.length, sought, 0, sought.length)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Evaluates {@code size(a)}: the bytes of a binary, the elements of a set or list, or the
   * attributes of a map. Returns null for types without a size.
   *
   * <p>A string's size is its number of UTF-16 code units. The Developer Guide says only "the
   * length of the string", but the ExtendDB project observed DynamoDB returning 3 for {@code
   * "é𝄞"}.
   */
  public static @Nullable AttributeValue size(@Nullable AttributeValue a) {
    if (a instanceof AttributeValue.S s) {
      return AttributeValue.n(s.value().length());
    }
    if (a instanceof AttributeValue.B b) {
      return AttributeValue.n(b.value().length());
    }
    if (a instanceof AttributeValue.SS set) {
      return AttributeValue.n(set.values().size());
    }
    if (a instanceof AttributeValue.NS set) {
      return AttributeValue.n(set.values().size());
    }
    if (a instanceof AttributeValue.BS set) {
      return AttributeValue.n(set.values().size());
    }
    if (a instanceof AttributeValue.L list) {
      return AttributeValue.n(list.values().size());
    }
    return a instanceof AttributeValue.M map ? AttributeValue.n(map.values().size()) : null;
  }
}
