package io.stillpoint.support.config;

import static io.stillpoint.support.config.SettingTypes.integer;

/**
 * Declares and reads an instance's {@code slots} key (SNAP-8). The engine lets restores use half of
 * the slots, so they keep to a quarter of a connection pool if the slots are at most half of it.
 */
public final class SlotsSetting {
  private static final int DEFAULT = 4;
  private static final int MAX = 100;
  private static final String DESCRIPTION =
      "The most long operations, such as restores and swaps, that one server runs at once.";

  private SlotsSetting() {}

  /** Declares the key with a fixed default. */
  public static Setting<Integer> declare(SettingsSchema schema) {
    return schema.declare("slots", integer(1, MAX)).defaultsTo(DEFAULT).describedAs(DESCRIPTION);
  }

  /**
   * Declares the key for a backend that sizes its pool with another one. Read it with {@link
   * #read}.
   */
  public static Setting<Integer> declare(SettingsSchema schema, Setting<Integer> pool) {
    return schema
        .declare("slots", integer(1, MAX))
        .optional("Half of `" + pool.key() + "`")
        .describedAs(DESCRIPTION + " The default is also the maximum.");
  }

  /**
   * Returns the configured slots, or else all that the pool allows.
   *
   * @throws IllegalArgumentException if the pool is too small for the configured slots
   */
  public static int read(SettingValues values, Setting<Integer> slots, Setting<Integer> pool) {
    int poolSize = values.get(pool);
    return requireWithinPool(values.find(slots).orElse(maximum(poolSize)), pool.key(), poolSize);
  }

  /**
   * Reads a key with a fixed default, which a small pool lowers.
   *
   * @param poolKey the name under which the operator sets the pool's size
   * @throws IllegalArgumentException if the pool is too small for the configured slots
   */
  public static int read(
      SettingValues values, Setting<Integer> slots, String poolKey, int poolSize) {
    return requireWithinPool(
        values.find(slots).orElse(Math.min(DEFAULT, maximum(poolSize))), poolKey, poolSize);
  }

  /** Returns the most slots that a pool of connections allows. */
  public static int maximum(int poolSize) {
    return Math.max(1, poolSize / 2);
  }

  private static int requireWithinPool(int slots, String poolKey, int poolSize) {
    if (slots > maximum(poolSize)) {
      throw new IllegalArgumentException(
          "slots=%s: use at most %s with %s=%s, or raise %3$s. Long operations may take only half of the connections"
              .formatted(slots, maximum(poolSize), poolKey, poolSize));
    }
    return slots;
  }
}
