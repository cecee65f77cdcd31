package io.stillpoint.engine.deployment.masterkey;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.deployment.DeploymentId;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.protocol.error.ServiceException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Stores and checks signatures, and lets an operator confirm the records that it rejects. It only
 * deletes a revoked signature; features get a {@link RecordSigner} that also remembers the
 * revocation.
 */
@Component(service = RecordSignatures.class)
public final class RecordSignatures implements RecordSigner {
  private static final String OTHER_KEY =
      "is not signed with this server's master key. Give every server the same keys/master.key, --master-key or masterKey setting. If that key is lost, run recover.";

  static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Keeps a rotation from ending while a signature is being made with the old key. */
  private final Object signing = new Object();

  private final KeyFolder folder;
  private final SecretsInUse secrets;
  private final SignatureRows rows;
  private final Map<String, Supplier<List<SensitiveRecord>>> sources =
      new ConcurrentSkipListMap<>();

  @Activate
  public RecordSignatures(
      @Reference Metadata metadata,
      @Reference DeploymentId deploymentId,
      @Reference KeyFolder folder,
      @Reference SecretsInUse secrets) {
    this.folder = folder;
    this.secrets = secrets;
    rows = new SignatureRows(metadata, deploymentId);
  }

  @Override
  public void sign(List<SensitiveRecord> records) {
    requireSharedKey();
    confirm(records);
  }

  /**
   * Returns whether this server has a master key, or access keys show that it should have one. If
   * it has one, nothing in a database can make the answer false.
   */
  public boolean isMasterKeyInUse() {
    return folder.hasMasterKey() || secrets.first(Deadline.after(TIMEOUT)).isPresent();
  }

  /** Keeps a server from introducing a second master key. A leftover signature does not count. */
  private void requireSharedKey() {
    List<StoredSignature> present = rows.list();
    if (present.isEmpty() || present.stream().anyMatch(folder::hasSigned)) {
      return;
    }
    Set<String> keys = present.stream().map(StoredSignature::key).collect(Collectors.toSet());
    Optional<String> inUse = stored().map(SensitiveRecord::key).filter(keys::contains).findFirst();
    if (inUse.isPresent()) {
      throw ServiceException.validation("The record " + inUse.get() + " " + OTHER_KEY);
    }
  }

  /**
   * Returns the fingerprint of the key that would sign a record. Generates the key if there is
   * none.
   */
  public String fingerprint() {
    requireSharedKey();
    return signingKey().fingerprint();
  }

  /** Signs records that an operator has examined, whatever signed them before. */
  public void confirm(List<SensitiveRecord> records) {
    for (SensitiveRecord record : records) {
      synchronized (signing) {
        rows.put(signingKey().sign(rows.prepare(record)));
      }
    }
  }

  @Override
  public Optional<String> findProblem(SensitiveRecord record) {
    StoredSignature signature = rows.find(record.key()).orElse(null);
    String problem;
    if (signature == null) {
      problem = "is not signed with the master key. Run recover.";
    } else if (!folder.hasSigned(signature)) {
      problem = OTHER_KEY;
    } else if (!signature.digest().equals(record.digest())) {
      problem = "was changed in the database after it was signed. Run recover.";
    } else {
      return Optional.empty();
    }
    return Optional.of("The record " + record.key() + " " + problem);
  }

  /** Returns whether a record has a signature, valid or not. */
  public boolean exists(String key) {
    return rows.find(key).isPresent();
  }

  @Override
  public void revoke(String key) {
    rows.delete(key);
  }

  @Override
  public void register(String kind, Supplier<List<SensitiveRecord>> records) {
    sources.put(kind, records);
  }

  /** Returns the stored records on which this server does not act. */
  public List<SensitiveRecord> unconfirmed() {
    return stored().filter(record -> findProblem(record).isPresent()).toList();
  }

  private Stream<SensitiveRecord> stored() {
    return sources.values().stream().flatMap(source -> source.get().stream());
  }

  /** Returns the master key, or the new one once any server has begun to rotate. */
  private MasterKey signingKey() {
    MasterKey shared = folder.sharedMasterKey(secrets.first(Deadline.after(TIMEOUT)));
    try {
      return folder
          .newMasterKey()
          .filter(next -> rows.list().stream().anyMatch(next::hasSigned))
          .orElse(shared);
    } catch (IOException e) {
      // An unreadable new key must not hide the current one.
      return shared;
    }
  }

  /** Returns the names of the active access keys that no master key of this server decrypts. */
  public Set<String> undecryptableSecrets() {
    List<MasterKey> own = folder.readableKeys();
    return secrets.active(Deadline.after(TIMEOUT)).stream()
        .filter(secret -> own.stream().noneMatch(key -> key.protects(secret)))
        .map(EncryptedSecret::name)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Generates the master key if there is none, whichever key the deployment has used so far.
   *
   * @throws ServiceException if the key is configured or present, but cannot be read
   */
  public void requireReadableKey() {
    folder.sharedMasterKey(Optional.empty());
  }

  /**
   * Revokes the {@link #undecryptableSecrets}, and deletes the signatures of other master keys and
   * deployments. Either would keep this server from using its own key. Can be repeated.
   */
  public void discardUnverifiable() {
    undecryptableSecrets().forEach(name -> secrets.revoke(name, Deadline.after(TIMEOUT)));
    rows.list().stream()
        .filter(each -> !folder.hasSigned(each))
        .forEach(each -> revoke(each.key()));
  }

  /** Returns the signatures that the master key or the new one has made. */
  public List<StoredSignature> genuine() {
    return rows.list().stream().filter(folder::hasSigned).toList();
  }

  /** Converts a {@linkplain #genuine genuine} signature to the new master key. */
  public void signAgain(StoredSignature signature, MasterKey next) {
    rows.put(next.sign(signature));
  }

  /** Makes the new key the master key. Returns false if a signature still needs the old key. */
  public boolean promote(MasterKey next) throws IOException {
    synchronized (signing) {
      if (!genuine().stream().allMatch(next::hasSigned)) {
        return false;
      }
      folder.promoteNewMasterKey();
      return true;
    }
  }
}
