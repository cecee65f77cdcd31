package io.stillpoint.engine.access;

import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.deployment.masterkey.KeyFolder;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.engine.deployment.masterkey.StoredSignature;
import io.stillpoint.protocol.error.ServiceException;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Encrypts the access keys and signs the sensitive records under a new master key, one row at a
 * time. A server that has both master keys can read every row meanwhile. The first row commits the
 * rotation: any server that sees it converts the others, so a crash or a concurrently created key
 * leaves none behind.
 */
final class MasterKeyRotation {
  private final KeyRows rows;
  private final RecordSignatures signatures;
  private final KeyFolder folder;

  MasterKeyRotation(KeyRows rows, RecordSignatures signatures, KeyFolder folder) {
    this.rows = rows;
    this.signatures = signatures;
    this.folder = folder;
  }

  /** Converts the first row, unless {@code lacking} names servers that lack the new master key. */
  void begin(List<StoredKey> active, Function<String, List<String>> lacking, Deadline deadline)
      throws IOException {
    Optional<StoredSignature> signature = signatures.genuine().stream().findFirst();
    if (active.isEmpty() && signature.isEmpty()) {
      throw new IOException("no access key is active, so just replace the master key");
    }
    for (StoredKey key : active) {
      key.decrypt(folder.masterKey(key));
    }
    folder.generateNewMasterKeyIfMissing();
    MasterKey next =
        folder
            .newMasterKey()
            .orElseThrow(() -> new IOException("set newMasterKey in etc/stillpoint.cfg first"));
    List<String> servers = lacking.apply(next.fingerprint());
    if (!servers.isEmpty()) {
      throw new IOException(
          "these servers lack the new key: %s. Give them %s, wait 10 s, and repeat the command"
              .formatted(
                  String.join(", ", servers),
                  folder.isGenerated()
                      ? "keys/" + KeyFolder.NEW_MASTER_KEY
                      : "the same newMasterKey"));
    }
    if (active.isEmpty()) {
      signatures.signAgain(signature.orElseThrow(), next);
    } else {
      rows.put(reencrypt(active.get(0), next), deadline);
    }
  }

  /** Continues any rotation. Returns whether rows have changed, so that they must be read again. */
  boolean resume(List<StoredKey> active, List<String> problems, Deadline deadline) {
    try {
      MasterKey next = folder.newMasterKey().orElse(null);
      if (next == null) {
        return false;
      }
      List<StoredKey> old = active.stream().filter(key -> !next.protects(key)).toList();
      // A forged signature must not become a valid one.
      List<StoredSignature> valid = signatures.genuine();
      List<StoredSignature> outdated = valid.stream().filter(row -> !next.hasSigned(row)).toList();
      if (old.size() == active.size() && outdated.size() == valid.size()) {
        problems.add(
            "A new master key is waiting. Give it to every server, and run masterkey:rotate.");
        return false;
      }
      for (StoredKey key : old) {
        rows.put(reencrypt(key, next), deadline);
      }
      outdated.forEach(row -> signatures.signAgain(row, next));
      boolean complete = old.isEmpty() && outdated.isEmpty();
      if (complete && folder.isGenerated()) {
        return !signatures.promote(next);
      } else if (complete) {
        problems.add(remainingStep());
      }
      return !complete;
    } catch (StaleRevisionException e) {
      // Another server converts the same rows.
      return true;
    } catch (IOException | StorageException | ServiceException e) {
      problems.add("Cannot continue the rotation of the master key: " + e.getMessage());
      return false;
    }
  }

  String remainingStep() {
    return "The access keys and signed records use the new master key. "
        + (folder.isGenerated()
            ? "Back up keys/master.key, and copy it to any server that is not running. Sessions from before now can fail until their clients refresh them; restart such clients."
            : "On every server, make it the masterKey and remove newMasterKey. If clients use temporary credentials, first let their current sessions expire.");
  }

  private StoredKey reencrypt(StoredKey key, MasterKey next) throws IOException {
    return key.encrypt(next, folder.masterKey(key).secret(key));
  }
}
