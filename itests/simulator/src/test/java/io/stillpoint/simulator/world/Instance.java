package io.stillpoint.simulator.world;

import java.util.Locale;

/** The backend instances that every simulated server has. */
public enum Instance {
  MAIN,
  EXTRA,
  RING;

  public static Instance named(String name) {
    return valueOf(name.toUpperCase(Locale.ROOT));
  }

  /** Returns whether it scans in the order of tokens, keeps tombstones and has no snapshots. */
  public boolean isLikeCassandra() {
    return this == RING;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
