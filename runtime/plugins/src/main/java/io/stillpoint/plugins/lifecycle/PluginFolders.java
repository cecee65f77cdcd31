package io.stillpoint.plugins.lifecycle;

import io.stillpoint.plugins.jar.DeployFolder;
import io.stillpoint.plugins.jar.ShippedJars;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.support.config.InstanceKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The folders that plugin management uses.
 *
 * @param etc the configuration files
 * @param deploy the jars that add to or override the shipped bundles
 * @param copies private copies of installed jars; safe to delete while the server is stopped
 * @param shipped the distribution's jars; none if the launcher did not provide the location
 */
record PluginFolders(Path etc, DeployFolder deploy, Path copies, ShippedJars shipped) {
  private static final Logger LOG = LoggerFactory.getLogger(PluginFolders.class);

  /**
   * Reads the locations from framework properties, defaulting to subfolders of {@code
   * stillpoint.data}.
   */
  static PluginFolders of(BundleContext context) throws IOException {
    Path root = dataFolder(context);
    String bundles = context.getProperty("stillpoint.bundles");
    return new PluginFolders(
        folder(context, "stillpoint.etc", root.resolve("etc")),
        new DeployFolder(folder(context, "stillpoint.deploy", root.resolve("deploy"))),
        folder(context, "stillpoint.cache", root.resolve("cache")).resolve("plugins"),
        bundles == null ? new ShippedJars(List.of()) : ShippedJars.in(Path.of(bundles)));
  }

  static Path dataFolder(BundleContext context) {
    return folder(context, "stillpoint.data", Path.of("stillpoint-data")).toAbsolutePath();
  }

  /**
   * Returns the sorted instance names in a backend's configuration files, including files that
   * Config Admin has not loaded yet.
   *
   * @param pid the backend's factory PID
   */
  List<String> configuredInstances(String pid) {
    Set<String> names = new TreeSet<>();
    try {
      for (Path file : ConfigurationFile.list(etc)) {
        if (file.getFileName().toString().startsWith(pid + "-")) {
          instance(file).ifPresent(names::add);
        }
      }
    } catch (IOException e) {
      LOG.debug("etc/ cannot be read: {}", e.getMessage());
    }
    return List.copyOf(names);
  }

  /** Reads the instance name from a file. The backend itself reports a missing or invalid name. */
  private static Optional<String> instance(Path file) {
    try {
      return InstanceKeys.NAME.parse(ConfigurationFile.read(file, System::getProperty).instance());
    } catch (IOException e) {
      LOG.debug("{} names no instance: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  private static Path folder(BundleContext context, String property, Path defaultPath) {
    String value = context.getProperty(property);
    return value == null ? defaultPath : Path.of(value);
  }

  PluginFolders createMissing() {
    try {
      Files.createDirectories(deploy.path());
      Files.createDirectories(copies);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
