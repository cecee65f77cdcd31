package io.stillpoint.engine.dynamodb.auth;

import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.protocol.error.ServiceException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link RecordSigner}, and lets an operator confirm the records that it rejects. */
@Component(service = {RecordSigner.class, RecordSignatures.class})
public final class RecordSignatures implements RecordSigner {
  private static final String OTHER_KEY =
      "is not signed with this server's master key. Give every server the same keys/master.key or masterKey setting. If that key is lost, run masterkey:confirm.";

  private final KeyRing ring;
  private final SignatureRows rows;
  private final Map<String, Supplier<List<SensitiveRecord>>> sources =
      new ConcurrentSkipListMap<>();

  @Activate
  public RecordSignatures(@Reference KeyRing ring) {
    this.ring = ring;
    rows = ring.signatures();
  }

  @Override
  public void sign(List<SensitiveRecord> records) {
    requireSharedKey();
    confirm(records);
  }

  /** Keeps a server from introducing a second master key. A leftover signature does not count. */
  private void requireSharedKey() {
    List<StoredSignature> present = rows.list();
    if (present.isEmpty() || present.stream().anyMatch(ring.folder()::hasSigned)) {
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
    AtomicReference<String> fingerprint = new AtomicReference<>();
    ring.withMasterKey(master -> fingerprint.set(master.fingerprint()));
    return Objects.requireNonNull(fingerprint.get());
  }

  /** Signs records that an operator has examined, whatever signed them before. */
  public void confirm(List<SensitiveRecord> records) {
    for (SensitiveRecord record : records) {
      ring.withMasterKey(master -> rows.put(master.sign(rows.prepare(record))));
    }
  }

  @Override
  public Optional<String> findProblem(SensitiveRecord record) {
    StoredSignature signature = rows.find(record.key()).orElse(null);
    String problem;
    if (signature == null) {
      problem = "is not signed with the master key. Examine it with masterkey:confirm.";
    } else if (!ring.folder().hasSigned(signature)) {
      problem = OTHER_KEY;
    } else if (!signature.digest().equals(record.digest())) {
      problem =
          "was changed in the database after it was signed. Examine it with masterkey:confirm.";
    } else {
      return Optional.empty();
    }
    return Optional.of("The record " + record.key() + " " + problem);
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
}
