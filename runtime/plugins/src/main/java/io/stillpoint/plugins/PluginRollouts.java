package io.stillpoint.plugins;

import java.util.Optional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes plugins on all servers (OPS-19). A change is made on this server before its method
 * returns, and fails as in {@link Plugins}. With {@code local}, the result is pinned on this server
 * instead, which needs no metadata store. Thread safe.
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

  /** Returns each server to the bundle of its own distribution, unless that lowers the schema. */
  Started returnToShipped(String backend, boolean discard, boolean local);

  /** Uninstalls a bundle, unless it provides the home instance. */
  Started uninstall(String backend, boolean discard, boolean local);
}
