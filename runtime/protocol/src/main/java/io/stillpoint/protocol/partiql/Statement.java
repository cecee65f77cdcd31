package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The immutable syntax tree of a statement, with a placeholder for each literal and parameter. */
public sealed interface Statement {
  TableRef table();

  /** Returns the WHERE clause, or null if there is none. */
  default @Nullable Syntax where() {
    return null;
  }

  /** Returns what the RETURNING clause asks for. */
  default ReturnValues returning() {
    return ReturnValues.NONE;
  }

  /**
   * A SELECT statement.
   *
   * @param index null to read the table itself
   * @param columns empty for {@code *}
   * @param columnError why the select list is invalid, or null. DynamoDB first checks the table.
   */
  record Select(
      TableRef table,
      @Nullable String index,
      List<Syntax.Path> columns,
      @Nullable String columnError,
      @Nullable Syntax where,
      List<Order> orderBy)
      implements Statement {}

  /** One term of an ORDER BY clause. */
  record Order(String attribute, boolean descending) {}

  /** An INSERT statement. */
  record Insert(TableRef table, Syntax.ValuePlaceholder item) implements Statement {}

  /** An UPDATE statement. */
  record Update(
      TableRef table, Syntax.Update actions, @Nullable Syntax where, ReturnValues returning)
      implements Statement {}

  /** A DELETE statement. */
  record Delete(TableRef table, @Nullable Syntax where, ReturnValues returning)
      implements Statement {}

  /** {@code EXISTS(SELECT ...)}, the condition check of a transaction. */
  record Exists(TableRef table, @Nullable Syntax where) implements Statement {}
}
