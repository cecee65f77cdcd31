package io.stillpoint.engine.dynamodb.auth;

import static java.util.Objects.requireNonNull;

import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Manages {@code keys/} in the data folder, which holds what must not be in a database or be
 * restored with one: the generated master key, and the IDs of revoked keys. The second file exists,
 * even if empty, once this server has seen an access key.
 */
record KeyFolder(Path folder, SettingsSource settings) {
  private static final String MASTER_KEY = "master.key";
  static final String NEW_MASTER_KEY = "master.key.new";
  private static final String REVOKED = "revoked";

  /** Reads the configured master key, or else the generated one. */
  MasterKey masterKey() throws IOException {
    String configured = settings.current().masterKey();
    return new MasterKey(
        SecretReference.parse(
            "masterKey", configured.isEmpty() ? "file:" + folder.resolve(MASTER_KEY) : configured));
  }

  /**
   * Reads the master key that a secret is encrypted under, which in a rotation may be the new one.
   */
  MasterKey masterKey(StoredKey key) throws IOException {
    try {
      // First, because the end of a rotation renames the new key.
      Optional<MasterKey> next = newMasterKey().filter(candidate -> candidate.protects(key));
      return next.isPresent() ? next.get() : masterKey();
    } catch (IOException e) {
      // An unreadable new key must not hide the current one.
      return masterKey();
    }
  }

  /** Returns whether the master key or, in a rotation, the new one has made a signature. */
  boolean hasSigned(StoredSignature signature) {
    try {
      // First, because the end of a rotation renames the new key.
      if (newMasterKey().filter(next -> next.hasSigned(signature)).isPresent()) {
        return true;
      }
    } catch (IOException e) {
      // An unreadable new key must not hide the current one.
    }
    try {
      return masterKey().hasSigned(signature);
    } catch (IOException e) {
      return false;
    }
  }

  /** Reads the key that is to replace the master key, if there is one. */
  Optional<MasterKey> newMasterKey() throws IOException {
    Path file = folder.resolve(NEW_MASTER_KEY);
    String reference =
        isGenerated() && Files.exists(file) ? "file:" + file : settings.current().newMasterKey();
    return reference.isEmpty()
        ? Optional.empty()
        : Optional.of(new MasterKey(SecretReference.parse("newMasterKey", reference)));
  }

  /** Returns whether the master keys are this folder's files, rather than configured. */
  boolean isGenerated() {
    return settings.current().masterKey().isEmpty() && settings.current().newMasterKey().isEmpty();
  }

  void generateNewMasterKeyIfMissing() throws IOException {
    if (isGenerated() && newMasterKey().isEmpty()) {
      write(NEW_MASTER_KEY, List.of(MasterKey.generate()));
    }
  }

  /** Replaces the generated master key with the new one. Earlier backups still need the old one. */
  void promoteNewMasterKey() throws IOException {
    if (Files.exists(folder.resolve(MASTER_KEY))) {
      write(
          MASTER_KEY + ".old-" + masterKey().fingerprint(),
          Files.readAllLines(folder.resolve(MASTER_KEY)));
    }
    write(MASTER_KEY, Files.readAllLines(folder.resolve(NEW_MASTER_KEY)));
    Files.delete(folder.resolve(NEW_MASTER_KEY));
  }

  void generateMasterKeyIfMissing() throws IOException {
    if (settings.current().masterKey().isEmpty() && Files.notExists(folder.resolve(MASTER_KEY))) {
      write(MASTER_KEY, List.of(MasterKey.generate()));
    }
  }

  /** Returns the revoked IDs, or empty if this server has never seen an access key. */
  Optional<Set<String>> readRevoked() throws IOException {
    Path file = folder.resolve(REVOKED);
    return Files.notExists(file)
        ? Optional.empty()
        : Optional.of(Set.copyOf(Files.readAllLines(file)));
  }

  void writeRevoked(Set<String> ids) throws IOException {
    write(REVOKED, ids);
  }

  /** Replaces a file atomically and durably. Only its owner can read it. */
  private void write(String name, Collection<String> lines) throws IOException {
    Files.createDirectories(
        folder, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path temporary = Files.createTempFile(folder, name, null);
    try {
      Files.write(temporary, lines);
      sync(temporary);
      Files.move(temporary, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
    sync(folder);
    sync(requireNonNull(folder.toAbsolutePath().getParent()));
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
