package io.stillpoint.server.config;

import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Names what the launcher tells the bundles about {@code --dev} and {@code --seed} (DEV-1).
 * Backends do not use this class.
 */
public final class Development {
  /** The framework property that is true with {@code --dev}. */
  public static final String ENABLED = "stillpoint.dev";

  /**
   * The framework property with the token of the sign-in link. It is set only with {@code --dev}.
   */
  public static final String SIGN_IN_TOKEN = "stillpoint.dev.token";

  /** The framework property from {@link #encodeSeed}. It is set only with {@code --seed}. */
  public static final String SEED = "stillpoint.seed.paths";

  /** The ID of the OSGi Condition that the launcher registers once that seed is loaded. */
  public static final String SEEDED = "stillpoint.seeded";

  /** The framework property that is true with {@code -inMemory} or {@code -sharedDb}. */
  public static final String DYNAMODB_LOCAL = "stillpoint.dynamodbLocal";

  /** The logger that tells a developer why requests were rejected. */
  public static final String REJECTION_LOGGER = "io.stillpoint.rejected";

  /**
   * With a number from 0, the framework property that has one NAME=VALUE of {@code
   * --seed-parameter}.
   */
  private static final String SEED_PARAMETER = "stillpoint.seed.parameter.";

  private Development() {}

  /** Returns the absolute paths of all {@code --seed} options, in order. */
  public static List<Path> seed(UnaryOperator<String> frameworkProperties) {
    String paths = frameworkProperties.apply(SEED);
    return paths == null ? List.of() : decodeSeed(paths);
  }

  /** Returns one or more paths as URIs, separated by spaces. */
  public static String encodeSeed(List<Path> paths) {
    return paths.stream().map(path -> path.toUri().toString()).collect(Collectors.joining(" "));
  }

  public static List<Path> decodeSeed(String paths) {
    return Stream.of(paths.split(" ")).map(URI::create).map(Path::of).toList();
  }

  /** Returns the framework properties from which {@link #seedParameters} reads these values. */
  public static Map<String, String> encodeSeedParameters(Map<String, String> parameters) {
    Map<String, String> properties = new HashMap<>();
    parameters.forEach(
        (name, value) -> properties.put(SEED_PARAMETER + properties.size(), name + "=" + value));
    return properties;
  }

  public static Map<String, String> seedParameters(UnaryOperator<String> frameworkProperties) {
    return Stream.iterate(0, index -> index + 1)
        .map(index -> frameworkProperties.apply(SEED_PARAMETER + index))
        .takeWhile(Objects::nonNull)
        .map(pair -> pair.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  public static boolean isEnabled(UnaryOperator<String> frameworkProperties) {
    return Boolean.parseBoolean(frameworkProperties.apply(ENABLED));
  }
}
