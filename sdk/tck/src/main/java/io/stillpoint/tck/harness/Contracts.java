package io.stillpoint.tck.harness;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Properties;

/**
 * The names, rules and likely causes of failure of the contracts, from {@code rules.properties}.
 */
public final class Contracts {
  /** The tag of tests that a sample omits. */
  public static final String FULL = "full";

  /** The tag of the tests that even a busy run makes of the generic store on a durable backend. */
  public static final String CENTRAL = "central";

  private static final Properties TEXTS = new Properties();

  static {
    try (InputStream in = Contracts.class.getResourceAsStream("rules.properties")) {
      TEXTS.load(in);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Contracts() {}

  /** Returns whether {@code stillpoint.tck.sample} asks for a short run, which proves less. */
  public static boolean isSample() {
    return Boolean.getBoolean("stillpoint.tck.sample");
  }

  /** Returns whether {@code stillpoint.tck.busy} or a sample relaxes the time limits. */
  public static boolean isBusy() {
    return isSample() || Boolean.getBoolean("stillpoint.tck.busy");
  }

  /**
   * Returns a contract's time limit, or ten times as much on a {@linkplain #isBusy busy} machine.
   */
  public static Duration timeLimit(Duration limit) {
    return isBusy() ? limit.multipliedBy(10) : limit;
  }

  /** Returns how long a test may take to do its {@link Work}, before it is inconclusive. */
  static Duration workLimit() {
    return Duration.ofSeconds(
        Integer.getInteger("stillpoint.tck.workSeconds", isBusy() ? 60 : 180));
  }

  /** Returns how long a snapshot is kept open. The default exceeds timeouts of a minute. */
  public static Duration snapshotAge() {
    return Duration.ofSeconds(
        Integer.getInteger("stillpoint.tck.snapshotSeconds", isBusy() ? 6 : 65));
  }

  /** Returns the name of the contract that a test class extends, or "" if there is none. */
  public static String name(Class<?> test) {
    for (Class<?> each = test; each != null; each = each.getSuperclass()) {
      if (each.getSimpleName().endsWith("Contract")) {
        return each.getSimpleName();
      }
    }
    return "";
  }

  /** Returns the text with the given key, or "" if there is none. */
  public static String text(String key) {
    return TEXTS.getProperty(key, "");
  }
}
