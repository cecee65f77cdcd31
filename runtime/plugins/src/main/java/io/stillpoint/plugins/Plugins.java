package io.stillpoint.plugins;

import io.stillpoint.engine.admin.AdminException;
import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Shows and controls the backend bundles of this server (RT-2 to RT-4). {@link PluginRollouts}
 * installs them; see docs/operating/plugins.md. A {@code backend} parameter is a backend name or a
 * bundle symbolic name. A {@code jar} parameter is an absolute path on the server's machine.
 *
 * <p>Thread safe. Changes run one at a time; a concurrent change fails after waiting a minute.
 * Methods block until the change is complete or rolled back, so they must not be called from an
 * OSGi callback. Failures are reported as {@link AdminException}.
 */
@ProviderType
public interface Plugins {

  /**
   * Drains and stops a bundle. Its tables return a retryable 503 until {@link #start} or a server
   * restart. The caller must first confirm any loss of in-memory tables.
   */
  void stop(String backend);

  /**
   * Starts a bundle if it is stopped, and waits up to {@code rollout.startMillis} for its
   * configured instances.
   *
   * @return the instances that are not serving yet
   */
  List<String> start(String backend);

  /**
   * Updates a bundle from its file in the distribution or in {@code deploy/}, which has changed.
   */
  PluginChange reload(String backend, Consent consent);

  /** Ends a pin, and returns to the version of the plugin's owner. */
  PluginChange unpin(String backend, Consent consent);

  /** Runs the checks that precede an install or update, and describes the jar. Changes nothing. */
  PluginSummary inspect(Path jar);

  /** Returns the installed backends, ordered by name. Does not wait for a running change. */
  List<PluginSummary> installed();

  /** Returns the latest changes since the server started, newest first. Does not block. */
  List<PluginActivity> activity();

  /** Reads which jars the trust policy accepts now. */
  TrustMode trust();

  /**
   * Describes each pin, each outdated override that needs action, and each plugin that the server
   * had to start without.
   */
  List<String> warnings();

  /** Returns the rejected changes to {@code deploy/}, ordered by file name. */
  List<RejectedFile> rejectedFiles();

  /** Returns the bundles that hang in a start or stop. Does not block. */
  List<StuckPlugin> stuck();
}
