package io.stillpoint.engine.deployment.signed;

import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.setOf;

import io.stillpoint.engine.codec.Layout;
import java.util.List;
import java.util.Set;

/**
 * A deployment's withdrawals, as {@link RecordEvidence} exports them for the backup store.
 *
 * @param macs one by the master key, and one by a secret in the metadata store. Either suffices, so
 *     the list still verifies after a restore has undone a rotation of the master key
 */
public record SavedWithdrawals(Set<Withdrawal> all, Set<String> macs) {
  public static final Layout<SavedWithdrawals> LAYOUT =
      fields ->
          new SavedWithdrawals(
              fields.required(
                  "withdrawn", setOf(DeploymentFormat.WITHDRAWAL), SavedWithdrawals::all),
              fields.required("withdrawnMacs", setOf(TEXT), SavedWithdrawals::macs));

  /** Returns the withdrawals of a kind, without verifying them. */
  public List<Withdrawal> unverified(Withdrawal.Kind kind) {
    return all.stream().filter(each -> each.kind() == kind).toList();
  }
}
