package io.stillpoint.plugins;

import java.util.Locale;

/**
 * Which jars may be installed, as {@code trust} in etc/stillpoint.cfg says.
 *
 * <p>This repeats the setting's own type, {@code ServerKeys.Trust}, which cannot cross the bundle
 * boundary: each bundle embeds a private copy of the support library. It also adds {@link
 * #INVALID}, which is not a value of the setting.
 */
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
