package io.stillpoint.tck.harness;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Entry;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Narrows two unequal values down to the first element, component or byte that differs. */
final class Difference {
  private Difference() {}

  /** Returns, for example, "element 3 of 9: key 61/62: value: byte 70000 of 90000: 01, not 00". */
  static String of(@Nullable Object expected, @Nullable Object actual) {
    if (expected instanceof List<?> wanted && actual instanceof List<?> found) {
      int at = Arrays.mismatch(wanted.toArray(), found.toArray());
      if (at >= 0) {
        return "element %d of %s: %s"
            .formatted(
                at, size(wanted.size(), found.size()), of(element(wanted, at), element(found, at)));
      }
    } else if (expected instanceof Bytes wanted && actual instanceof Bytes found) {
      int at = Arrays.mismatch(wanted.array(), found.array());
      if (at >= 0) {
        return "byte %d of %s: %s"
            .formatted(
                at, size(wanted.length(), found.length()), of(hex(wanted, at), hex(found, at)));
      }
    } else if (expected instanceof Optional<?> wanted && actual instanceof Optional<?> found) {
      return of(wanted.orElse(null), found.orElse(null));
    } else if (expected instanceof Entry wanted && actual instanceof Entry found) {
      if (wanted.key().equals(found.key())) {
        return name(wanted)
            + ": "
            + (wanted.value().equals(found.value())
                ? ofRecords(wanted, found)
                : (wanted.writeId().equals(found.writeId()) ? "the right write, but DAMAGED " : "")
                    + "value: "
                    + of(wanted.value(), found.value()));
      }
    } else if (expected instanceof Record wanted && wanted.getClass().isInstance(actual)) {
      return ofRecords(wanted, actual);
    }
    return name(actual) + ", not " + name(expected);
  }

  private static String ofRecords(Record expected, @Nullable Object actual) {
    try {
      for (RecordComponent component : expected.getClass().getRecordComponents()) {
        Object wanted = component.getAccessor().invoke(expected);
        Object found = component.getAccessor().invoke(actual);
        if (!Objects.equals(wanted, found)) {
          return component.getName() + ": " + of(wanted, found);
        }
      }
    } catch (ReflectiveOperationException e) {
      // A record that is not public is shown whole.
    }
    return actual + ", not " + expected;
  }

  private static String name(@Nullable Object value) {
    return value instanceof Entry entry
        ? "key " + hex(entry.key().partition()) + "/" + hex(entry.key().sort())
        : Objects.toString(value, "nothing");
  }

  private static String size(int expected, int actual) {
    return expected == actual ? "" + actual : actual + " (expected " + expected + ")";
  }

  private static @Nullable Object element(List<?> list, int index) {
    return index < list.size() ? list.get(index) : "the end";
  }

  /** Shows the end of a long key, because that is where the TCK's keys differ. */
  private static String hex(Bytes key) {
    return key.length() <= 16 ? key.hex() : "…" + key.slice(key.length() - 16, key.length()).hex();
  }

  private static String hex(Bytes bytes, int index) {
    return index < bytes.length() ? bytes.slice(index, index + 1).hex() : "the end";
  }
}
