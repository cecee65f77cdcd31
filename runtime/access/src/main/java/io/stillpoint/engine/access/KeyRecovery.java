package io.stillpoint.engine.access;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Converts access keys to and from their saved form, in which the secrets stay encrypted. Methods
 * block, and fail as those of {@link KeyRing} do.
 */
@Component(service = KeyRecovery.class)
public final class KeyRecovery {
  private final KeyRing ring;

  @Activate
  public KeyRecovery(@Reference KeyRing ring) {
    this.ring = ring;
  }

  /** What a restore does with a saved key. */
  public enum Outcome {
    /** The key is stored, or would be if the restore were applied. */
    RESTORE,
    /** This server has the key already. */
    PRESENT,
    /** The key is skipped, because its ID is revoked here or in the saved state. */
    REVOKED,
    /** An active key of this server has a revoked ID, as a supplied key may. */
    REVOKED_HERE,
    /** Another active key has the name. */
    NAME_TAKEN,
    /** The key is skipped, because the server runs with {@code --no-auth}. */
    NO_AUTH,
    /** Neither the given master key nor this server's decrypts the secret. */
    NEEDS_MASTER_KEY
  }

  /** Makes requests see the revocations now, instead of within seconds. */
  public void refresh() {
    ring.refresh();
  }

  /** Returns the rows of the active keys, by name. */
  public Map<String, String> activeRows() {
    return ring.refresh().stream()
        .filter(key -> !key.isRevoked())
        .collect(Collectors.toMap(StoredKey::name, key -> key.encode().utf8()));
  }

  /**
   * Decides what to do with each saved key, by name. Restored secrets are encrypted under this
   * server's master key.
   *
   * @param masterKey the file of the master key of the rows; null to try only this server's
   * @param apply whether to store the keys and revocations
   * @throws ServiceException if the given master key decrypts none of the keys
   */
  public Map<String, Outcome> restore(
      Map<String, String> rows, Set<String> revoked, @Nullable Path masterKey, boolean apply) {
    List<StoredKey> saved = toRows(rows).stream().map(StoredKey::decode).toList();
    MasterKey given = masterKey == null ? null : read(masterKey, saved);
    Set<String> banned = new HashSet<>(revoked);
    // A dry run adds nothing, and only reads the IDs that this server knows to be revoked.
    banned.addAll(ring.addRevoked(apply ? revoked : Set.of()));
    List<StoredKey> present = ring.refresh().stream().filter(key -> !key.isRevoked()).toList();
    Map<String, Outcome> outcomes = new TreeMap<>();
    present.stream()
        .filter(key -> banned.contains(key.id()))
        .forEach(key -> outcomes.put(key.name(), Outcome.REVOKED_HERE));
    for (StoredKey key : saved) {
      Optional<String> secret = secret(key, given);
      Outcome outcome;
      if (banned.contains(key.id())) {
        outcome = Outcome.REVOKED;
      } else if (present.stream().anyMatch(other -> other.id().equals(key.id()))) {
        outcome = Outcome.PRESENT;
      } else if (present.stream().anyMatch(other -> other.name().equals(key.name()))) {
        outcome = Outcome.NAME_TAKEN;
      } else if (ring.isNoAuth()) {
        outcome = Outcome.NO_AUTH;
      } else if (secret.isEmpty()) {
        outcome = Outcome.NEEDS_MASTER_KEY;
      } else {
        outcome = Outcome.RESTORE;
        if (apply) {
          ring.add(key, secret.get());
        }
      }
      // REVOKED_HERE takes precedence over the outcome of a saved key with the same name.
      outcomes.putIfAbsent(key.name(), outcome);
    }
    return outcomes;
  }

  /** Returns the names of the saved keys of which neither the store nor this server has a trace. */
  public List<String> forgotten(Map<String, String> rows) {
    return unknown(rows).stream().map(StoredKey::name).toList();
  }

  /** Treats the saved keys that the master key decrypts as if this server had seen them. */
  public void rememberLost(Map<String, String> rows) {
    List<StoredKey> genuine =
        unknown(rows).stream()
            .filter(key -> !key.isRevoked() && secret(key, null).isPresent())
            .toList();
    if (!genuine.isEmpty() && !ring.isNoAuth()) {
      ring.addSeen(genuine);
    }
  }

  private List<StoredKey> unknown(Map<String, String> rows) {
    Set<String> known = new HashSet<>();
    ring.refresh().forEach(key -> known.add(key.id()));
    ring.lost().forEach(key -> known.add(key.id()));
    known.addAll(ring.addRevoked(Set.of()));
    return KeyRows.decodeReadable(toRows(rows), new ArrayList<>()).stream()
        .filter(key -> !known.contains(key.id()))
        .toList();
  }

  private static List<VersionedRow> toRows(Map<String, String> saved) {
    return saved.entrySet().stream()
        .map(row ->
            new VersionedRow(
                KeyRows.COLLECTION.name(), row.getKey(), 1, Bytes.utf8(row.getValue())))
        .toList();
  }

  private static MasterKey read(Path file, List<StoredKey> saved) {
    try {
      MasterKey master = new MasterKey(SecretReference.parse("masterKey", "file:" + file));
      if (!saved.isEmpty() && saved.stream().noneMatch(master::protects)) {
        throw new IOException(
            "the saved access keys are encrypted under another one. Give the latest if it was rotated, or omit the option to restore only the tables");
      }
      return master;
    } catch (IOException e) {
      throw ServiceException.validation("Cannot use the master key: " + e.getMessage() + ".");
    }
  }

  private Optional<String> secret(StoredKey key, @Nullable MasterKey given) {
    try {
      return Optional.of(
          (given != null && given.protects(key) ? given : ring.folder().masterKey(key))
              .secret(key));
    } catch (IOException e) {
      return Optional.empty();
    }
  }
}
