package io.stillpoint.engine.deployment.masterkey;

import static java.util.Objects.requireNonNull;

import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.ServerFolder;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.config.Platform;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Manages {@code keys/} in the data folder, which holds what must not be in a database or be
 * restored with one: the generated master key.
 */
@Component(service = KeyFolder.class)
public final class KeyFolder {
  private static final String MASTER_KEY = "master.key";
  public static final String NEW_MASTER_KEY = "master.key.new";

  private final Path folder;
  private final SettingsSource settings;

  @Activate
  public KeyFolder(@Reference ServerFolder data, @Reference SettingsSource settings) {
    this(data.resolve("keys"), settings);
  }

  private KeyFolder(Path folder, SettingsSource settings) {
    this.folder = folder;
    this.settings = settings;
  }

  /** Opens a key folder outside the OSGi framework. */
  public static KeyFolder at(Path folder, SettingsSource settings) {
    return new KeyFolder(folder, settings);
  }

  public Path folder() {
    return folder;
  }

  /** Returns the fingerprints of the master keys that this server can read. Thread-safe. */
  public List<String> fingerprints() {
    return readableKeys().stream().map(MasterKey::fingerprint).toList();
  }

  /** Reads the master key and any new one, as far as this server can. Thread-safe. */
  public List<MasterKey> readableKeys() {
    List<MasterKey> found = new ArrayList<>();
    try {
      found.add(masterKey());
      newMasterKey().ifPresent(found::add);
    } catch (IOException e) {
      // The health check reports a key that is needed.
    }
    return found;
  }

  /** Reads the configured master key, or else the generated one. */
  public MasterKey masterKey() throws IOException {
    String configured = settings.current().masterKey();
    return new MasterKey(
        SecretReference.parse(
            "masterKey", configured.isEmpty() ? "file:" + folder.resolve(MASTER_KEY) : configured));
  }

  /**
   * Reads the master key that a secret is encrypted under, which in a rotation may be the new one.
   */
  public MasterKey masterKey(EncryptedSecret key) throws IOException {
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
  public boolean hasSigned(StoredSignature signature) {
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
  public Optional<MasterKey> newMasterKey() throws IOException {
    Path file = folder.resolve(NEW_MASTER_KEY);
    String reference =
        isGenerated() && Files.exists(file) ? "file:" + file : settings.current().newMasterKey();
    return reference.isEmpty()
        ? Optional.empty()
        : Optional.of(new MasterKey(SecretReference.parse("newMasterKey", reference)));
  }

  /** Returns whether the master keys are this folder's files, rather than configured. */
  public boolean isGenerated() {
    return settings.current().masterKey().isEmpty() && settings.current().newMasterKey().isEmpty();
  }

  /**
   * Returns whether a master key is configured or may be in this folder, even an unreadable one.
   */
  boolean hasMasterKey() {
    return !isGenerated() || !Files.notExists(folder.resolve(MASTER_KEY));
  }

  public void generateNewMasterKeyIfMissing() throws IOException {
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

  private synchronized void generateMasterKeyIfMissing() throws IOException {
    if (settings.current().masterKey().isEmpty() && Files.notExists(folder.resolve(MASTER_KEY))) {
      write(MASTER_KEY, List.of(MasterKey.generate()));
    }
  }

  /** Replaces a file atomically and durably. Only its owner can read it. */
  private void write(String name, Collection<String> lines) throws IOException {
    Files.createDirectories(folder, Platform.privateFolder());
    Path temporary = Files.createTempFile(folder, name, null);
    try {
      Files.write(temporary, lines);
      Platform.sync(temporary);
      Files.move(temporary, folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
    Platform.sync(folder);
    Platform.sync(requireNonNull(folder.toAbsolutePath().getParent()));
  }

  /** Returns the master key, provided that it is the one that protects the active keys. */
  public MasterKey sharedMasterKey(Optional<? extends EncryptedSecret> active) {
    try {
      if (active.isEmpty()) {
        generateMasterKeyIfMissing();
      }
      MasterKey master = active.isPresent() ? masterKey(active.get()) : masterKey();
      if (active.isPresent()) {
        master.secret(active.get());
      }
      return master;
    } catch (IOException e) {
      throw ServiceException.validation(
          active
              .map(key -> cannotDecrypt(key, e))
              .orElse("Cannot prepare the master key: " + e.getMessage() + "."));
    }
  }

  public static String cannotDecrypt(EncryptedSecret key, IOException cause) {
    return "Cannot decrypt the key '%s': %s. Give every server the same keys/master.key, --master-key or masterKey setting. If the master key is lost, run key:revoke."
        .formatted(key.name(), cause.getMessage());
  }
}
