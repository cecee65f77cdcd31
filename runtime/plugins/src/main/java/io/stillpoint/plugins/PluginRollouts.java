package io.stillpoint.plugins;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes plugins on all servers (OPS-19). A change is made on this server before its method
 * returns, and fails as in {@link Plugins}. With {@code local}, or while no other server can join,
 * that is all. Thread safe.
 */
@ProviderType
public interface PluginRollouts {
  /**
   * A change that this server has made.
   *
   * @param job the ID of the rollout to the other servers, if there is one
   */
  record Started(PluginChange change, Optional<String> job) {}

  Started install(JarSource source, boolean local);

  Started update(JarSource source, Consent consent, boolean local);

  Started rollBack(String backend, boolean discard, boolean local);

  /** Uninstalls a bundle. That of the home instance can only be uninstalled locally. */
  Started uninstall(String backend, boolean discard, boolean allowHome, boolean local);
}
