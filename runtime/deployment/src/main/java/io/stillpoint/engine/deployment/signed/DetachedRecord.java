package io.stillpoint.engine.deployment.signed;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.OriginalsDeclarations;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.server.config.BackupKeys;
import io.stillpoint.server.config.ServerKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Turns the record that a clone has inherited into that of a deployment of its own. It starts from
 * this server's copy, which is empty on a server that has never had the original's master key.
 */
@Component
public final class DetachedRecord implements OriginalsDeclarations {

  private final Metadata metadata;
  private final DeploymentStore store;
  private final RecordSignatures signatures;

  @Activate
  public DetachedRecord(
      @Reference Metadata metadata,
      @Reference DeploymentStore store,
      @Reference RecordSignatures signatures) {
    this.metadata = metadata;
    this.store = store;
    this.signatures = signatures;
  }

  @Override
  public Unverifiable unverifiable() {
    store.refresh();
    return new Unverifiable(
        signatures.undecryptableSecrets(),
        store
            .lastRefusal()
            .filter(refusal -> refusal.cause() == Refusal.Cause.UNSIGNED)
            .isPresent());
  }

  @Override
  public void prepare(Unverifiable confirmed) {
    if (!unverifiable().equals(confirmed)) {
      throw new AdminException(
          "What this server's master key can verify has changed. Run recover again.");
    }
    if (!confirmed.equals(Unverifiable.NOTHING)) {
      signatures.requireReadableKey();
    }
    store.requireSaved();
  }

  @Override
  public void detach(Set<String> keptInstances) {
    signatures.discardUnverifiable();
    store.refresh();
    // A refused or set-aside version has triggers too, and only a withdrawal ends their jobs.
    List<Withdrawal> triggers =
        store.allVersions().stream()
            .flatMap(version -> version.triggers().keySet().stream())
            .map(Withdrawal::ofTrigger)
            .toList();
    store.replaceAfterDetaching(record -> detach(record, keptInstances).without(triggers));
    // Or recover would offer to sign the original's migrations and imports.
    signatures.unconfirmed().stream()
        .filter(record -> !record.key().startsWith(RecordRows.KIND + "/"))
        .forEach(job -> store.withdraw(Withdrawal.ofInherited(job)));
  }

  /** Also drops the rollouts, because the active one could still declare an instance. */
  private DeploymentRecord detach(DeploymentRecord record, Set<String> keptInstances) {
    Map<String, Declaration> declared = new HashMap<>(record.declared());
    declared.replaceAll((key, declaration) -> detach(declaration, keptInstances));
    return new DeploymentRecord(
            declared,
            record.previous(),
            List.of(),
            record.operators(),
            record.triggers(),
            record.access(),
            record.withdrawn())
        .withoutTriggers();
  }

  private Declaration detach(Declaration declaration, Set<String> keptInstances) {
    if (declaration instanceof Declaration.Instance instance
        && !keptInstances.contains(instance.name())) {
      return Declaration.Instance.absent(instance.name());
    }
    if (declaration instanceof Declaration.Settings settings) {
      Map<String, String> values = new HashMap<>(settings.values());
      if (settings.pid().equals(BackupKeys.PID)) {
        values.clear();
      } else if (settings.pid().equals(ServerKeys.PID)) {
        values
            .entrySet()
            .removeIf(setting ->
                ServerKeys.placesTables(setting.getKey())
                    && !metadata.isHome(setting.getValue())
                    && !keptInstances.contains(setting.getValue()));
      }
      return new Declaration.Settings(settings.pid(), values);
    }
    return declaration;
  }
}
