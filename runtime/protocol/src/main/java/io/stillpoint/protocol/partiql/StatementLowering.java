package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.partiql.Node.Change;
import io.stillpoint.protocol.validation.TableNames;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns a syntax tree into one of DynamoDB's statements, or refuses it. */
record StatementLowering(ValueLowering values) {
  private record Target(TableRef table, @Nullable String index) {}

  Statement statement(Node tree) {
    return switch (tree) {
      case Node.Select select -> select(select);
      case Node.Modification modification -> modification(modification);
      case Node.Call call
          when call.function().equals("exists")
              && call.arguments().size() == 1
              && call.arguments().getFirst() instanceof Node.Select select ->
          exists(select(select));
      default -> throw Refusals.unsupported(tree);
    };
  }

  private static Statement exists(Statement.Select select) {
    if (select.index() != null) {
      throw ServiceException.validation("Operations on indices are not supported in transactions");
    }
    if (select.columnError() != null) {
      throw ServiceException.validation(select.columnError());
    }
    return new Statement.Exists(select.table(), select.where());
  }

  private Statement.Select select(Node.Select select) {
    refuse(select.unsupported());
    Target target = target(select.source());
    List<Syntax.Path> columns = new ArrayList<>();
    String columnError = null;
    for (Node.Column column : select.columns()) {
      if (column.aliased()) {
        throw Refusals.aliasing();
      }
      if (PathLowering.isPath(column.value())) {
        columns.add(PathLowering.path(column.value()));
      } else if (columnError == null) {
        columnError = PathLowering.unexpected(column.value()).getMessage();
      }
    }
    Syntax where = where(select.where());
    List<Statement.Order> orderBy = new ArrayList<>();
    for (Node.Order order : select.orderBy()) {
      orderBy.add(new Statement.Order(PathLowering.name(order.key()), order.descending()));
    }
    return new Statement.Select(
        target.table(),
        target.index(),
        List.copyOf(columns),
        columnError,
        where,
        List.copyOf(orderBy));
  }

  private Statement modification(Node.Modification modification) {
    Change first = modification.changes().getFirst();
    if (modification.source() == null) {
      if (first instanceof Change.Insert insert) {
        return insert(insert);
      }
      throw Refusals.unsupported(modification);
    }
    Target target = target(modification.source());
    if (target.index() != null) {
      throw ServiceException.validation("This operation is not supported on an index");
    }
    if (first instanceof Change.Delete) {
      return new Statement.Delete(
          target.table(), where(modification.where()), returningOfDelete(modification.returning()));
    }
    // Stored digests depend on placeholders being numbered in the order of the text.
    boolean whereFirst = modification.token().is("FROM");
    Syntax where = whereFirst ? where(modification.where()) : null;
    return new Statement.Update(
        target.table(),
        new UpdateLowering(values).update(modification),
        whereFirst ? where : where(modification.where()),
        returning(modification.returning()));
  }

  private Statement insert(Change.Insert insert) {
    if (insert.item() == null) {
      throw ServiceException.validation(
          "Unsupported operation: Inserting multiple items into a single table is not supported,"
              + " use \"INSERT INTO tableName VALUE item\" instead");
    }
    refuse(insert.unsupported());
    if (insert.target() instanceof Node.Path) {
      throw Refusals.at(
          insert.target().token(), "FROM clause may only contain a single table name");
    }
    return new Statement.Insert(table(insert.target()), values.item(insert.item()));
  }

  private static Target target(Node.Source source) {
    if (source.joined()) {
      throw ServiceException.validation("Only select from a single table or index is supported");
    }
    if (source.aliased()) {
      throw Refusals.aliasing();
    }
    if (!(source.table() instanceof Node.Path path)) {
      return new Target(table(source.table()), null);
    }
    if (path.steps().size() > 1) {
      throw ServiceException.validation(
          "A path may contain at most 2 components in the FROM clause");
    }
    if (PathLowering.path(path).steps().getLast() instanceof Syntax.Step.Name(String index)) {
      return new Target(table(path.root()), index);
    }
    throw PathLowering.unexpected(path);
  }

  /** Unlike a TableName parameter, a statement cannot name its table by ARN. */
  private static TableRef table(Node node) {
    String name = PathLowering.name(node);
    if (!TableNames.isName(name)) {
      throw ServiceException.validation(
          "Table name should be within the length [3, 255] and only contain 'a-z', 'A-Z', '0-9',"
              + " '-', '_', '.'.");
    }
    return TableRef.named(name);
  }

  private @Nullable Syntax where(@Nullable Node where) {
    return where == null ? null : new ConditionLowering(values).condition(where, 0);
  }

  private static ReturnValues returning(List<Node.Returned> clause) {
    if (clause.isEmpty()) {
      return ReturnValues.NONE;
    }
    Node.Returned returned = clause.getFirst();
    if (clause.size() > 1 || returned.column() != null) {
      throw Refusals.at(
          returned.version(),
          "Invalid returning clause: only RETURNING (ALL | MODIFIED) (OLD | NEW) * is allowed");
    }
    return switch (returned.version().text()) {
      case "ALL OLD" -> ReturnValues.ALL_OLD;
      case "ALL NEW" -> ReturnValues.ALL_NEW;
      case "MODIFIED OLD" -> ReturnValues.UPDATED_OLD;
      default -> ReturnValues.UPDATED_NEW;
    };
  }

  private static ReturnValues returningOfDelete(List<Node.Returned> clause) {
    ReturnValues returning = returning(clause);
    if (returning != ReturnValues.NONE && returning != ReturnValues.ALL_OLD) {
      throw ServiceException.validation(
          "Invalid returning clause: RETURNING "
              + clause.getFirst().version().text()
              + " *. Only RETURNING ALL OLD * is allowed in DELETE statements.");
    }
    return returning;
  }

  private static void refuse(List<Node.Clause> unsupported) {
    if (!unsupported.isEmpty()) {
      throw Refusals.unsupported(unsupported.getFirst());
    }
  }
}
