package io.stillpoint.server.config;

import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The access key that the operator supplies in the server's environment. Immutable. */
public record SuppliedKey(String id, String secret) {
  private static final String ID = "STILLPOINT_ACCESS_KEY_ID";
  private static final String SECRET = "STILLPOINT_SECRET_ACCESS_KEY";

  /** The suffix of a variable that names a file with the value. */
  private static final String FILE = "_FILE";

  /** Returns whether this process has any of the variables, whether valid or not. */
  public static boolean isPresent() {
    return isPresent(System.getenv());
  }

  private static boolean isPresent(Map<String, String> environment) {
    return Stream.of(ID, SECRET, ID + FILE, SECRET + FILE)
        .anyMatch(name -> !environment.getOrDefault(name, "").isEmpty());
  }

  /**
   * Reads the key, or returns empty if all the variables are unset or empty.
   *
   * @throws IOException if it is incomplete, malformed or unreadable. The message has no value.
   */
  public static Optional<SuppliedKey> read(Map<String, String> environment) throws IOException {
    return isPresent(environment)
        ? Optional.of(
            new SuppliedKey(
                value(environment, ID, "[\\w-]{3,48}", "3 to 48 letters, digits, '_' and '-'"),
                value(environment, SECRET, "[!-~]{16,}", "at least 16 visible ASCII characters")))
        : Optional.empty();
  }

  private static String value(
      Map<String, String> environment, String name, String syntax, String expected)
      throws IOException {
    String value = environment.getOrDefault(name, "");
    String file = environment.getOrDefault(name + FILE, "");
    if (value.isEmpty() == file.isEmpty()) {
      throw new IOException("set exactly one of " + name + " and " + name + FILE);
    }
    if (!file.isEmpty()) {
      value = Objects.requireNonNull(SecretReference.parse(name, "file:" + file).resolve());
    }
    if (!value.strip().matches(syntax)) {
      throw new IOException(name + " must consist of " + expected);
    }
    return value.strip();
  }

  /** Omits the secret. */
  @Override
  public String toString() {
    return id;
  }
}
