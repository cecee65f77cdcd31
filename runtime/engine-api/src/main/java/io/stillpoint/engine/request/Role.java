package io.stillpoint.engine.request;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** The built-in roles of access keys. Each role includes the ones before it. */
public enum Role {
  /** Reads items and streams, and describes and lists resources. */
  READ_ONLY,
  /** Also writes items. */
  READ_WRITE,
  /** Also creates, changes and deletes tables, backups, imports and exports. */
  ADMIN;

  /** Returns the role whose {@link #toString} is this name. */
  public static Optional<Role> named(String name) {
    return Stream.of(values()).filter(role -> role.toString().equals(name)).findAny();
  }

  /** Returns the name that operators use, such as {@code read-only}. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
