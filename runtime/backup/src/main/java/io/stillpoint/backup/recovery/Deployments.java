package io.stillpoint.backup.recovery;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.deployment.signed.Withdrawal;
import io.stillpoint.format.table.RestoreSummary;
import java.time.temporal.ChronoUnit;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The deployments that have saved their state in a backup store.
 *
 * @param later the IDs of those whose states a later version has written
 * @param ownId the ID of this server's deployment
 */
record Deployments(List<SavedState> states, List<String> later, String ownId) {
  /**
   * Returns the state of the deployment to recover, or empty if the store has none that applies.
   *
   * @throws AdminException with a list of the deployments, if the operator must choose
   */
  Optional<SavedState> select(DisasterRecovery.Request request) {
    // An unreadable state may be the one that is meant, and may list the tables that seem unlisted.
    if (!later.isEmpty() && (request.deployment() == null || request.unlisted())) {
      throw askOperator();
    }
    if (request.deployment() != null) {
      return Optional.of(find(request.deployment()).orElseThrow(this::askOperator));
    }
    List<SavedState> others = others();
    // A state with recovered tables is that of a recovery, and not one to recover from.
    Optional<SavedState> own = find(ownId).filter(state -> !hasRecoveredTables(state));
    if (others.isEmpty()) {
      return own;
    }
    // A deployment with tables of its own need not be the other one's replacement.
    boolean mayMeanOwn = own.isPresent() && (request.unlisted() || !own.get().tables().isEmpty());
    if (others.size() > 1 || mayMeanOwn) {
      throw askOperator();
    }
    return Optional.of(others.get(0));
  }

  /** Returns the states of all deployments except this server's. */
  List<SavedState> others() {
    return states.stream().filter(state -> !state.deployment().equals(ownId)).toList();
  }

  /** Returns the IDs of the keys that any deployment has revoked. */
  Set<String> revokedKeys() {
    // A key may have been restored to another deployment, and revoked there.
    Set<String> revoked = new HashSet<>();
    for (SavedState each : states) {
      each.withdrawals().unverified(Withdrawal.Kind.KEY).forEach(key -> revoked.add(key.id()));
    }
    return revoked;
  }

  /** Returns the deletions of roles and issuers in any deployment. */
  List<Withdrawal> deletedAccess() {
    return states.stream()
        .flatMap(state -> state.withdrawals().unverified(Withdrawal.Kind.ACCESS).stream())
        .toList();
  }

  /** Returns the table from which a saved table was recovered, if it was. */
  static Optional<TableId> originOf(SavedState.Table table) {
    return Optional.ofNullable(table.definition())
        .flatMap(definition -> definition.setting(RestoreSummary.ORIGIN));
  }

  private static boolean hasRecoveredTables(SavedState state) {
    return state.tables().stream().anyMatch(table -> originOf(table).isPresent());
  }

  private Optional<SavedState> find(String id) {
    return states.stream().filter(state -> state.deployment().equals(id)).findAny();
  }

  private AdminException askOperator() {
    StringBuilder message =
        new StringBuilder(
            "Choose one of the store's " + states.size() + " deployments with --from:");
    for (SavedState each : states) {
      message.append(
          "%n  %s  last saved %s  tables: %d  keys: %d%s"
              .formatted(
                  each.deployment(),
                  each.time().truncatedTo(ChronoUnit.SECONDS),
                  each.tables().size(),
                  each.keys().size(),
                  each.deployment().equals(ownId) ? "  (this server)" : ""));
    }
    if (!later.isEmpty()) {
      message.append(
          ("%nA newer version has saved the state of %s. Only that version can restore it, or use --deleted."
                  + " This version cannot see which keys and roles were revoked there.")
              .formatted(String.join(", ", later)));
    }
    return new AdminException(message.toString());
  }
}
