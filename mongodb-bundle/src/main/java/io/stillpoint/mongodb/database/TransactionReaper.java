package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.bson.BsonDocument;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rolls back transactions that a crashed, paused or disconnected Stillpoint server left open.
 * MongoDB would let them block their keys for a minute ({@code transactionLifetimeLimitSeconds}).
 *
 * <p>A mistaken rollback is harmless: the owner's commit fails with NoSuchTransaction and it starts
 * again. MongoDB does not roll back a transaction that a shard has prepared to commit. Only
 * sessions of the same MongoDB user are affected; see {@link OtherUsersCheck}. Not thread-safe.
 */
final class TransactionReaper {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionReaper.class);
  private static final Duration MAX_IDLE = Duration.ofSeconds(3);

  /** Combines the shards' reports, because a transaction may wait on one and work on another. */
  private static final BsonDocument PER_TRANSACTION =
      BsonDocument.parse(
          """
          {$group: {
            _id: {session: '$lsid.id', number: '$transaction.parameters.txnNumber'},
            progress: {$sum: '$transaction.timeActiveMicros'},
            active: {$max: '$active'}}}
          """);

  private final Database database;

  /** When to roll back each idle transaction. Any progress changes the key. */
  private Map<BsonDocument, Deadline> idle = Map.of();

  TransactionReaper(Database database) {
    this.database = database;
  }

  /** Rolls back the transactions that have made no progress over several polls. */
  void poll(Deadline deadline) {
    Map<BsonDocument, Deadline> stillIdle = new HashMap<>();
    List<BsonDocument> abandoned = new ArrayList<>();
    for (BsonDocument transaction : idleTransactions(deadline)) {
      Deadline due = idle.getOrDefault(transaction, Deadline.after(MAX_IDLE));
      if (due.hasPassed()) {
        abandoned.add(document("id", Documents.field(transaction.getDocument("_id"), "session")));
      } else {
        stillIdle.put(transaction, due);
      }
    }
    // One command, because a round trip for each could outlast the poll on a distant database.
    // An empty list would end all of the user's sessions.
    if (!abandoned.isEmpty()) {
      LOG.info(
          "Rolling back {} abandoned transaction(s) of {}",
          abandoned.size(),
          database.applicationName());
      database.runAdmin(null, document("killSessions", abandoned), deadline);
    }
    idle = stillIdle;
  }

  private List<BsonDocument> idleTransactions(Deadline deadline) {
    BsonDocument ours =
        document("appName", database.applicationName(), "transaction", document("$exists", true));
    List<BsonDocument> stages =
        List.of(
            document("$match", ours),
            PER_TRANSACTION,
            document("$match", document("active", false)));
    // A router's connections to the shards belong to another user.
    return database.currentOperations(database.isSharded(), stages, deadline);
  }
}
