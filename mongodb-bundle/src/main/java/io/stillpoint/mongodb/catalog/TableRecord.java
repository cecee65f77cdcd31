package io.stillpoint.mongodb.catalog;

import static io.stillpoint.mongodb.database.Documents.document;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.mongodb.database.ShardKey;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.bson.BsonArray;
import org.bson.BsonDocument;

/**
 * A table's document in the catalog collection.
 *
 * @param collection holds the table's entries and fence. The name has a random suffix, so a delayed
 *     drop cannot hit a later table with the same ID
 * @param stripes the number of fence documents for writers
 * @param removedSpaces the spaces that were removed but may still have entries
 * @param dropAt when the removed data may be dropped, in milliseconds since the epoch
 */
public record TableRecord(
    StoredTable table, String collection, int stripes, Set<Integer> removedSpaces, long dropAt) {
  /** Matches the names that this backend gives to table collections. */
  static final Pattern COLLECTION_NAME = Pattern.compile("t_[0-9a-f]{32}_[0-9a-f]{16}(_s)?");

  static String newCollectionName(TableId table) {
    return "t_"
        + table.toString().replace("-", "")
        + "_"
        + HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits());
  }

  static TableRecord created(NewTable request, String collection, int stripes) {
    return new TableRecord(StoredTable.created(request), collection, stripes, Set.of(), 0);
  }

  /** Returns the record for a new definition, scheduling the spaces that it lacks for removal. */
  TableRecord with(StoredTable changed, Duration dropDelay) {
    if (!Collections.disjoint(changed.spaces(), removedSpaces)) {
      throw new TransientException(
          "Table " + table.name() + " cannot reuse a space until its old entries are removed.");
    }
    Set<Integer> removed = new HashSet<>(removedSpaces);
    removed.addAll(table.spaces());
    removed.removeAll(changed.spaces());
    return new TableRecord(
        changed, collection, stripes, removed, System.currentTimeMillis() + dropDelay.toMillis());
  }

  public boolean isDeleting() {
    return table.state() == TableState.DELETING;
  }

  /**
   * Returns whether a change only checks that an entry is absent, and may rely on its owner to keep
   * it so. The engine adds such a check to each insert into a table with a change log.
   */
  public boolean letsOwnerGuard(Change change) {
    return ShardKey.isUsedBy(collection)
        && change.kind() == Change.Kind.CHECK
        && change.expectation().equals(Expectation.absent())
        && !Spaces.isDerived(change.space())
        && !change.owner().equals(change.key());
  }

  /** Throws {@link InternalException} unless the table has the space. */
  public void requireSpace(int space) {
    if (!table.spaces().contains(space)) {
      throw new InternalException("Table " + table.name() + " has no space " + space + ".");
    }
  }

  static String documentId(TableId table) {
    return "table:" + table;
  }

  BsonDocument encode() {
    return document(
        "_id",
        documentId(table.id()),
        "table",
        table.id().toString(),
        "account",
        table.account(),
        "name",
        table.name(),
        "revision",
        table.revision(),
        "state",
        table.state().name(),
        "spaces",
        table.spaces(),
        "document",
        table.document().array(),
        "collection",
        collection,
        "stripes",
        stripes,
        "removedSpaces",
        removedSpaces,
        "dropAt",
        dropAt);
  }

  static TableRecord decode(BsonDocument stored) {
    StoredTable table =
        new StoredTable(
            TableId.of(stored.getString("table").getValue()),
            stored.getString("account").getValue(),
            stored.getString("name").getValue(),
            stored.getNumber("revision").longValue(),
            TableState.valueOf(stored.getString("state").getValue()),
            integers(stored.getArray("spaces")),
            Bytes.wrap(stored.getBinary("document").getData()));
    return new TableRecord(
        table,
        stored.getString("collection").getValue(),
        stored.getNumber("stripes").intValue(),
        integers(stored.getArray("removedSpaces")),
        stored.getNumber("dropAt").longValue());
  }

  private static Set<Integer> integers(BsonArray array) {
    return array.stream().map(value -> value.asNumber().intValue()).collect(Collectors.toSet());
  }
}
