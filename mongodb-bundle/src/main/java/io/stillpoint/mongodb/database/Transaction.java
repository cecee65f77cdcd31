package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import com.mongodb.MongoCommandException;
import com.mongodb.MongoException;
import com.mongodb.client.ClientSession;
import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableRevision;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.bson.BsonBoolean;
import org.bson.BsonDocument;
import org.bson.BsonInt64;
import org.bson.BsonTimestamp;
import org.bson.BsonValue;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a multi-document transaction. It has snapshot isolation: it conflicts with another
 * transaction only on documents that both write. Not thread-safe.
 *
 * <p>This class sends the fields of MongoDB's transactions specification itself. The driver's
 * transaction API retries commits internally, which hides the errors that tell "not applied" from
 * "unknown".
 */
public final class Transaction implements DocumentReader, AutoCloseable {
  private static final Duration ROLLBACK_TIMEOUT = Duration.ofSeconds(1);

  private final Database database;
  private final ClientSession session;
  private final Deadline deadline;
  private final long number;
  private final List<Call<?>> calls = new ArrayList<>();
  private final Set<TableRevision> passedFences = new HashSet<>();
  private boolean open;
  private int commitAttempts;

  /** Tells another router which shard knows the outcome. Null on a replica set. */
  private @Nullable BsonValue recoveryToken;

  /** The cluster time in the latest reply, which does not precede the transaction's snapshot. */
  private @Nullable BsonTimestamp clusterTime;

  Transaction(Database database, ClientSession session, Deadline deadline) {
    this.database = database;
    this.session = session;
    this.deadline = deadline;
    number = session.getServerSession().advanceTransactionNumber();
  }

  /** Returns an exception that rolls back the transaction and runs its body again. */
  public static MongoException restart(String reason) {
    return new MongoException(MongoErrors.WRITE_CONFLICT, reason);
  }

  /**
   * Makes the commit depend on a call: if the call fails first, the transaction restarts. Returns
   * false if it has already failed, in which case the body must omit its changes.
   */
  public boolean enlist(Call<?> call) {
    return !call.hasFailed() && calls.add(call);
  }

  /** Undoes {@link #enlist} for a call whose changes the body omits. */
  public void delist(Call<?> call) {
    calls.remove(call);
  }

  /** Records that the transaction passes a table's fence. Returns true the first time. */
  public boolean noteFencePassed(TableRevision table) {
    return passedFences.add(table);
  }

  @Override
  public QueryResult query(BsonDocument command) {
    ShardKey.routeQuery(command);
    return QueryResult.of(run(command));
  }

  /**
   * Returns a reader that sees at least the commits that this transaction sees. Once the
   * transaction has begun, the shards that the reader asks do not take part in its commit.
   */
  public DocumentReader readerOutside() {
    return clusterTime == null ? this : new ReadView(database, clusterTime, null, deadline);
  }

  /**
   * Inserts documents, creating the collection if necessary. A duplicate ID ends the transaction.
   */
  public void insert(String collection, List<BsonDocument> documents) {
    write("insert", collection, "documents", documents, ShardKey::addTo);
  }

  /**
   * Runs statements of the {@code update} command and returns the number of documents matched or
   * inserted.
   */
  public int update(String collection, List<BsonDocument> statements) {
    return write("update", collection, "updates", statements, routerFor(collection));
  }

  /** Returns a statement for {@link #update} that inserts or replaces a document. */
  public static BsonDocument upsert(BsonDocument replacement) {
    return document(
        "q",
        document("_id", Documents.field(replacement, "_id")),
        "u",
        replacement,
        "upsert",
        true);
  }

  /** Deletes the existing documents among the given IDs, and returns their number. */
  public int delete(String collection, List<String> ids) {
    int deleted = 0;
    for (int from = 0; from < ids.size(); from += MAX_IDS_PER_QUERY) {
      List<String> chunk = ids.subList(from, Math.min(ids.size(), from + MAX_IDS_PER_QUERY));
      BsonDocument statement = document("q", document("_id", document("$in", chunk)), "limit", 0);
      deleted += write("delete", collection, "deletes", List.of(statement), routerFor(collection));
    }
    return deleted;
  }

