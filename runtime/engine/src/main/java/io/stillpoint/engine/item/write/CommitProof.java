package io.stillpoint.engine.item.write;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Proves from stored entries that a commit was applied and is durable. */
final class CommitProof {
  /** Time allowed for resolving an unknown outcome, in addition to the request's deadline. */
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private CommitProof() {}

  /**
   * Resolves an unknown outcome by finding a durable entry with the batch's write ID. Finding none
   * proves nothing, because the batch may still commit.
   *
   * @return a stage that fails with {@link OutcomeUnknownException} unless there is proof
   */
  static CompletionStage<Void> require(
      StorageEngine storage, Batch batch, CommitOutcome.Unknown unknown) {
    return Stages.call(() -> find(storage, batch))
        .handle((proved, failure) -> {
          if (failure != null || !proved) {
            throw new OutcomeUnknownException(unknown.reason(), Stages.unwrap(failure));
          }
          return null;
        });
  }

  private static CompletionStage<Boolean> find(StorageEngine storage, Batch batch) {
    List<ReadKey> puts =
        batch.changes().stream()
            .filter(change -> change.kind() == Change.Kind.PUT)
            .map(WritePlan::address)
            .toList();
    boolean oldImageLost = batch.changes().stream().anyMatch(Change::wantOld);
    if (puts.isEmpty() || oldImageLost) {
      return Stages.completed(false);
    }
    Deadline deadline = Deadline.after(TIMEOUT);
    return storage
        .readEach(batch.tables(), puts, true, deadline)
        .thenCompose(entries -> {
          CompletionStage<Boolean> proof = Stages.completed(false);
          for (int i = 0; i < puts.size(); i++) {
            ReadKey key = puts.get(i);
            Entry entry = entries.get(i);
            if (entry != null && entry.writeId().equals(batch.writeId())) {
              proof =
                  proof.thenCompose(proved ->
                      proved
                          ? Stages.completed(true)
                          : isDurable(storage, batch.tables(), key, entry, deadline));
            }
          }
          return proof;
        });
  }

  /**
   * Checks that an entry is durable. A database may expose a write before its standbys have it, but
   * acknowledges a batch that checks the entry only once they do.
   *
   * @return whether that was confirmed. Fails with {@link StaleRevisionException} if a table's
   *     revision has changed
   */
  static CompletionStage<Boolean> isDurable(
      StorageEngine storage,
      List<TableRevision> tables,
      ReadKey key,
      Entry entry,
      Deadline deadline) {
    Change check = Change.check(key.table(), key.space(), key.key(), Expectation.unchanged(entry));
    return storage
        .commit(new Batch(WriteId.fresh(), tables, List.of(check)), deadline)
        .thenApply(outcome -> {
          if (outcome instanceof CommitOutcome.Stale stale) {
            throw Commits.failure(stale);
          }
          return outcome instanceof CommitOutcome.Applied;
        });
  }
}
