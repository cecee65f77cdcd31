package io.stillpoint.cassandra.storage;

import com.datastax.oss.driver.api.core.cql.Row;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Entry;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.cassandra.catalog.Definitions;
import io.stillpoint.cassandra.commit.CommitProtocol;
import io.stillpoint.cassandra.cql.Cql;
import io.stillpoint.cassandra.cql.Database;
import io.stillpoint.cassandra.cql.ReplyLimits;
import io.stillpoint.cassandra.layout.RowKey;
import io.stillpoint.cassandra.layout.Space;
import io.stillpoint.cassandra.layout.StoredRow;
import io.stillpoint.support.concurrent.BlockingCalls;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Reads one entry and checks its table's revision. It occupies a thread only to resolve a lock.
 * Thread-safe, and never blocks.
 */
record AsyncPointReader(
    Database database, Definitions definitions, CommitProtocol protocol, BlockingCalls calls) {
  /**
   * Omits the lock and the timestamps, which cost Cassandra time and which an eventually consistent
   * read ignores.
   */
  private static final Cql SELECT_ENTRY = Cql.plain("read", "SELECT entry FROM %s" + RowKey.WHERE);

  /**
   * Returns a list of the entry, or of null if it is absent. Fails as {@link
   * ReplyLimits#requireSmall} does.
   */
  CompletionStage<List<Entry>> read(
      TableRevision table, Space space, EntryKey key, boolean consistent, Deadline deadline) {
    RowKey row = space.row(key);
    CompletionStage<Bytes> read =
        consistent
            ? protocol.beginRead(row, calls, deadline).thenApply(StoredRow::cell)
            : readFromOneReplica(row, deadline);
    // An absent entry or a failure may be due to the table's deletion, so both need a fresh check.
    return read.handle(
            (cell, failure) -> !consistent && cell != null && definitions.isRecent(table))
        .thenCompose(trusted ->
            trusted ? read : definitions.beginVerify(table, deadline).thenCompose(_ -> read))
        .thenApply(cell -> Collections.singletonList(StoredRow.decode(key, cell)));
  }

  private CompletionStage<Bytes> readFromOneReplica(RowKey key, Deadline deadline) {
    return database
        .send(key.bind(SELECT_ENTRY).consistent(false), deadline)
        .thenApply(reply -> {
          Row row = ReplyLimits.requireSmall(reply).one();
          return row == null ? null : Cql.blob(row, 0);
        });
  }
}
