package io.stillpoint.protocol.expression;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.format.item.Strings;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Implements DynamoDB's comparison operators and functions (Developer Guide, "Comparison operator
 * and function reference"). Any value argument may be null, which stands for a missing attribute.
 * Each takes about linear time in the size of its arguments, because {@link Scope} checks the
 * deadline only between them.
 */
public final class Values {
  /** Up to this length, the JDK's quadratic search is the faster one. */
  private static final int MAX_SHORT_SUBSTRING = 16;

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
      return b != null && containsElement(list.values(), b);
    }
    if (a instanceof AttributeValue.S whole) {
      return b instanceof AttributeValue.S part && containsText(whole.value(), part.value());
    }
    if (a instanceof AttributeValue.B whole) {
      return b instanceof AttributeValue.B part
          && containsText(asText(whole.value()), asText(part.value()));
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

  /** Compares the sizes first, so that a tiny element never costs a pass over a large value. */
  private static boolean containsElement(List<AttributeValue> list, AttributeValue sought) {
    long size = ItemSize.of(sought);
    return list.stream()
        .anyMatch(element -> ItemSize.of(element) == size && sought.equals(element));
  }

  private static String asText(Bytes bytes) {
    return new String(bytes.array(), StandardCharsets.ISO_8859_1);
  }

  /** Searches as Knuth, Morris and Pratt do. {@link String#contains} can take 10^10 steps. */
  private static boolean containsText(String whole, String part) {
    if (part.length() <= MAX_SHORT_SUBSTRING || part.length() > whole.length()) {
      return whole.contains(part);
    }
    // For each prefix of the part, the length of the longest shorter prefix with which it ends.
    int[] borders = new int[part.length()];
    for (int i = 1; i < part.length(); i++) {
      borders[i] = extendMatch(part, borders, borders[i - 1], part.charAt(i));
    }
    int matched = 0;
    for (int i = 0; i < whole.length() && matched < part.length(); i++) {
      matched = extendMatch(part, borders, matched, whole.charAt(i));
    }
    return matched == part.length();
  }

  /** Returns how much of the part matches after one more character. */
  private static int extendMatch(String part, int[] borders, int matched, char next) {
    int length = matched;
    while (length > 0 && part.charAt(length) != next) {
      length = borders[length - 1];
    }
    return part.charAt(length) == next ? length + 1 : 0;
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
