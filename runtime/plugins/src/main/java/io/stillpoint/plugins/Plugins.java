package io.stillpoint.plugins;

import io.stillpoint.engine.admin.AdminException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes backend bundles in this server alone (RT-2 to RT-4); see docs/operating/plugins.md. A
 * {@code backend} parameter is a backend name or a bundle symbolic name. A {@code jar} parameter is
 * an absolute path on the server's machine.
 *
 * <p>Thread safe. Changes run one at a time; a concurrent change fails after waiting 5 seconds.
 * Methods block until the change is complete or rolled back, so they must not be called from an
 * OSGi callback. Failures are reported as {@link AdminException}.
 */
@ProviderType
public interface Plugins {
  /**
   * Installs and starts a bundle, and persists it across restarts. No other bundle is restarted.
   * Waits up to 10 seconds for its instances; the result lists those that are not serving.
   */
  PluginChange install(Path jar);

  /**
   * Drains and uninstalls a bundle, persistently. Its tables return a retryable 503 until it is
   * reinstalled.
   *
   * @param discard whether in-memory instances may lose their tables
   * @param allowHome whether the bundle may be the one that provides the home instance
   */
  PluginChange uninstall(String backend, boolean discard, boolean allowHome);

  /**
   * Drains and stops a bundle. Its tables return a retryable 503 until {@link #start} or a server
   * restart. The caller must first confirm any loss of in-memory tables.
   */
  void stop(String backend);

  /**
   * Starts a bundle if it is stopped, and waits up to 10 seconds for its configured instances.
   *
   * @return the instances that are not serving yet
   */
  List<String> start(String backend);

  /**
   * Replaces a bundle with a jar of the same symbolic name, and persists it across restarts.
   * Requests are suspended meanwhile. Rolls back if the new version fails to serve.
   *
   * @param discard whether in-memory instances may lose their tables
   */
  PluginChange update(Path jar, boolean discard);

  /**
   * Updates like {@link #update}, from the bundle's own jar after an operator has overwritten it.
   */
  PluginChange updateInPlace(String backend, boolean discard, boolean upgradeSchema);

  /** Updates like {@link #update}, to the version that the last update has replaced. */
  PluginChange rollBack(String backend, boolean discard);

  /** Runs the checks that precede an install or update, and describes the jar. Changes nothing. */
  PluginSummary inspect(Path jar);

  /** Returns the installed backends, ordered by name. Does not wait for a running change. */
  List<PluginSummary> installed();

  /** Returns the latest changes since the server started, newest first. Does not block. */
  List<PluginActivity> activity();

  /** Reads which jars the trust policy accepts now. */
  TrustMode trust();

  /** Returns the rejected changes to {@code deploy/}, ordered by file name. */
  List<RejectedFile> rejectedFiles();
}
