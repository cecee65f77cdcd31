package io.stillpoint.format.item;

import io.stillpoint.api.bytes.Bytes;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Serializes attribute values as {@link CanonicalJson}. */
final class CanonicalWriter {
  private static final byte[] NULL = ascii("{\"NULL\":true}");
  private static final byte[] TRUE = ascii("{\"BOOL\":true}");
  private static final byte[] FALSE = ascii("{\"BOOL\":false}");
  private static final byte[] S = ascii("{\"S\":");
  private static final byte[] N = ascii("{\"N\":\"");
  private static final byte[] B = ascii("{\"B\":\"");
  private static final byte[] SS = ascii("{\"SS\":[");
  private static final byte[] NS = ascii("{\"NS\":[");
  private static final byte[] BS = ascii("{\"BS\":[");
  private static final byte[] M = ascii("{\"M\":");
  private static final byte[] L = ascii("{\"L\":[");
  private static final byte[] HEX = ascii("0123456789abcdef");

  private final BytesBuilder out;

  CanonicalWriter(BytesBuilder out) {
    this.out = out;
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  void writeMembers(Map<String, AttributeValue> members, int depth) {
    out.append('{');
    boolean first = true;
    for (String name : sortedNames(members)) {
      if (!first) {
        out.append(',');
      }
      first = false;
      writeString(name);
      out.append(':');
      writeValue(Objects.requireNonNull(members.get(name)), depth);
    }
    out.append('}');
  }

  private static Iterable<String> sortedNames(Map<String, AttributeValue> members) {
    String[] names = members.keySet().toArray(new String[0]);
    Arrays.sort(names, Strings.UTF8_ORDER);
    return Arrays.asList(names);
  }

  void writeValue(AttributeValue value, int depth) {
    switch (value) {
      case AttributeValue.S s -> {
        out.append(S);
        writeString(s.value());
        out.append('}');
      }
      case AttributeValue.N n ->
          out.append(N).appendAscii(Numbers.format(n.value())).append('"').append('}');
      case AttributeValue.B b -> {
        out.append(B);
        writeBase64(b.value());
        out.append('"').append('}');
      }
      case AttributeValue.Bool b -> out.append(b.value() ? TRUE : FALSE);
      case AttributeValue.Null _ -> out.append(NULL);
      case AttributeValue.M m -> {
        out.append(M);
        writeMembers(m.values(), descend(depth));
        out.append('}');
      }
      case AttributeValue.L l -> {
        out.append(L);
        int inner = descend(depth);
        for (int i = 0; i < l.values().size(); i++) {
          writeSeparator(i);
          writeValue(l.values().get(i), inner);
        }
        closeList();
      }
      case AttributeValue.SS ss -> writeStringSet(ss);
      case AttributeValue.NS ns -> writeNumberSet(ns);
      case AttributeValue.BS bs -> writeBinarySet(bs);
    }
  }

  private void writeStringSet(AttributeValue.SS set) {
    out.append(SS);
    List<String> sorted = sortSet(set.values(), Strings.UTF8_ORDER);
    for (int i = 0; i < sorted.size(); i++) {
      writeSeparator(i);
      writeString(sorted.get(i));
    }
    closeList();
  }

  private void writeNumberSet(AttributeValue.NS set) {
    out.append(NS);
    List<BigDecimal> sorted = sortSet(set.values(), Comparator.naturalOrder());
    for (int i = 0; i < sorted.size(); i++) {
      writeSeparator(i);
      out.append('"').appendAscii(Numbers.format(sorted.get(i))).append('"');
    }
    closeList();
  }

  private void writeBinarySet(AttributeValue.BS set) {
    out.append(BS);
    List<Bytes> sorted = sortSet(set.values(), Comparator.naturalOrder());
    for (int i = 0; i < sorted.size(); i++) {
      writeSeparator(i);
      out.append('"');
      writeBase64(sorted.get(i));
      out.append('"');
    }
    closeList();
  }

  private void writeSeparator(int index) {
    if (index > 0) {
      out.append(',');
    }
  }

  private void closeList() {
    out.append(']').append('}');
  }

  private void writeBase64(Bytes value) {
    out.append(Base64.getEncoder().encode(value.array()));
  }

  private static int descend(int depth) {
    if (depth == CanonicalJson.MAX_DEPTH) {
      throw new IllegalArgumentException(
          "values nest deeper than " + CanonicalJson.MAX_DEPTH + " levels");
    }
    return depth + 1;
  }

  private static <T> List<T> sortSet(List<T> set, Comparator<? super T> order) {
    if (set.isEmpty()) {
      throw new IllegalArgumentException("a set is empty");
    }
    boolean sorted = true;
    for (int i = 1; i < set.size() && sorted; i++) {
      sorted = order.compare(set.get(i - 1), set.get(i)) < 0;
    }
    if (sorted) {
      return set;
    }
    List<T> copy = new ArrayList<>(set);
    Collections.sort(copy, order);
    for (int i = 1; i < copy.size(); i++) {
      if (order.compare(copy.get(i - 1), copy.get(i)) == 0) {
        throw new IllegalArgumentException("a set contains duplicates");
      }
    }
    return copy;
  }

  void writeString(String text) {
    out.append('"');
    int length = text.length();
    for (int i = out.appendPlainPrefix(text); i < length; i++) {
      char c = text.charAt(i);
      if (c < 0x80) {
        if (c >= 0x20 && c != '"' && c != '\\') {
          out.append(c);
        } else {
          writeEscape(c);
        }
      } else if (c < 0x800) {
        out.append(0xC0 | (c >> 6)).append(0x80 | (c & 0x3F));
      } else if (!Character.isSurrogate(c)) {
        out.append(0xE0 | (c >> 12)).append(0x80 | ((c >> 6) & 0x3F)).append(0x80 | (c & 0x3F));
      } else {
        i++;
        if (Character.isLowSurrogate(c)
            || i == length
            || !Character.isLowSurrogate(text.charAt(i))) {
          throw new IllegalArgumentException("a string contains an unpaired surrogate");
        }
        int codePoint = Character.toCodePoint(c, text.charAt(i));
        out.append(0xF0 | (codePoint >> 18))
            .append(0x80 | ((codePoint >> 12) & 0x3F))
            .append(0x80 | ((codePoint >> 6) & 0x3F))
            .append(0x80 | (codePoint & 0x3F));
      }
    }
    out.append('"');
  }

  private void writeEscape(char c) {
    out.append('\\');
    switch (c) {
      case '"', '\\' -> out.append(c);
      case '\b' -> out.append('b');
      case '\t' -> out.append('t');
      case '\n' -> out.append('n');
      case '\f' -> out.append('f');
      case '\r' -> out.append('r');
      default -> out.append('u').append('0').append('0').append(HEX[c >> 4]).append(HEX[c & 0xF]);
    }
  }
}