  private static Consumer<BsonDocument> routerFor(String collection) {
    return statement -> ShardKey.routeStatement(collection, statement);
  }

  private int write(
      String name,
      String collection,
      String field,
      List<BsonDocument> parts,
      Consumer<BsonDocument> route) {
    BsonDocument command = document(name, collection, field, parts);
    if (ShardKey.isUsedBy(collection)) {
      parts.forEach(route);
      // To keep the order, a router would make a round trip whenever the shard changes.
      command.put("ordered", BsonBoolean.FALSE);
    }
    return run(command).getNumber("n").intValue();
  }

  private BsonDocument run(BsonDocument command) {
    if (!open) {
      command.putAll(
          document("startTransaction", true, "readConcern", document("level", "snapshot")));
      open = true;
    }
    BsonDocument reply = database.run(session, identified(command), deadline);
    recoveryToken = reply.get("recoveryToken", recoveryToken);
    clusterTime =
        reply.getDocument("$clusterTime", document()).getTimestamp("clusterTime", clusterTime);
    return reply;
  }

  private BsonDocument identified(BsonDocument command) {
    return command
        .append("txnNumber", new BsonInt64(number))
        .append("autocommit", BsonBoolean.FALSE);
  }

  /**
   * Commits durably. If the reply is lost, repeats the commit, which is idempotent and which any
   * later primary or other router can respond to.
   *
   * @throws MongoException only if the transaction did not commit and never will
   * @throws OutcomeUnknownException if the outcome is still unknown at the deadline
   */
  void commit() {
    if (!open) {
      return;
    }
    if (!calls.stream().allMatch(Call::beginCommit)) {
      calls.forEach(Call::rolledBack);
      throw restart("another request in the same transaction expired");
    }
    try {
      database.retry(
          deadline, e -> MongoErrors.isTemporary(e) && !provesRollback(e), this::sendCommit);
      open = false;
    } catch (MongoException e) {
      if (!provesRollback(e)) {
        throw new OutcomeUnknownException(MongoErrors.describe(e), e);
      }
      calls.forEach(Call::rolledBack);
      throw e;
    }
  }

  private BsonDocument sendCommit() {
    commitAttempts++;
    BsonDocument command =
        document("commitTransaction", 1, "writeConcern", Database.durableWriteConcern());
    if (recoveryToken != null) {
      command.put("recoveryToken", recoveryToken);
    }
    return database.runAdmin(session, identified(command), deadline);
  }

  /**
   * NoSuchTransaction is final once a majority confirms it. Another transient error describes only
   * the attempt that received it, so it proves nothing after an earlier attempt. A router makes
   * attempts of its own.
   */
  private boolean provesRollback(MongoException e) {
    return e instanceof MongoCommandException rejected
        && !rejected.getResponse().containsKey("writeConcernError")
        && (e.getCode() == MongoErrors.NO_SUCH_TRANSACTION
            || (commitAttempts == 1
                && !database.isSharded()
                && e.hasErrorLabel(MongoException.TRANSIENT_TRANSACTION_ERROR_LABEL)));
  }

  /**
   * Rolls back unless the transaction has committed. After a commit was sent to a router, only the
   * shards may decide: an abort could undo the part of one shard while the others commit.
   */
  @Override
  public void close() {
    if (open && (commitAttempts == 0 || !database.isSharded())) {
      try {
        database.runAdmin(
            session,
            identified(document("abortTransaction", 1, "writeConcern", document("w", 1))),
            Deadline.after(ROLLBACK_TIMEOUT));
      } catch (MongoException e) {
        // Either the transaction has ended, or TransactionReaper will end it.
      }
    }
  }
}
