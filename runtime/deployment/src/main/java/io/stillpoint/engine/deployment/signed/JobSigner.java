package io.stillpoint.engine.deployment.signed;

import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Signs the records of migrations and imports, and ends each signature with a {@link Withdrawal}.
 * Someone who has kept a deleted signature therefore cannot run its job again.
 *
 * <p>A withdrawal is final, but an operator may want to continue a job that a rollback has brought
 * back. Once {@code migration/7} is withdrawn, its record needs a signature as {@code
 * migration/7.2}, which {@code recover} offers.
 */
@Component
public final class JobSigner implements RecordSigner {
  private final RecordSignatures signatures;
  private final DeploymentStore store;

  @Activate
  public JobSigner(@Reference RecordSignatures signatures, @Reference DeploymentStore store) {
    this.signatures = signatures;
    this.store = store;
  }

  @Override
  public void sign(List<SensitiveRecord> records) {
    signatures.sign(records.stream().map(this::withCurrentKey).toList());
  }

  @Override
  public Optional<String> findProblem(SensitiveRecord record) {
    SensitiveRecord current = withCurrentKey(record);
    return isInherited(current)
        ? Optional.of(
            "The record %s belongs to the deployment from which this one was detached. End its job."
                .formatted(record.key()))
        : signatures.findProblem(current);
  }

  @Override
  public void revoke(String key) {
    String current = currentKey(key);
    // An intruder may have hidden the first signature. A repeated call withdraws nothing more.
    if (current.equals(key) || signatures.exists(current)) {
      store.withdraw(Withdrawal.ofSignature(current));
      signatures.revoke(current);
    }
  }

  @Override
  public void register(String kind, Supplier<List<SensitiveRecord>> records) {
    signatures.register(
        kind,
        () ->
            records.get().stream()
                .map(this::withCurrentKey)
                .filter(record -> !isInherited(record))
                .toList());
  }

  private boolean isInherited(SensitiveRecord record) {
    return store.withdrawn().contains(Withdrawal.ofInherited(record));
  }

  private SensitiveRecord withCurrentKey(SensitiveRecord record) {
    return new SensitiveRecord(currentKey(record.key()), record.content());
  }

  private String currentKey(String key) {
    String current = key;
    for (int n = 2; store.withdrawn().contains(Withdrawal.ofSignature(current)); n++) {
      current = key + "." + n;
    }
    return current;
  }
}
