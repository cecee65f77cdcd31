package io.stillpoint.plugins;

import java.util.SortedMap;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Reports the files in {@code etc/}, and the declarations, that are not fully in effect (OPS-5).
 * Thread safe.
 */
@ProviderType
public interface ConfigurationFiles {
  /**
   * Returns what is wrong with each, by a place such as {@code etc/stillpoint.cfg}. The texts
   * contain no secrets. Does not block.
   */
  SortedMap<String, String> problems();
}
