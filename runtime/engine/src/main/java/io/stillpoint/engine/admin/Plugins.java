package io.stillpoint.engine.admin;

import java.nio.file.Path;
import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/**
 * Changes the bundles of backends while the server serves (RT-2 to RT-4); docs/operating/plugins.md has the
 * steps and what clients see. One change at a time; another waits for up to 5 seconds, then is
 * refused. Every method blocks until the change is done or undone, must not be called in a bundle's
 * callback, and throws {@link AdminException} with what is wrong and what to do. Any thread.
 */
@ProviderType
public interface Plugins {
  /**
   * Installs and starts the bundle of a jar, and keeps that for the server's next start. No other
   * bundle is restarted. Waits up to 10 seconds for its instances; one that does not serve by then
   * is named in the answer's note.
   *
   * @param jar absolute, of the server's machine; copied before anything is done
   */
  PluginChange install(Path jar);

  /**
   * Takes a bundle out, for the server's next start too. Calls under way end first; then its tables
   * answer a retryable 503 until it is installed again.
   *
   * @param backend a backend's name or its bundle's symbolic name
   * @param discard whether instances that keep their tables in memory may lose them
   * @param evenHome whether the home instance may be among its instances
   */
  PluginChange uninstall(String backend, boolean discard, boolean evenHome);

  /**
   * Stops a bundle until it is started again, or the server is. Calls under way end first; then its
   * tables answer a retryable 503. Whether anything would be lost is the caller's to look at.
   *
   * @param backend a backend's name or its bundle's symbolic name
   */
  void stop(String backend);

  /**
   * Starts a bundle that was stopped; its instances serve a moment later.
   *
   * @param backend a backend's name or its bundle's symbolic name
   */
  void start(String backend);

  /**
   * Replaces a bundle by another jar of the same symbolic name, and keeps that for the server's
   * next start. Calls are kept back meanwhile; if the new bundle does not serve, the old one runs
   * again.
   *
   * @param jar absolute, of the server's machine; copied before anything is done
   * @param discard whether instances that keep their tables in memory may lose them
   */
  PluginChange update(Path jar, boolean discard);

  /**
   * The same from the jar that the bundle was installed from, which was replaced meanwhile.
   *
   * @param backend a backend's name or its bundle's symbolic name
   */
  PluginChange updateFromItsPlace(String backend, boolean discard);

  /** The files of deploy/ that were refused, by name; the log says the same. */
  List<RefusedFile> refused();
}
