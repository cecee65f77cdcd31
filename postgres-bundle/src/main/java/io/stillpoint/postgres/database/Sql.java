package io.stillpoint.postgres.database;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/** Builds SQL text together with its parameters. Not thread-safe. */
public final class Sql {
  private final StringBuilder text = new StringBuilder();
  private final List<Object> parameters = new ArrayList<>();

  /** Appends text, which may contain {@code ?} placeholders. */
  public Sql append(String more) {
    text.append(more);
    return this;
  }

  /**
   * Supplies the next placeholder's value.
   *
   * @param value not null; pass an SQL array as a primitive array or {@code byte[][]}, which the
   *     driver sends in binary
   */
  public Sql bind(Object value) {
    parameters.add(value);
    return this;
  }

  /** Supplies a {@code bytea[]} with one element per row for the next placeholder. */
  public <T> Sql bindColumn(List<T> rows, Function<T, byte[]> column) {
    byte[][] elements = new byte[rows.size()][];
    Arrays.setAll(elements, i -> column.apply(rows.get(i)));
    return bind(elements);
  }

  PreparedStatement prepare(Connection connection) throws SQLException {
    PreparedStatement statement = connection.prepareStatement(text.toString());
    for (int i = 0; i < parameters.size(); i++) {
      statement.setObject(i + 1, parameters.get(i));
    }
    return statement;
  }

  /** Runs a query for one row without preparing it, and returns the first column, or null. */
  static String queryText(Connection connection, String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getString(1);
    }
  }
}
