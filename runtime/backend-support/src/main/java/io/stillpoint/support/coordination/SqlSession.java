package io.stillpoint.support.coordination;

import io.stillpoint.api.bytes.Bytes;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Runs statements on a JDBC connection, inside whatever transaction the caller has begun. Not
 * thread-safe.
 *
 * <p>Parameters are non-null, and are either {@link Bytes} or a type that the driver's {@code
 * setObject} accepts.
 */
public interface SqlSession {
  /** A function of a JDBC object, which it must not close or keep. Never returns null. */
  @FunctionalInterface
  interface SqlFunction<A, T> {
    T apply(A argument) throws SQLException;
  }

  /** Passes a prepared statement to {@code work}, and then closes or caches the statement. */
  <T> T withStatement(String sql, SqlFunction<PreparedStatement, T> work) throws SQLException;

  /** Runs a statement without a result set, and returns the number of changed rows. */
  default int update(String sql, Object... parameters) throws SQLException {
    return withStatement(sql, statement -> bind(statement, parameters).executeUpdate());
  }

  /** Runs a statement without a result set once for each list of parameters, as one batch. */
  default void updateAll(String sql, Stream<List<?>> parameters) throws SQLException {
    withStatement(
        sql,
        statement -> {
          for (List<?> row : parameters.toList()) {
            bind(statement, row.toArray()).addBatch();
          }
          return statement.executeBatch();
        });
  }

  /** Returns all rows of a statement's result. {@code mapper} reads the current row. */
  default <T> List<T> list(String sql, SqlFunction<ResultSet, T> mapper, Object... parameters)
      throws SQLException {
    return withStatement(
        sql,
        statement -> {
          List<T> mapped = new ArrayList<>();
          try (ResultSet rows = bind(statement, parameters).executeQuery()) {
            while (rows.next()) {
              mapped.add(mapper.apply(rows));
            }
          }
          return mapped;
        });
  }

  /** Like {@link #list}, for a statement that returns at most one row. */
  default <T> Optional<T> find(String sql, SqlFunction<ResultSet, T> mapper, Object... parameters)
      throws SQLException {
    return list(sql, mapper, parameters).stream().findFirst();
  }

  /** Returns whether a statement returns a row. */
  default boolean exists(String sql, Object... parameters) throws SQLException {
    return find(sql, row -> true, parameters).isPresent();
  }

  /** Reads a binary column that is NOT NULL. SQLite's driver returns null for an empty value. */
  static Bytes bytes(ResultSet row, int column) throws SQLException {
    byte[] value = row.getBytes(column);
    return value == null ? Bytes.EMPTY : Bytes.wrap(value);
  }

  private static PreparedStatement bind(PreparedStatement statement, Object[] parameters)
      throws SQLException {
    for (int i = 0; i < parameters.length; i++) {
      Object value = parameters[i];
      statement.setObject(i + 1, value instanceof Bytes bytes ? bytes.array() : value);
    }
    return statement;
  }
}
