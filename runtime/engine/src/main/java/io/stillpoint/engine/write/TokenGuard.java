package io.stillpoint.engine.write;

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
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps a transaction with a client request token from being applied twice: its batch writes the
 * token into every table that it writes, expecting none there. Serves one request.
 */
final class TokenGuard {
  /** The token is there, of the same request: that was applied. */
  static final class AppliedBeforeException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private AppliedBeforeException() {
      super("applied before", null, false, false);
    }
  }

  private final EntryKey key;
  private final TokenEntry entry;
  private final List<TableHandle> tables;
  private final Map<TableId, Expectation> expectations = new LinkedHashMap<>();

  /** Where the token of the same request was found, and what; null until then. */
  private ReadKey place;

  private Entry found;

  /**
   * @param tables that the transaction writes
   */
  TokenGuard(String account, String token, Bytes digest, List<TableHandle> tables, Instant now) {
    this.key = TokenEntry.key(account, token);
    this.entry = new TokenEntry(digest, now);
    this.tables = tables;
    tables.forEach(table -> expectations.put(table.id(), Expectation.absent()));
  }

  /**
   * Looks whether the token is there already.
   *
   * @throws AppliedBeforeException if the same request was applied
   * @throws ServiceException IDEMPOTENT_PARAMETER_MISMATCH if another was
   */
  void look(StorageEngine storage, Deadline deadline) {
    List<ReadKey> keys =
        tables.stream().map(table -> new ReadKey(table.id(), Spaces.TOKENS, key)).toList();
    List<Entry> entries = storage.read(revisions(), keys, true, deadline);
    for (int i = 0; i < entries.size(); i++) {
      learn(tables.get(i).id(), entries.get(i));
    }
  }

  private List<TableRevision> revisions() {
    return tables.stream().map(TableHandle::at).toList();
  }

  /**
   * Sees to it that what was applied before is as durable as what is acknowledged. It may be seen
   * before.
   *
   * @throws OutcomeUnknownException if that cannot be told
   */
  void requireDurable(StorageEngine storage, Deadline deadline) {
    if (!Commits.isDurable(storage, revisions(), place, found, deadline)) {
      throw new OutcomeUnknownException("what the same request did before may be lost yet");
    }
  }

  /** Adds a conditional put of the token to each modified table. */
  void addTo(Plan plan) {
    for (TableHandle table : tables) {
      Expectation expected = expectations.get(table.id());
      plan.add(Change.put(table.id(), Spaces.TOKENS, key, expected, entry.value()), table, key);
    }
  }

  /**
   * Evaluates a table's stored token, which may be null. Throws if the token is still valid;
   * otherwise the next attempt expects to replace it.
   */
  void learn(TableId table, Entry current) {
    if (current != null) {
      TokenEntry there = TokenEntry.read(current);
      if (!there.isOver(entry.time())) {
        if (there.digest().equals(entry.digest())) {
          place = new ReadKey(table, Spaces.TOKENS, key);
          found = current;
          throw new AppliedBeforeException();
        }
        throw new ServiceException(
            ErrorType.IDEMPOTENT_PARAMETER_MISMATCH,
            "The client request token was used within the last 10 minutes for a request with other"
                + " parameters; use a new token");
      }
    }
    expectations.put(table, Expectation.unchanged(current));
  }
}
