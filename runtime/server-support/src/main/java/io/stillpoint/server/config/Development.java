package io.stillpoint.server.config;

import java.util.function.UnaryOperator;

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

  /** The framework property with the absolute path of {@code --seed}, if that was given. */
  public static final String SEED = "stillpoint.seed.folder";

  /** The ID of the OSGi Condition that the launcher registers once that seed is loaded. */
  public static final String SEEDED = "stillpoint.seeded";

  /** The framework property that is true with {@code -inMemory} or {@code -sharedDb}. */
  public static final String DYNAMODB_LOCAL = "stillpoint.dynamodbLocal";

  private Development() {}

  public static boolean isEnabled(UnaryOperator<String> frameworkProperties) {
    return Boolean.parseBoolean(frameworkProperties.apply(ENABLED));
  }
}
