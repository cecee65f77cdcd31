package io.stillpoint.engine.rollouts;

import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.enumOf;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.server.audit.AuditEvent;
import java.util.Optional;
import java.util.Set;

/**
 * What a server has made of its turn in a rollout. It is not signed: a forged one can hurry or
 * revert a change, but not choose it.
 *
 * @param state that of the rollout during the turn
 * @param problem empty unless the turn has failed
 */
record Receipt(String rollout, Rollout.State state, Outcome outcome, Optional<String> problem) {
  static final RecordCodec<Receipt> CODEC =
      RecordCodec.json(
          "rollout receipt",
          fields ->
              new Receipt(
                  fields.required("rollout", TEXT, Receipt::rollout),
                  fields.required("state", enumOf(Rollout.State.class), Receipt::state),
                  fields.required("outcome", enumOf(Receipt.Outcome.class), Receipt::outcome),
                  fields.optionalText("problem", Receipt::problem)));

  private static final MetadataCollection COLLECTION = MetadataCollection.RECEIPTS;
  private static final int MAX_PROBLEM_LENGTH = 1_000;

  /** The names are stored. */
  enum Outcome {
    STARTED,
    SUCCEEDED,
    FAILED
  }

  static Receipt of(Rollout turn, Outcome outcome) {
    return new Receipt(turn.id(), turn.state(), outcome, Optional.empty());
  }

  static Receipt failed(Rollout turn, String problem) {
    return new Receipt(
        turn.id(),
        turn.state(),
        Outcome.FAILED,
        Optional.of(AuditEvent.cut(problem, MAX_PROBLEM_LENGTH)));
  }

  /** Explains a failed turn. A receipt is not signed, so it may lack its problem. */
  String describeFailure() {
    return problem.orElse("It gave no reason.");
  }

  /** Reads the receipt of a rollout's current turn. Blocks, and fails as {@link Metadata} does. */
  static Optional<Receipt> find(Metadata metadata, Rollout turn) {
    try {
      return metadata
          .get(COLLECTION, turn.currentServer())
          .map(row -> CODEC.decode(row.value()))
          .filter(receipt -> receipt.isFor(turn));
    } catch (UnreadableRecordException e) {
      return Optional.empty();
    }
  }

  boolean isFor(Rollout turn) {
    return rollout.equals(turn.id()) && state == turn.state();
  }

  void store(Metadata metadata, String server) {
    metadata.put(COLLECTION, server, CODEC.encode(this));
  }

  /** Deletes the receipts of all but the given servers. */
  static void retain(Metadata metadata, Set<String> servers) {
    for (String server : metadata.list(COLLECTION, "", VersionedRow::key)) {
      if (!servers.contains(server)) {
        metadata.delete(COLLECTION, server);
      }
    }
  }
}
