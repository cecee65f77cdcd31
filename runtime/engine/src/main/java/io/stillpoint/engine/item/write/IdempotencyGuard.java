package io.stillpoint.engine.item.write;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Prevents a transaction with an idempotency token from being applied twice. The transaction's
 * batch writes the token to every table it modifies, on condition that no valid token is there.
 * Single-use and not thread-safe.
 */
final class IdempotencyGuard {
  /** Signals that the same request has already been applied under this token. */
  static final class AlreadyAppliedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private AlreadyAppliedException() {
      super("already applied", null, false, false);
    }
  }

  private final EntryKey key;
  private final RequestToken token;
  private final Instant now;
  private final List<TableHandle> tables;
  private final Map<TableId, Expectation> expectations = new LinkedHashMap<>();

  /** The location of the token that proved an earlier application; null until one is found. */
  private @Nullable ReadKey foundAt;

  private @Nullable Entry found;

  /** Creates a guard for a transaction that modifies {@code tables}. */
  IdempotencyGuard(String account, RequestToken token, List<TableHandle> tables, Instant now) {
    this.key = TokenEntry.key(account, token.id());
    this.token = token;
    this.now = now;
    this.tables = tables;
    tables.forEach(table -> expectations.put(table.id(), Expectation.absent()));
  }

  /**
   * Checks that no table holds an unexpired copy of the token.
   *
   * @return a stage that fails with {@link AlreadyAppliedException} if the token was used for the
   *     same request, or with IDEMPOTENT_PARAMETER_MISMATCH if it was used for a different one
   */
  CompletionStage<Void> requireUnused(StorageEngine storage, Deadline deadline) {
    List<ReadKey> keys =
        tables.stream().map(table -> new ReadKey(table.id(), Spaces.TOKENS, key)).toList();
    return storage
        .readEach(revisions(), keys, true, deadline)
        .thenAccept(entries -> {
          for (int i = 0; i < entries.size(); i++) {
            observe(tables.get(i).id(), entries.get(i));
          }
        });
  }

  private List<TableRevision> revisions() {
    return tables.stream().map(TableHandle::at).toList();
  }

  /**
   * Confirms that the earlier transaction is durable. A commit can be visible before it is
   * replicated.
   *
   * @return a stage that fails with {@link OutcomeUnknownException} if durability cannot be
   *     confirmed
   */
  CompletionStage<Void> requireDurable(StorageEngine storage, Deadline deadline) {
    return CommitProof.isDurable(
            storage, revisions(), requireNonNull(foundAt), requireNonNull(found), deadline)
        .thenAccept(durable -> {
          if (!durable) {
            throw new OutcomeUnknownException(
                "Cannot confirm that the earlier request with this token is durable");
          }
        });
  }

  /** Returns the result of a request that has been found to be applied already. */
  Transaction.Result replay(List<ItemWrite> writes) {
    return new Transaction.Replayed(
        writes.stream().map(write -> new Transaction.Target(write.table(), write.key())).toList(),
        TokenEntry.decode(requireNonNull(found)).itemSizes());
  }

  /** Adds a conditional put of the token to each modified table. */
  void addTo(WritePlan plan) {
    Bytes entry = TokenEntry.of(token, now, plan.items()).encode();
    for (TableHandle table : tables) {
      Expectation expected = requireNonNull(expectations.get(table.id()));
      plan.add(Change.put(table.id(), Spaces.TOKENS, key, expected, entry), table, key);
    }
  }

  /**
   * Evaluates a table's stored token, which may be null. Throws if the token is still valid;
   * otherwise the next attempt expects to replace it.
   */
  void observe(TableId table, @Nullable Entry current) {
    if (current != null) {
      TokenEntry stored = TokenEntry.decode(current);
      if (!stored.isExpired(now)) {
        if (stored.isRepeatedBy(token)) {
          foundAt = new ReadKey(table, Spaces.TOKENS, key);
          found = current;
          throw new AlreadyAppliedException();
        }
        throw new ServiceException(
            ErrorType.IDEMPOTENT_PARAMETER_MISMATCH,
            "Specified idempotent token was used with different request parameters within the"
                + " idempotency window");
      }
    }
    expectations.put(table, Expectation.unchanged(current));
  }
}
