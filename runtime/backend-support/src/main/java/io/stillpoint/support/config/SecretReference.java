package io.stillpoint.support.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Refers to a secret as {@code file:PATH} or {@code env:NAME}, so that configuration files and logs
 * never contain the secret itself. The secret is not cached: resolve it for each new connection,
 * and a changed file takes effect without a restart. Immutable.
 */
public final class SecretReference {
  private static final String FILE = "file:";
  private static final String ENVIRONMENT = "env:";

  /** The absence of a secret. */
  public static final SecretReference NONE = new SecretReference("");

  private final String reference;

  private SecretReference(String reference) {
    this.reference = reference;
  }

  /**
   * Parses a configuration value. An empty string yields {@link #NONE}.
   *
   * @param key the configuration key, for the error message
   * @throws IllegalArgumentException if the text is not a reference; the message omits the text,
   *     which may be a secret
   */
  public static SecretReference parse(String key, String text) {
    Optional<SecretReference> reference = tryParse(text);
    if (reference.isEmpty()) {
      throw new IllegalArgumentException(
          key + " must be a reference, not the secret itself: use file:PATH or env:NAME");
    }
    return reference.get();
  }

  /** Like {@link #parse}, but returns empty if the text is not a reference. */
  static Optional<SecretReference> tryParse(String text) {
    if (text.isEmpty()) {
      return Optional.of(NONE);
    }
    boolean valid =
        (text.startsWith(FILE) && text.length() > FILE.length())
            || (text.startsWith(ENVIRONMENT) && text.length() > ENVIRONMENT.length());
    return valid ? Optional.of(new SecretReference(text)) : Optional.empty();
  }

  /**
   * Reads the secret, or returns null for {@link #NONE}. Trailing whitespace in a file is ignored.
   *
   * @throws IOException if the file is unreadable or the environment variable is not set
   */
  public @Nullable String resolve() throws IOException {
    if (reference.startsWith(FILE)) {
      String path = reference.substring(FILE.length());
      try {
        return Files.readString(Path.of(path)).stripTrailing();
      } catch (IOException | RuntimeException e) {
        throw new IOException("the secret file " + path + " cannot be read", e);
      }
    }
    if (reference.startsWith(ENVIRONMENT)) {
      String name = reference.substring(ENVIRONMENT.length());
      String value = System.getenv(name);
      if (value == null) {
        throw new IOException("the environment variable " + name + " is not set");
      }
      return value;
    }
    return null;
  }

  /**
   * Returns a reference to the file that a resolver finds for this one's path. Any other reference
   * is returned as it is.
   */
  public SecretReference withResolvedPath(Function<String, Path> resolver) {
    return reference.startsWith(FILE)
        ? new SecretReference(FILE + resolver.apply(reference.substring(FILE.length())))
        : this;
  }

  /** Returns the reference, which is safe to log. */
  @Override
  public String toString() {
    return reference;
  }
}
