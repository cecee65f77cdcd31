package io.stillpoint.protocol.partiql;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import java.util.ArrayList;
import java.util.List;

/** Turns a WHERE clause into the syntax tree of the equivalent ConditionExpression. */
record ConditionLowering(ValueLowering values) {
  /** Counts the depth anew, because the parser reads {@code a = b = c = ...} without recursion. */
  Syntax condition(Node node, int depth) {
    if (depth > Node.MAX_DEPTH) {
      throw Refusals.tooDeep(Node.MAX_DEPTH);
    }
    return switch (node) {
      case Node.Operation operation ->
          negateIf(operation.negated(), operation(operation, depth + 1));
      case Node.TypeTest test -> negateIf(test.negated(), typeTest(test));
      case Node.Call call -> predicate(call);
      default -> throw Refusals.unsupported(node);
    };
  }

  private Syntax operation(Node.Operation operation, int depth) {
    List<Node> operands = operation.operands();
    Node first = operands.getFirst();
    Node last = operands.getLast();
    String symbol = operation.token().text();
    return switch (operation.operator()) {
      case AND -> conjunction(operands, depth);
      case OR -> disjunction(operands, depth);
      case NOT -> new Syntax.Not(condition(first, depth));
      case EQUAL, UNEQUAL ->
          new Syntax.Comparison(symbol, compared(first, depth), compared(last, depth));
      case LESS, AT_MOST, GREATER, AT_LEAST ->
          new Syntax.Comparison(symbol, ordered(first, depth), ordered(last, depth));
      case BETWEEN ->
          new Syntax.Between(
              ordered(first, depth), ordered(operands.get(1), depth), ordered(last, depth));
      case IN -> new Syntax.In(compared(first, depth), candidates(last, depth));
      default -> throw Refusals.unsupported(operation);
    };
  }

  /** Merges nested conjunctions, so that parentheses do not hide a key condition. */
  private Syntax conjunction(List<Node> operands, int depth) {
    List<Syntax> parts = new ArrayList<>();
    for (Node operand : operands) {
      Syntax part = condition(operand, depth);
      if (part instanceof Syntax.And nested) {
        parts.addAll(nested.parts());
      } else {
        parts.add(part);
      }
    }
    return new Syntax.And(parts);
  }

  private Syntax disjunction(List<Node> operands, int depth) {
    List<Syntax> parts = new ArrayList<>();
    for (Node operand : operands) {
      parts.add(condition(operand, depth));
    }
    return new Syntax.Or(parts);
  }

  private List<Syntax> candidates(Node node, int depth) {
    if (!(node instanceof Node.Sequence sequence) || sequence.elements().isEmpty()) {
      throw Refusals.at(
          node.token(), "IN operator must have a non-empty list as right hand argument");
    }
    List<Syntax> candidates = new ArrayList<>();
    for (Node element : sequence.elements()) {
      candidates.add(compared(element, depth));
    }
    return candidates;
  }

  /** The operand cannot be a condition: nesting IS BAG, which repeats it, would be exponential. */
  private Syntax typeTest(Node.TypeTest test) {
    Syntax operand = operand(test.operand());
    if (test.type().equals("MISSING")) {
      return new Syntax.Call("attribute_not_exists", List.of(operand));
    }
    List<Syntax> tests = new ArrayList<>();
    for (String type : attributeTypes(test.type())) {
      tests.add(
          new Syntax.Call(
              "attribute_type", List.of(operand, new Syntax.Literal(AttributeValue.s(type)))));
    }
    return tests.size() == 1 ? tests.getFirst() : new Syntax.Or(tests);
  }

  private static List<String> attributeTypes(String type) {
    return switch (type) {
      case "NULL" -> List.of("NULL");
      case "STRING" -> List.of("S");
      case "DECIMAL", "NUMERIC" -> List.of("N");
      case "BOOLEAN" -> List.of("BOOL");
      case "BLOB" -> List.of("B");
      case "LIST" -> List.of("L");
      case "STRUCT", "TUPLE" -> List.of("M");
      case "BAG" -> List.of("SS", "NS", "BS");
      default -> throw ServiceException.validation("Unsupported data type after IS: " + type);
    };
  }

  private Syntax predicate(Node.Call call) {
    if (!Functions.CONDITION.has(call) || isSize(call)) {
      throw Functions.CONDITION.refuse(call);
    }
    return new Syntax.Call(call.function(), call.arguments().stream().map(this::operand).toList());
  }

  private Syntax ordered(Node node, int depth) {
    Syntax operand = compared(node, depth);
    if (operand instanceof Syntax.ValuePlaceholder value) {
      values.markOrdered(value);
    }
    return operand;
  }

  /** Lowers one side of a comparison, which can itself be a condition. */
  private Syntax compared(Node node, int depth) {
    return switch (node) {
      case Node.Operation _, Node.TypeTest _ -> condition(node, depth);
      case Node.Call call when !isSize(call) -> predicate(call);
      default -> operand(node);
    };
  }

  private Syntax operand(Node node) {
    return node instanceof Node.Call call && isSize(call)
        ? new Syntax.Call("size", call.arguments().stream().map(this::pathOrValue).toList())
        : pathOrValue(node);
  }

  private Syntax pathOrValue(Node node) {
    if (node instanceof Node.Call call) {
      throw Functions.CONDITION.refuse(call);
    }
    return PathLowering.isPath(node) ? PathLowering.path(node) : values.value(node);
  }

  private static boolean isSize(Node.Call call) {
    return call.function().equals("size");
  }

  private static Syntax negateIf(boolean negated, Syntax condition) {
    return negated ? new Syntax.Not(condition) : condition;
  }
}
