package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.expression.Syntax.ClauseKind;
import io.stillpoint.protocol.partiql.Node.Change;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Turns SET and REMOVE clauses into the syntax tree of the equivalent UpdateExpression. */
record UpdateLowering(ValueLowering values) {
  Syntax.Update update(Node.Modification modification) {
    List<Syntax.Clause> clauses = new ArrayList<>();
    for (Change change : modification.changes()) {
      clauses.add(
          switch (change) {
            case Change.Assign(Node target, Node value) ->
                assignment(PathLowering.path(target), value);
            case Change.Remove(Node target) ->
                clause(ClauseKind.REMOVE, PathLowering.path(target), null);
            case Change.Insert _, Change.Delete _ -> throw Refusals.unsupported(modification);
          });
    }
    return new Syntax.Update(clauses);
  }

  private Syntax.Clause assignment(Syntax.Path target, Node value) {
    return switch (value) {
      case Node.Call call when call.function().equals("set_add") ->
          setChange(ClauseKind.ADD, target, call);
      case Node.Call call when call.function().equals("set_delete") ->
          setChange(ClauseKind.DELETE, target, call);
      default -> clause(ClauseKind.SET, target, sum(value, 0));
    };
  }

  private Syntax.Clause setChange(ClauseKind kind, Syntax.Path target, Node.Call call) {
    if (call.arguments().size() != 2) {
      throw Refusals.at(call.token(), "SET_" + kind + " must have exactly two arguments");
    }
    Node set = call.arguments().getFirst();
    if (!PathLowering.isPath(set) || !PathLowering.path(set).equals(target)) {
      throw Refusals.at(
          call.token(), "The first argument to SET_" + kind + " must equal the assignment value");
    }
    // DynamoDB's error about the second argument points at the first.
    Token position = set.token();
    Syntax elements =
        values.set(
            call.arguments().getLast(),
            () ->
                Refusals.at(
                    position,
                    "The second argument to SET_" + kind + " must be a value with type SET"));
    return clause(kind, target, elements);
  }

  private Syntax sum(Node node, int depth) {
    if (depth > Node.MAX_DEPTH) {
      throw Refusals.tooDeep(Node.MAX_DEPTH);
    }
    if (node instanceof Node.Operation sum
        && (sum.operator() == Operator.PLUS || sum.operator() == Operator.MINUS)) {
      return new Syntax.Arithmetic(
          sum.token().text(),
          sum(sum.operands().getFirst(), depth + 1),
          operand(sum.operands().getLast()));
    }
    return operand(node);
  }

  private Syntax operand(Node node) {
    return node instanceof Node.Call call && call.function().equals("list_append")
        ? call(call)
        : argument(node);
  }

  /**
   * As in an UpdateExpression, list_append cannot be nested. That bounds the size of its result.
   */
  private Syntax argument(Node node) {
    if (!(node instanceof Node.Call call)) {
      return PathLowering.isPath(node) ? PathLowering.path(node) : values.value(node);
    }
    if (!call.function().equals("if_not_exists")) {
      throw Functions.UPDATE.refuse(call);
    }
    return call(call);
  }

  private Syntax call(Node.Call call) {
    List<Syntax> arguments = new ArrayList<>();
    for (Node argument : call.arguments()) {
      arguments.add(argument(argument));
    }
    return new Syntax.Call(call.function(), arguments);
  }

  private static Syntax.Clause clause(ClauseKind kind, Syntax.Path target, @Nullable Syntax value) {
    return new Syntax.Clause(kind, List.of(new Syntax.Action(target, value)));
  }
}
