package io.stillpoint.mongodb.catalog;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.mongodb.database.Database;
import io.stillpoint.mongodb.database.DocumentReader;
import io.stillpoint.mongodb.database.Transaction;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.bson.BsonDocument;
import org.jspecify.annotations.Nullable;

/**
 * The revision fence: documents in a table's own collection that each hold its current revision.
 *
 * <p>A reader fetches {@link #READ_ID} together with its entries. A writing transaction updates one
 * of several stripes, and a definition change updates them all. The two therefore conflict, while
 * writers rarely conflict with each other. A sharded table has more documents of both kinds, so
 * that each shard holds some.
 */
public final class Fence {
  /** The ID of the document that readers check. Fence IDs sort before all entries. */
  public static final String READ_ID = "!fence";

  /** The number of stripes for each replica set. */
  static final int STRIPES = 64;

  /** The stripes that every table has. */
  static final List<String> COMMON_STRIPES = stripeIds(STRIPES).toList();

  /** A table of a smaller cluster gets the stripes for this many shards, so that it can grow. */
  private static final int MIN_SHARDS = 4;

  private static final int STRIPES_PER_READ_ID = 4;

  /** The longest that writers yield to a definition change that never commits. */
  private static final long MAX_PAUSE_MILLIS = 10_000;

  private Fence() {}

  /** Returns the number of stripes for a new table. A replica set has 0 shards. */
  static int stripesFor(int shards) {
    return shards == 0 ? STRIPES : STRIPES * Math.max(MIN_SHARDS, shards);
  }

  static Stream<String> stripeIds(int stripes) {
    return IntStream.range(0, stripes).mapToObj(stripe -> READ_ID + stripe);
  }

  /** Returns {@link #READ_ID} and its copies. */
  static Stream<String> readIds(int stripes) {
    int copies = stripes > STRIPES ? stripes / STRIPES_PER_READ_ID : 0;
    return Stream.concat(
        Stream.of(READ_ID), IntStream.range(0, copies).mapToObj(copy -> READ_ID + "-read" + copy));
  }

  private static List<String> ids(TableRecord record) {
    return Stream.concat(stripeIds(record.stripes()), readIds(record.stripes())).toList();
  }

  /** Returns whether a fence document, which is null if missing, has the record's revision. */
  public static boolean matches(@Nullable BsonDocument fence, TableRecord record) {
    return fence != null && fence.getNumber("revision").longValue() == record.table().revision();
  }

  /** Reads the fence and returns whether it has the record's revision. */
  public static boolean holds(DocumentReader reader, TableRecord record) {
    return matches(reader.findById(record.collection(), READ_ID).orElse(null), record);
  }

  /** Returns the error for a fence that contradicts the catalog. Its cause marks it as damage. */
  public static TransientException mismatch(TableRecord record) {
    String message =
        "MongoDB collection "
            + record.collection()
            + " of table "
            + record.table().name()
            + " is missing or does not match the catalog. Restore the whole database, or delete the table.";
    return new TransientException(message, new InternalException(message));
  }

  /** Returns a writer's update statement. It matches one document if the writer may proceed. */
  static BsonDocument pass(TableRecord record, String stripe) {
    BsonDocument filter =
        document(
            "_id",
            stripe,
            "revision",
            record.table().revision(),
            "$expr",
            document("$lt", List.of("$pausedUntil", "$$NOW")));
    return document("q", filter, "u", document("$inc", document("writes", 1L)));
  }

  /**
   * Makes writers yield to a definition change. A transaction fails on its first conflict, so on a
   * busy table the change would otherwise never get all stripes. This update runs outside a
   * transaction and waits for each stripe instead. Correctness does not depend on it.
   *
   * <p>The pause lasts until the deadline. On a slow server, a shorter one would expire before the
   * update has reached the last stripe.
   */
  static void pauseWriters(Database database, TableRecord record, Deadline deadline) {
    long millis = Math.min(MAX_PAUSE_MILLIS, deadline.remainingNanos() / 1_000_000);
    BsonDocument pause =
        document("$set", document("pausedUntil", document("$add", List.of("$$NOW", millis))));
    BsonDocument filter =
        document("_id", document("$in", ids(record)), "revision", record.table().revision());
    database.write(
        document(
            "update",
            record.collection(),
            "updates",
            List.of(document("q", filter, "u", List.of(pause), "multi", true))),
        deadline);
  }

  /** Creates a new table's fence, and its collection unless that is sharded. */
  static void create(Transaction transaction, TableRecord record) {
    transaction.insert(
        record.collection(),
        ids(record).stream()
            .map(id -> document("_id", id, "revision", record.table().revision()))
            .toList());
  }

  /**
   * Moves the fence to a new revision and ends the pause. Returns false if the fence was not at the
   * old record's revision.
   */
  static boolean advance(Transaction transaction, TableRecord old, long revision) {
    BsonDocument filter =
        document("_id", document("$in", ids(old)), "revision", old.table().revision());
    BsonDocument change =
        document("$set", document("revision", revision), "$unset", document("pausedUntil", 1));
    return transaction.update(
            old.collection(), List.of(document("q", filter, "u", change, "multi", true)))
        == ids(old).size();
  }
}
