package io.stillpoint.engine.access;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.deployment.masterkey.KeyFolder;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Offers to restore the access keys that this server has seen, and that the metadata store has
 * lost.
 */
@Component
public final class KeyFindings implements FindingSource {
  private final KeyRing ring;
  private final KeyRows rows;
  private final KeyFolder folder;

  @Activate
  public KeyFindings(
      @Reference KeyRing ring, @Reference KeyRows rows, @Reference KeyFolder folder) {
    this.ring = ring;
    this.rows = rows;
    this.folder = folder;
  }

  @Override
  public Finding.Area area() {
    return Finding.Area.KEYS;
  }

  @Override
  public List<Finding> findings() {
    List<StoredKey> readable = ring.refresh();
    Set<String> taken = new HashSet<>();
    rows.list(Deadline.after(KeyRing.TIMEOUT)).forEach(row -> taken.add(row.key()));
    readable.stream().filter(StoredKey::isRevoked).forEach(key -> taken.remove(key.name()));
    List<Finding> findings = new ArrayList<>();
    for (StoredKey key : ring.lost()) {
      findings.add(findingOf(key, taken.add(key.name())));
    }
    return findings;
  }

  private Finding findingOf(StoredKey key, boolean nameIsFree) {
    String subject = "key/" + key.id();
    String problem =
        "The metadata store has lost the access key '%s' (%s, account %s)."
            .formatted(key.name(), key.grant().role().name(), key.account());
    Remedy revoke =
        new Remedy(
            "revoke",
            "Revokes the lost key for good. Clients that still use it are rejected.",
            Remedy.Kind.CHOICE,
            () -> ring.revoke(key.id()));
    if (!nameIsFree) {
      return new Finding(subject, problem + " Another key has its name.", List.of(revoke));
    }
    try {
      String secret = folder.masterKey(key).secret(key);
      Remedy restore =
          new Remedy(
              "restore",
              "Stores the key again, with the same secret, so that its clients work again.",
              Remedy.Kind.ROUTINE,
              () -> ring.restore(key, secret));
      return new Finding(subject, problem, List.of(restore, revoke));
    } catch (IOException e) {
      return new Finding(
          subject,
          problem + " The master key does not decrypt this server's copy.",
          List.of(revoke));
    }
  }
}
