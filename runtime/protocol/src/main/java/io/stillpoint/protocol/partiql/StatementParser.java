package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses one statement by recursive descent. The grammar is in docs/api/partiql.md. */
final class StatementParser {
  private static final Pattern TABLE_NAME = Pattern.compile("[a-zA-Z0-9_.-]{3,255}");

  private final Tokens tokens;
  private final ValueParser values;
  private final ClauseParser clauses;

  private StatementParser(String text) {
    tokens = new Tokens(text);
    values = new ValueParser(tokens);
    clauses = new ClauseParser(tokens, values);
  }

  static ParsedStatement parse(String text) {
    StatementParser parser = new StatementParser(text);
    Statement statement = parser.statement();
    parser.requireEnd();
    return new ParsedStatement(
        statement, parser.values.templates(), parser.values.parameterCount());
  }

  private void requireEnd() {
    if (tokens.is("LIMIT")) {
      throw ServiceException.validation(
          "Unsupported clause: LIMIT. Use the request's Limit parameter");
    }
    tokens.accept(";");
    if (!tokens.is(Tokens.Type.END)) {
      throw tokens.expected("the end of the statement");
    }
  }

  private Statement statement() {
    if (tokens.is("SELECT")) {
      return select();
    } else if (tokens.accept("INSERT")) {
      tokens.expect("INTO");
      TableRef table = table();
      tokens.expect("VALUE");
      return new Statement.Insert(table, values.placeholder());
    } else if (tokens.accept("UPDATE")) {
      return new Statement.Update(table(), clauses.update(), where(), returning());
    } else if (tokens.accept("FROM")) {
      TableRef table = table();
      Syntax where = where();
      return new Statement.Update(table, clauses.update(), where, returning());
    } else if (tokens.accept("DELETE")) {
      return delete();
    } else if (tokens.accept("EXISTS")) {
      Statement.Select select = tokens.enclosed("(", ")", this::select);
      if (select.index() != null) {
        throw ServiceException.validation(
            "Operations on indices are not supported in transactions");
      }
      return new Statement.Exists(select.table(), select.where());
    }
    throw Tokens.malformed("Expected data manipulation");
  }

  private Statement.Select select() {
    tokens.expect("SELECT");
    List<Syntax.Path> columns =
        tokens.accept("*") ? List.of() : tokens.separated(",", clauses::path);
    tokens.expect("FROM");
    return new Statement.Select(
        table(), tokens.accept(".") ? clauses.name() : null, columns, where(), orderBy());
  }

  private List<Statement.Order> orderBy() {
    if (!tokens.accept("ORDER")) {
      return List.of();
    }
    tokens.expect("BY");
    return tokens.separated(
        ",",
        () -> new Statement.Order(clauses.name(), !tokens.accept("ASC") && tokens.accept("DESC")));
  }

  private Statement delete() {
    tokens.expect("FROM");
    Statement delete = new Statement.Delete(table(), where(), returning());
    if (delete.returning() != ReturnValues.NONE && delete.returning() != ReturnValues.ALL_OLD) {
      throw ServiceException.validation(
          "Invalid returning clause: RETURNING "
              + delete.returning().name().replace("UPDATED", "MODIFIED").replace('_', ' ')
              + " *. Only RETURNING ALL OLD * is allowed in DELETE statements.");
    }
    return delete;
  }

  private TableRef table() {
    String name = clauses.name();
    if (!TABLE_NAME.matcher(name).matches()) {
      throw ServiceException.validation(
          "Table name should be within the length [3, 255] and only contain 'a-z', 'A-Z', '0-9', '-', '_', '.'.");
    }
    return TableRef.named(name);
  }

  private @Nullable Syntax where() {
    return tokens.accept("WHERE") ? clauses.condition() : null;
  }

  private ReturnValues returning() {
    if (!tokens.accept("RETURNING")) {
      return ReturnValues.NONE;
    }
    boolean all = isFirstOf("ALL", "MODIFIED");
    boolean old = isFirstOf("OLD", "NEW");
    tokens.expect("*");
    if (all) {
      return old ? ReturnValues.ALL_OLD : ReturnValues.ALL_NEW;
    }
    return old ? ReturnValues.UPDATED_OLD : ReturnValues.UPDATED_NEW;
  }

  /** Consumes one of two keywords. */
  private boolean isFirstOf(String first, String second) {
    if (!tokens.is(first) && !tokens.is(second)) {
      throw tokens.expected(first + " or " + second);
    }
    return tokens.next().equalsIgnoreCase(first);
  }
}
