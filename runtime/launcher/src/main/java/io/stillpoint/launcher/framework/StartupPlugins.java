package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.plugins.jar.DeployFolder;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.jar.StartupBundles;
import java.io.IOException;
import java.nio.file.Path;

/** Applies {@link StartupBundles} to a data folder, and turns its failures into the launcher's. */
public record StartupPlugins(Distribution distribution, DataFolder folder) {
  /** The framework property that says why plugins were left out, if any were. */
  static final String PROBLEMS = "stillpoint.plugins.problems";

  static final String PIN_ADVICE = "To start with another version of a backend, add --pin JAR.";

  /** Pins a jar. If it is a backend at all, this also replaces a damaged list of plugins. */
  public void pin(Path jar) throws LaunchException {
    try {
      PluginJar.read(jar, jar.toString());
      PluginStore.discardIfDamaged(folder.root());
      bundles().pin(jar);
    } catch (RejectedJarException e) {
      throw new LaunchException(ExitStatus.FAILED, "nothing was pinned. " + e.getMessage());
    } catch (IOException e) {
      throw new LaunchException(ExitStatus.STORAGE, "cannot pin " + jar + ": " + e.getMessage());
    }
  }

  StartupBundles.Selection select() throws LaunchException {
    try {
      return bundles().select(new DeployFolder(folder.deploy()), folder.cache().resolve("plugins"));
    } catch (RejectedJarException e) {
      throw new LaunchException(
          ExitStatus.FAILED,
          e.getMessage() + " The server cannot start while the jar is in " + folder.deploy() + ".");
    } catch (IOException e) {
      throw new LaunchException(
          ExitStatus.STORAGE, "the plugins cannot be read: " + e.getMessage());
    }
  }

  private StartupBundles bundles() throws IOException {
    return new StartupBundles(distribution.bundles(), new PluginStore(folder.root()), folder.etc());
  }
}
