package io.stillpoint.backup.recovery;

import io.stillpoint.backup.admin.DisasterRecovery.Declared;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.RecordEvidence;
import io.stillpoint.engine.deployment.signed.Withdrawal;
import io.stillpoint.server.config.BackupKeys;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the deployment record of a saved state, if a master key vouches for it. */
record SavedDeclarations(RecordEvidence evidence) {
  private static final String UNVERIFIED =
      "The saved declarations and triggers are not signed with this server's master key. To apply them, give their deployment's key with --master-key-file. If you have done so, they were altered.";

  Declared read(Optional<SavedState> state, List<Withdrawal> deleted, @Nullable Path masterKey) {
    Optional<String> signed = state.flatMap(SavedState::record);
    return signed
        .flatMap(text -> evidence.open(text, masterKey))
        .map(record -> select(record.without(deleted)))
        .orElseGet(() ->
            new Declared(
                List.of(),
                Map.of(),
                Map.of(),
                signed.flatMap(text -> state).map(SavedDeclarations::unverified)));
  }

  /** Lists what an operator who has lost the master key must declare by hand. */
  private static String unverified(SavedState state) {
    return UNVERIFIED
        + state.declarations().values().stream()
            .sorted()
            .map("\n  Unverified: "::concat)
            .collect(Collectors.joining());
  }

  private static Declared select(DeploymentRecord record) {
    List<Declaration> declarations =
        record.declared().values().stream()
            .map(SavedDeclarations::withoutStore)
            .filter(declaration -> !declaration.isAbsent())
            .sorted(Comparator.comparing(Declaration::key))
            .toList();
    return new Declared(
        declarations,
        new TreeMap<>(record.triggers()),
        new TreeMap<>(record.access()),
        Optional.empty());
  }

  /** This server already reaches the store, and perhaps a copy of it at another address. */
  private static Declaration withoutStore(Declaration declaration) {
    if (!(declaration instanceof Declaration.Settings settings)) {
      return declaration;
    }
    Map<String, String> values = new HashMap<>(settings.values());
    values.keySet().removeIf(BackupKeys::isAboutStore);
    return new Declaration.Settings(settings.pid(), values);
  }
}
