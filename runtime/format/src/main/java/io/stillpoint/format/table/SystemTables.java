package io.stillpoint.format.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import java.time.Instant;
import java.util.List;
import java.util.UUID;

/** Defines the hidden tables in which the engine keeps its own data on an instance. */
public final class SystemTables {
  /** The account of these tables. No client has it, because account IDs are numbers. */
  public static final String ACCOUNT = "stillpoint";

  /** The table that holds the stamps by which servers recognize a database. */
  public static final TableDefinition STAMPS = define("stamps", Instant.EPOCH);

  /** The space of {@link #STAMPS} in which servers note the tables that they write to. */
  public static final int NOTICES_SPACE = Spaces.WATERMARKS;

  /** The version of a UUID that is the hash of a name (RFC 4122). */
  private static final int NAME_BASED = 3;

  private SystemTables() {}

  /**
   * Returns whether a table is a hidden one. Only their IDs follow from a name; others are random.
   */
  public static boolean includes(TableId table) {
    return table.value().version() == NAME_BASED;
  }

  /**
   * Defines a table whose ID follows from its name. Its status makes the rest of the engine ignore
   * it.
   */
  public static TableDefinition define(String name, Instant created) {
    return new TableDefinition(
        new TableId(UUID.nameUUIDFromBytes(Bytes.utf8(name).array())),
        ACCOUNT,
        name,
        TableStatus.DELETING,
        created,
        new KeySchema(List.of(new KeyAttribute("key", AttributeValue.Type.B)), List.of()),
        TableDefinition.PAY_PER_REQUEST,
        Throughput.NONE,
        "STANDARD",
        false,
        List.of(),
        Spaces.FIRST_INDEX,
        null);
  }

  /**
   * Returns the request that creates a table. A backend that has rolled back a creation accepts the
   * ID again only at a higher revision, so the revision is the time.
   */
  public static NewTable creation(TableDefinition table, Instant now) {
    return new NewTable(
        table.id(),
        ACCOUNT,
        table.name(),
        table.spaces(),
        TableDocument.encode(table),
        now.toEpochMilli());
  }
}
