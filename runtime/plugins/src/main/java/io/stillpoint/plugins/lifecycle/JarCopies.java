package io.stillpoint.plugins.lifecycle;

import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.jar.StartupBundles;
import io.stillpoint.plugins.jar.TrustPolicy;
import java.io.IOException;
import java.net.URI;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.Bundle;

/**
 * Keeps private copies of jars in the cache. A jar is copied before it is verified, so it cannot
 * change between verification and installation. The copy of a running version is kept, so that a
 * failed update can return to it.
 *
 * <p>Not thread safe; {@link ChangeRunner} serializes the changes.
 */
final class JarCopies {
  private final PluginFolders folders;
  private final PluginStore store;

  /** By symbolic name. */
  private final Map<String, PluginJar> running = new HashMap<>();

  private int copies;

  JarCopies(PluginFolders folders, PluginStore store) {
    this.store = store;
    this.folders = folders;
  }

  /** Copies a jar and checks it against the {@link TrustPolicy}. */
  PluginJar copyTrusted(Path file) throws RejectedJarException {
    PluginJar jar = copy(file);
    TrustPolicy.read(folders.etc()).check(jar, file.toString());
    return jar;
  }

  /** Like {@link #copyTrusted}, but copies straight to the store, for a declaration or a pin. */
  PluginJar storeTrusted(Path file) throws RejectedJarException {
    requireReadable(file);
    try {
      return store.readAs(
          file.toString(),
          store.add(out -> Files.copy(file, out)),
          TrustPolicy.read(folders.etc()));
    } catch (IOException e) {
      throw new RejectedJarException(
          file + " cannot be saved in the data folder: " + e.getMessage() + ".");
    }
  }

  /** Like {@link #copyTrusted}, and also checks the permissions of a file in {@code deploy/}. */
  PluginJar copyDeployed(Path file) throws RejectedJarException {
    folders.deploy().requireSafePermissions(file);
    return copyTrusted(file);
  }

  /** Copies the distribution's jar for a bundle, which needs no trust check. */
  Optional<PluginJar> copyShipped(String bundle) throws IOException, RejectedJarException {
    Path shipped = folders.shipped().find(bundle).orElse(null);
    return shipped == null ? Optional.empty() : Optional.of(copy(shipped));
  }

  /** Returns whether the distribution has a readable jar of a bundle. Any thread may poll this. */
  boolean isShipped(String bundle) {
    return folders.shipped().find(bundle).isPresent();
  }

  private static void requireReadable(Path file) throws RejectedJarException {
    if (!file.isAbsolute()) {
      throw new RejectedJarException(
          "The server reads the jar, so its path must be absolute, not '" + file + "'.");
    }
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new RejectedJarException(
          "There is no readable file " + file + " on the server's machine.");
    }
  }

  private PluginJar copy(Path file) throws RejectedJarException {
    requireReadable(file);
    Path copy = nextCopy();
    try {
      Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new RejectedJarException(file + " cannot be copied to " + copy + ": " + e.getMessage());
    }
    return PluginJar.read(copy, file.toString());
  }

  private Path nextCopy() {
    return folders.createMissing().copies().resolve("copy-" + ++copies + ".jar");
  }

  /** Returns a jar of the version that a bundle runs. */
  PluginJar runningJar(Bundle bundle) throws RejectedJarException {
    PluginJar known = running.get(bundle.getSymbolicName());
    if (known != null && Files.exists(known.file())) {
      return known;
    }
    try {
      // A rebuilt jar has another digest than the trust policy knows, so prefer the original.
      URI location = URI.create(bundle.getLocation());
      if ("file".equals(location.getScheme()) && hasContent(bundle, Path.of(location))) {
        return copy(Path.of(location));
      }
      Path rebuilt = nextCopy();
      BundleContent.write(bundle, rebuilt);
      return PluginJar.read(rebuilt, rebuilt.toString());
    } catch (IOException e) {
      throw new RejectedJarException(
          "The rollback copy of %s cannot be saved in %s: %s."
              .formatted(bundle.getSymbolicName(), folders.copies(), e.getMessage()));
    }
  }

  void setRunning(PluginJar jar) {
    running.put(jar.symbolicName(), jar);
  }

  void forget(String bundle) {
    running.remove(bundle);
  }

  /** Returns whether a bundle has the same content as a jar. */
  boolean isRunning(Bundle bundle, PluginJar jar) {
    PluginJar known = running.get(bundle.getSymbolicName());
    return (known != null && known.sha256().equals(jar.sha256())) || hasContent(bundle, jar.file());
  }

  static boolean hasContent(Bundle bundle, Path jar) {
    try {
      return BundleContent.matches(bundle, jar);
    } catch (IOException e) {
      return false;
    }
  }

  /** Deletes the copies that no bundle runs, including those of an earlier process. */
  void deleteUnused() throws IOException {
    Set<Path> used = new HashSet<>();
    running.values().forEach(jar -> used.add(jar.file()));
    for (Path file : folders.deploy().jars()) {
      used.add(folders.copies().resolve(StartupBundles.COPY_PREFIX + file.getFileName()));
    }
    String copyNames = "{copy-," + StartupBundles.COPY_PREFIX + "}*";
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(Files.createDirectories(folders.copies()), copyNames)) {
      for (Path file : files) {
        if (!used.contains(file)) {
          Files.deleteIfExists(file);
        }
      }
    }
  }
}
