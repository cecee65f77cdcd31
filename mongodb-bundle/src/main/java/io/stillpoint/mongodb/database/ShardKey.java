package io.stillpoint.mongodb.database;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.storage.Spaces;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.bson.BsonDocument;
import org.bson.BsonInt32;
import org.bson.BsonValue;

/**
 * The field by which a sharded cluster distributes a table's documents (MONGO-6). It is a checksum
 * of the partition key in the document's ID, so MongoDB cannot separate the entries of a partition.
 * The checksum is stored and must not change.
 *
 * <p>A table's outbox is one partition, which would make each write to a table with a change log
 * span two shards. An outbox entry therefore has the field of its owner, and a query for it asks
 * all shards.
 */
public final class ShardKey {
  public static final String FIELD = "p";

  /** Ends the name of each collection whose documents have the field. */
  public static final String COLLECTION_SUFFIX = "_s";

  private static final String OUTBOX = HexFormat.of().toHexDigits(Spaces.PENDING);

  private static final String TOKENS = HexFormat.of().toHexDigits(Spaces.TOKENS);

  /** The type code that MongoDB hashes along with any number. */
  private static final int NUMERIC_TYPE = 10;

  private ShardKey() {}

  public static boolean isUsedBy(String collection) {
    return collection.endsWith(COLLECTION_SUFFIX);
  }

  /** Returns whether a document's ID does not determine its shard. */
  public static boolean isPlacedWithOwner(String collection, String id) {
    return isUsedBy(collection) && id.startsWith(OUTBOX);
  }

  /** Returns the field's value for an ID. An outbox entry takes that of its owner's ID. */
  public static BsonInt32 valueFor(String id) {
    return new BsonInt32(of(id));
  }

  /**
   * Returns whether a document is placed by its whole ID: a fence has no partition, and all request
   * tokens of an account have the same one.
   */
  private static boolean isPlacedAlone(String id) {
    return id.startsWith("!") || id.startsWith(TOKENS);
  }

  private static int of(String id) {
    CRC32C checksum = new CRC32C();
    checksum.update((isPlacedAlone(id) ? id : partition(id)).getBytes(StandardCharsets.US_ASCII));
    return (int) checksum.getValue();
  }

  /** Returns the digits between an entry ID's space number and its partition key's terminator. */
  private static String partition(String id) {
    int end = TOKENS.length();
    while (end < id.length() && !id.startsWith("0000", end)) {
      end += 2;
    }
    return id.substring(TOKENS.length(), end);
  }

  /**
   * Returns a document's position among the chunks, as {@code $toHashedIndexKey} computes it from
   * the field. Only speed depends on the result.
   */
  public static long position(String id) {
    ByteBuffer seeded = ByteBuffer.allocate(16).order(ByteOrder.LITTLE_ENDIAN);
    seeded.putInt(0).putInt(NUMERIC_TYPE).putLong(of(id));
    try {
      byte[] digest = MessageDigest.getInstance("MD5").digest(seeded.array());
      return ByteBuffer.wrap(digest).order(ByteOrder.LITTLE_ENDIAN).getLong();
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Adds the field to a document that lacks it. */
  static void addTo(BsonDocument document) {
    document.putIfAbsent(FIELD, valueFor(Documents.id(document)));
  }

  /** Adds the field to a filter whose {@code _id} is a value or a list, if those determine it. */
  private static void restrictToIds(String collection, BsonDocument filter) {
    BsonValue id = filter.get("_id");
    if (id != null && id.isString()) {
      if (!isPlacedWithOwner(collection, id.asString().getValue())) {
        addTo(filter);
      }
    } else if (id != null && id.asDocument().containsKey("$in")) {
      List<String> ids =
          id.asDocument().getArray("$in").stream().map(each -> each.asString().getValue()).toList();
      if (ids.stream().noneMatch(each -> isPlacedWithOwner(collection, each))) {
        filter.put(FIELD, document("$in", ids.stream().map(ShardKey::of).distinct().toList()));
      }
    }
  }

  /** Sends a filter to one shard, given that it selects only the partition of an entry ID. */
  public static void restrictToPartition(String collection, BsonDocument filter, String id) {
    if (isUsedBy(collection) && !isPlacedAlone(id) && !isPlacedWithOwner(collection, id)) {
      filter.put(FIELD, valueFor(id));
    }
  }

  /** Lets a router send a find command to the right shards. Returns false if it must ask all. */
  static boolean routeQuery(BsonDocument find) {
    String collection = find.getString("find").getValue();
    return !isUsedBy(collection) || route(collection, find, "filter");
  }

  /** Lets a router send an update or delete statement to the right shards. */
  static void routeStatement(String collection, BsonDocument statement) {
    if (statement.isDocument("u") && statement.getDocument("u").containsKey("_id")) {
      BsonDocument replacement = statement.getDocument("u");
      addTo(replacement);
      statement.getDocument("q").put(FIELD, Documents.field(replacement, FIELD));
    }
    route(collection, statement, "q");
  }

  private static boolean route(String collection, BsonDocument command, String filterName) {
    BsonDocument filter = command.getDocument(filterName, document());
    restrictToIds(collection, filter);
    if (filter.containsKey(FIELD)) {
      // The shard key's own index would read the whole partition.
      command.putIfAbsent("hint", document("_id", 1));
    }
    return filter.containsKey(FIELD);
  }
}
