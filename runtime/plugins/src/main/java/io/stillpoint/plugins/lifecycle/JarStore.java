package io.stillpoint.plugins.lifecycle;

import io.stillpoint.plugins.jar.DeployOverlay;
import io.stillpoint.plugins.jar.PluginJar;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.jar.TrustPolicy;
import io.stillpoint.support.concurrent.Lookups;
import java.io.IOException;
import java.net.URI;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages the jar files of backend bundles. Each jar is copied to a private folder before it is
 * verified, so it cannot change between verification and installation. That copy is kept for
 * rollback; a second copy in {@code deploy/} makes the change survive a restart.
 *
 * <p>Not thread safe; {@link PluginManager} serializes the changes.
 */
final class JarStore {

  private static final Logger LOG = LoggerFactory.getLogger(JarStore.class);

  private final PluginFolders folders;
  private final Map<Long, PluginJar> installed = new HashMap<>();
  private int copies;

  JarStore(PluginFolders folders) {
    this.folders = folders;
  }

  /** Deletes the private copies left by an earlier run. */
  void deleteStaleCopies() throws IOException {
    try (Stream<Path> files = Files.list(folders.createMissing().copies())) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (name.matches("\\d+-.*")
            || (name.startsWith(DeployOverlay.COPY_PREFIX) && !isDeployed(name))) {
          Files.deleteIfExists(file);
        }
      }
    }
  }

  private boolean isDeployed(String copy) {
    return Files.exists(
        folders.deploy().path().resolve(copy.substring(DeployOverlay.COPY_PREFIX.length())));
  }

  /** Makes a private copy of a jar and checks it against the {@link TrustPolicy}. */
  PluginJar copyTrusted(Path file) throws RejectedJarException {
    PluginJar jar = copy(file);
    try {
      TrustPolicy.read(folders.etc()).check(jar, file.toString());
      return jar;
    } catch (RejectedJarException e) {
      delete(jar.file());
      throw e;
    }
  }

  /** Makes a private copy without a trust check, as is appropriate for shipped jars. */
  PluginJar copy(Path file) throws RejectedJarException {
    if (!file.isAbsolute()) {
      throw new RejectedJarException(
          "The server reads the jar, so its path must be absolute, not '" + file + "'.");
    }
    if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
      throw new RejectedJarException(
          "There is no readable file " + file + " on the server's machine.");
    }
    Path copy = nextCopyPath(file.getFileName().toString());
    try {
      Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      delete(copy);
      throw new RejectedJarException(file + " cannot be copied to " + copy + ": " + e.getMessage());
    }
    try {
      return PluginJar.read(copy, file.toString());
    } catch (RejectedJarException e) {
      delete(copy);
      throw e;
    }
  }

  private Path nextCopyPath(String name) {
    return folders.createMissing().copies().resolve(++copies + "-" + name);
  }

  /** Deletes a copy, ignoring failures. */
  void delete(Path copy) {
    try {
      Files.deleteIfExists(copy);
    } catch (IOException e) {
      // Stale copies are deleted at the next start.
    }
  }

  /**
   * Returns a private copy of the installed version. If there is none, rebuilds it from the
   * framework, because the original jar may have been overwritten.
   */
  PluginJar installedJar(Bundle bundle) throws RejectedJarException {
    PluginJar known = installed.get(bundle.getBundleId());
    if (known != null) {
      return known;
    }
    Path copy = nextCopyPath(bundle.getSymbolicName() + ".jar");
    try {
      BundleContent.write(bundle, copy);
      PluginJar jar = PluginJar.read(copy, copy.toString());
      setInstalled(bundle, jar);
      return jar;
    } catch (IOException e) {
      delete(copy);
      throw new RejectedJarException(
          "The rollback copy of "
              + bundle.getSymbolicName()
              + " cannot be saved in "
              + copy
              + ": "
              + e.getMessage()
              + ".");
    }
  }

  /** Returns the jar from which the next server start would load a bundle. */
  Path sourceOf(Bundle bundle) throws IOException {
    String name = bundle.getSymbolicName();
    Path deployed = folders.deploy().jarOf(name);
    if (Files.exists(deployed)) {
      return deployed;
    }
    Path location = installLocation(bundle);
    Path shipped = isShipped(location) ? location : shipped(name);
    return deployed(name).keySet().stream()
        .findFirst()
        .orElse(shipped == null ? location : shipped);
  }

  /** Returns whether a file belongs to the distribution. */
  boolean isShipped(Path file) {
    return folders.bundles() != null && file.startsWith(folders.bundles());
  }

  private static Path installLocation(Bundle bundle) {
    URI location = URI.create(bundle.getLocation());
    return "file".equals(location.getScheme()) ? Path.of(location) : Path.of("/nowhere");
  }

  /** Records the private copy of a bundle's installed version, and deletes the previous copy. */
  void setInstalled(Bundle bundle, PluginJar jar) {
    PluginJar before = installed.put(bundle.getBundleId(), jar);
    if (before != null) {
      delete(before.file());
    }
  }

  /** Like {@link #setInstalled}, but keeps the replaced version for {@code backend:rollback}. */
  void setReplaced(Bundle bundle, PluginJar jar) {
    Path previous = folders.previous(bundle.getSymbolicName());
    try {
      // A rollback must never lead to a still older version.
      Files.deleteIfExists(previous);
      Files.createDirectories(previous.getParent());
      Files.move(Lookups.require(installed, bundle.getBundleId()).file(), previous);
    } catch (IOException e) {
      LOG.warn("Cannot keep the previous version as {}: {}", previous, e.toString());
    }
    setInstalled(bundle, jar);
  }

  /** Makes the next server start load a jar. */
  void save(PluginJar jar) throws RejectedJarException {
    Staged staged = stage(jar);
    try {
      commit(jar, staged);
    } catch (IOException e) {
      throw new RejectedJarException(
          jar.title() + " cannot be saved in deploy/: " + e.getMessage() + ".");
    } finally {
      delete(staged.temporary());
    }
  }

  /** Makes the next server start load the shipped version of a bundle. */
  void deleteOverrides(String symbolicName) throws IOException {
    deleteIfUnchanged(deployed(symbolicName), null);
    Files.deleteIfExists(folders.deploy().removalMarker(symbolicName));
    syncFolder();
  }

  /** Deletes the private copy of an uninstalled bundle. */
  void forget(Bundle bundle) {
    PluginJar before = installed.remove(bundle.getBundleId());
    if (before != null) {
      delete(before.file());
    }
  }

  /** Returns whether a bundle has the same content as a jar. */
  boolean isInstalled(Bundle bundle, PluginJar jar) {
    PluginJar known = installed.get(bundle.getBundleId());
    try {
      return (known != null && known.sha256().equals(jar.sha256()))
          || BundleContent.matches(bundle, jar.file());
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * A jar written to {@code deploy/} under a hidden name.
   *
   * @param replaced the jars of the same bundle that were in the folder at that time
   */
  record Staged(Path temporary, Map<Path, FileStamp> replaced) {}

  /**
   * Writes and syncs a hidden copy in {@code deploy/}, so that {@link #commit} cannot run out of
   * space.
   */
  Staged stage(PluginJar jar) throws RejectedJarException {
    Path temporary =
        folders.createMissing().deploy().path().resolve("." + jar.symbolicName() + ".part");
    try {
      Map<Path, FileStamp> replaced = deployed(jar.symbolicName());
      Files.deleteIfExists(temporary);
      Files.createFile(
          temporary,
          PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
      Files.copy(jar.file(), temporary, StandardCopyOption.REPLACE_EXISTING);
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rw-------"));
      try (FileChannel written = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
        written.force(true);
      }
      return new Staged(temporary, replaced);
    } catch (IOException e) {
      delete(temporary);
      throw new RejectedJarException(
          jar.title()
              + " cannot be saved in "
              + folders.deploy().path()
              + ": "
              + e.getMessage()
              + ".");
    }
  }

  /** Returns the jars in {@code deploy/} that contain a bundle, whatever their file names. */
  private Map<Path, FileStamp> deployed(String symbolicName) throws IOException {
    Map<Path, FileStamp> found = new HashMap<>();
    for (Path file : folders.deploy().jars()) {
      if (PluginJar.symbolicName(file).equals(symbolicName)) {
        FileStamp.of(file).ifPresent(stamp -> found.put(file, stamp));
      }
    }
    return found;
  }

  /**
   * Renames a staged jar to its final name and deletes the jars that it replaces, since duplicates
   * would prevent startup. Files modified after staging are left for the {@link DeployWatcher}.
   */
  void commit(PluginJar jar, Staged staged) throws IOException {
    Path location = folders.deploy().jarOf(jar.symbolicName());
    FileStamp current = FileStamp.of(location).orElse(null);
    if (Objects.equals(current, staged.replaced().get(location))) {
      Files.move(
          staged.temporary(),
          location,
          StandardCopyOption.ATOMIC_MOVE,
          StandardCopyOption.REPLACE_EXISTING);
    }
    deleteIfUnchanged(staged.replaced(), location);
    Files.deleteIfExists(folders.deploy().removalMarker(jar.symbolicName()));
    syncFolder();
  }

  private void deleteIfUnchanged(Map<Path, FileStamp> files, @Nullable Path except)
      throws IOException {
    for (Map.Entry<Path, FileStamp> entry : files.entrySet()) {
      if (!entry.getKey().equals(except)
          && entry.getValue().equals(FileStamp.of(entry.getKey()).orElse(null))) {
        Files.delete(entry.getKey());
      }
    }
  }

  /** Deletes a jar of the installed version if the bundle also has one under its standard name. */
  void deleteIfDuplicate(Path file, String symbolicName) throws IOException {
    Path location = folders.deploy().jarOf(symbolicName);
    if (!file.equals(location) && Files.exists(location)) {
      Files.delete(file);
    }
  }

  /** Returns the distribution's jar for a bundle, or null if there is none or it is disabled. */
  @Nullable Path shipped(String symbolicName) throws IOException {
    return Files.exists(folders.deploy().removalMarker(symbolicName))
        ? null
        : folders.shipped(symbolicName);
  }

  PluginFolders folders() {
    return folders;
  }

  /** Prevents the next server start from installing a bundle, whether deployed or shipped. */
  void persistUninstall(String symbolicName) throws IOException {
    Path marker = folders.deploy().removalMarker(symbolicName);
    if (folders.shipped(symbolicName) != null && !Files.exists(marker)) {
      Files.createFile(marker);
    }
    deleteIfUnchanged(deployed(symbolicName), null);
    syncFolder();
  }

  private void syncFolder() throws IOException {
    try (FileChannel folder = FileChannel.open(folders.deploy().path(), StandardOpenOption.READ)) {
      folder.force(true);
    }
  }
}
