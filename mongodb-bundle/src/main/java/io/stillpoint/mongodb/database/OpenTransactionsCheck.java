package io.stillpoint.mongodb.database;

import com.mongodb.MongoException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.bson.BsonArray;
import org.bson.BsonDocument;
import org.bson.BsonValue;
import org.bson.json.JsonMode;
import org.bson.json.JsonWriterSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Names the transactions that may be why calls fail (HA-3). MongoDB says neither which transaction
 * a write has conflicted with, nor what an idle transaction has written. The check therefore runs
 * only after a failure, and lists every old transaction with write locks. One thread polls, and any
 * may read the warnings.
 */
final class OpenTransactionsCheck {
  private static final Logger LOG = LoggerFactory.getLogger(OpenTransactionsCheck.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** How long to keep looking after a failure. */
  private static final Duration WATCH_TIME = Duration.ofMinutes(1);

  /**
   * Selects the transactions that are older than a request's five seconds, without their commands,
   * which can contain secrets.
   */
  private static final BsonArray OLD_WRITERS =
      BsonArray.parse(
          """
          [{$match: {'transaction.timeOpenMicros': {$gt: 5000000}, 'locks.Collection': 'w'}},
           {$sort: {'transaction.timeOpenMicros': -1}},
           {$limit: 10},
           {$project: {lsid: 1, active: 1, micros: '$transaction.timeOpenMicros',
             application: {$ifNull: ['$appName', '']},
             address: {$ifNull: ['$client', '$client_s', '']}}}]
          """);

  private final Database database;
  private long failures;
  private Deadline watchEnd = Deadline.after(Duration.ZERO);
  private volatile List<String> warnings = List.of();

  OpenTransactionsCheck(Database database) {
    this.database = database;
  }

  List<String> warnings() {
    return warnings;
  }

  void poll() {
    long current = database.calls().failures();
    if (current != failures) {
      failures = current;
      watchEnd = Deadline.after(WATCH_TIME);
    }
    try {
      warnings =
          watchEnd.hasPassed()
              ? List.of()
              : database.calls().run(Deadline.after(TIMEOUT), call -> find(call.deadline()));
    } catch (StorageException e) {
      warnings = List.of();
      LOG.debug("Cannot list the open transactions", e);
    }
  }

  private List<String> find(Deadline deadline) {
    try {
      return list(true, deadline);
    } catch (MongoException e) {
      if (!MongoErrors.isAccessDenied(e)) {
        throw e;
      }
      return list(false, deadline);
    }
  }

  private List<String> list(boolean allUsers, Deadline deadline) {
    List<BsonDocument> stages = OLD_WRITERS.stream().map(BsonValue::asDocument).toList();
    return database.currentOperations(allUsers, stages, deadline).stream()
        .map(OpenTransactionsCheck::describe)
        .toList();
  }

  private static String describe(BsonDocument transaction) {
    return ("Calls have failed, and a transaction with write locks may block them (application '%s',"
            + " from %s, %s, open for %s s). Let it finish, or run"
            + " db.adminCommand({killAllSessionsByPattern: [{lsid: %s}]}).")
        .formatted(
            transaction.getString("application").getValue(),
            transaction.getString("address").getValue(),
            transaction.getBoolean("active").getValue() ? "active" : "idle",
            TimeUnit.MICROSECONDS.toSeconds(transaction.getNumber("micros").longValue()),
            transaction
                .getDocument("lsid")
                .toJson(JsonWriterSettings.builder().outputMode(JsonMode.SHELL).build()));
  }
}
