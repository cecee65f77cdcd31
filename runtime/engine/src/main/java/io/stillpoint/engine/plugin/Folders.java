package io.stillpoint.engine.plugin;

import io.stillpoint.deploy.DeployFolder;
import io.stillpoint.deploy.PluginJar;
import io.stillpoint.support.config.InstanceConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of the data folder that have to do with jars.
 *
 * @param etc configuration
 * @param deploy what is installed beside the distribution's bundles, or instead of them
 * @param copies the jars that run, where nobody else writes them; may be deleted while no server
 *     runs
 * @param bundles the distribution's own jars; null where the launcher does not say
 */
record Folders(Path etc, DeployFolder deploy, Path copies, Path bundles) {
  private static final Logger LOG = LoggerFactory.getLogger(Folders.class);

  /** As the launcher says, else the usual parts of the folder {@code stillpoint.data}. */
  static Folders of(BundleContext context) {
    String data = context.getProperty("stillpoint.data");
    Path root = Path.of(data == null ? "stillpoint-data" : data).toAbsolutePath();
    return new Folders(
        part(context, "stillpoint.etc", root.resolve("etc")),
        new DeployFolder(part(context, "stillpoint.deploy", root.resolve("deploy"))),
        part(context, "stillpoint.cache", root.resolve("cache")).resolve("plugins"),
        part(context, "stillpoint.bundles", null));
  }

  /**
   * The distribution's own jar of a bundle.
   *
   * @return null if it has none
   */
  Path shipped(String symbolicName) throws IOException {
    if (bundles == null) {
      return null;
    }
    try (Stream<Path> files = Files.walk(bundles)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".jar")).toList()) {
        if (PluginJar.symbolicName(file).equals(symbolicName)) {
          return file;
        }
      }
      return null;
    }
  }

  /**
   * The instances that files in etc/ make of a backend, also of files that nobody has read yet.
   *
   * @param pid the backend's factory PID
   * @return those whose names can be read, sorted
   */
  List<String> configured(String pid) {
    Set<String> names = new TreeSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(etc, pid + "-*.cfg")) {
      files.forEach(file -> instance(file).ifPresent(names::add));
    } catch (IOException e) {
      LOG.debug("etc/ cannot be read: {}", e.getMessage());
    }
    return List.copyOf(names);
  }

  /** The name in a file; whoever takes the file up says what is wrong with one that has none. */
  private static Optional<String> instance(Path file) {
    Properties lines = new Properties();
    // As ISO 8859-1, like File Install.
    try (InputStream in = Files.newInputStream(file)) {
      lines.load(in);
      return Optional.of(
          InstanceConfiguration.requireName(lines.getProperty("instance", "").strip()));
    } catch (IOException | IllegalArgumentException e) {
      LOG.debug("{} names no instance: {}", file, e.getMessage());
      return Optional.empty();
    }
  }

  private static Path part(BundleContext context, String property, Path otherwise) {
    String value = context.getProperty(property);
    return value == null ? otherwise : Path.of(value);
  }

  /** Makes those that are missing. */
  Folders make() {
    try {
      Files.createDirectories(deploy.path());
      Files.createDirectories(copies);
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
