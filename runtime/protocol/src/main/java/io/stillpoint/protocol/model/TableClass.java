package io.stillpoint.protocol.model;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A table's storage class. Stillpoint stores and reports the class, but it has no effect. */
public enum TableClass {
  STANDARD,
  STANDARD_INFREQUENT_ACCESS;

  /** Validates and decodes the TableClass member. Returns null if it is absent. */
  static @Nullable TableClass from(Input input) {
    String name = input.text("TableClass");
    if (name == null) {
      return null;
    }
    return Arrays.stream(values())
        .filter(value -> value.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            Input.invalid(
                "Invalid table-class parameter provided. Please try again with a valid table-class value: "
                    + Arrays.toString(values())
                    + "."));
  }
}
