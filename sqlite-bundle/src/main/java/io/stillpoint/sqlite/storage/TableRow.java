package io.stillpoint.sqlite.storage;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.sqlite.database.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A table's row in the catalog.
 *
 * @param number the number used in the names of the table's relations; never reused
 */
public record TableRow(long number, StoredTable table) {
  static final String SELECT =
      "SELECT number, id, account, name, revision, state, spaces, document FROM tables";

  /**
   * Returns the relation that stores a space.
   *
   * @throws InternalException if the table has no such space, which is a bug in the caller
   */
  public Relation relation(int space) {
    if (!table.spaces().contains(space)) {
      throw new InternalException("table " + table.name() + " has no space " + space);
    }
    return relationOf(space);
  }

  /** Reads a table's row from the database by name. Returns null if there is none. */
  public static @Nullable TableRow find(Connection connection, String account, String name)
      throws SQLException {
    String sql = SELECT + " WHERE account = ? AND name = ?";
    return connection.find(sql, TableRow::of, account, name).orElse(null);
  }

  /** Maps a result row of {@link #SELECT}. */
  static TableRow of(ResultSet row) throws SQLException {
    return new TableRow(
        row.getLong(1),
        new StoredTable(
            TableId.of(row.getString(2)),
            row.getString(3),
            row.getString(4),
            row.getLong(5),
            TableState.valueOf(row.getString(6)),
            parseSpaces(row.getString(7)),
            Bytes.wrap(row.getBytes(8))));
  }

  private static Set<Integer> parseSpaces(String text) {
    Set<Integer> spaces = new TreeSet<>();
    for (String number : text.split(",", -1)) {
      spaces.add(Integer.valueOf(number));
    }
    return spaces;
  }

  /** Returns the distinct relations of all the table's spaces, without key prefixes. */
  public Set<Relation> relations() {
    Set<Relation> relations = new LinkedHashSet<>();
    table
        .spaces()
        .forEach(
            space -> relations.add(new Relation(relationOf(space).name(), Relation.NO_PREFIX)));
    return relations;
  }

  /** Returns the relation for a space, whether or not the space exists yet. */
  Relation relationOf(int space) {
    if (space == Spaces.ITEMS) {
      return new Relation("i" + number, Relation.NO_PREFIX);
    }
    if (Spaces.isIndex(space)) {
      return new Relation("x" + number + "_" + space, Relation.NO_PREFIX);
    }
    return new Relation("o" + number, space);
  }
}
