package io.stillpoint.plugins;

import java.util.Locale;

/** Which jars may be installed, as {@code trust} in etc/stillpoint.cfg says. */
public enum TrustMode {
  ANY,
  /** Only jars whose digest is listed. */
  PINNED,
  /** Only jars that are signed with a listed certificate. */
  SIGNED,
  /** None, because the setting is wrong or cannot be read. */
  INVALID;

  /** Returns the mode as it is spelled in the configuration, such as {@code signed}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
