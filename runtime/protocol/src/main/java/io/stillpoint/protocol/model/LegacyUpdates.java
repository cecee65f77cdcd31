package io.stillpoint.protocol.model;

import static io.stillpoint.protocol.validation.Shape.member;
import static io.stillpoint.protocol.validation.Shape.string;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Expression;
import io.stillpoint.protocol.expression.Syntax;
import io.stillpoint.protocol.expression.Syntax.Clause;
import io.stillpoint.protocol.expression.Syntax.ClauseKind;
import io.stillpoint.protocol.validation.Constraint;
import io.stillpoint.protocol.validation.Shape;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Translates AttributeUpdates to a syntax tree (API Reference, AttributeValueUpdate). */
final class LegacyUpdates {
  static final Shape.Member ATTRIBUTE_UPDATES =
      member(
          "AttributeUpdates",
          Shape.map(
              Shape.element(
                  "AttributeValueUpdate",
                  string("Action", Constraint.oneOf("ADD", "DELETE", "PUT")),
                  member("Value", Shape.Attribute.VALUE)),
              Shape.PACKAGE + "AttributeValueUpdate"));

  private LegacyUpdates() {}

  /** Returns a request's update in either style, or null if it has no actions. */
  static @Nullable Expression update(Input input) {
    Map<String, Input> updates = input.structMap("AttributeUpdates");
    if (updates == null || updates.isEmpty()) {
      return Expression.of(input.text("UpdateExpression"));
    }
    List<Clause> clauses = new ArrayList<>();
    updates.forEach((name, update) -> clauses.add(translate(Parameters.legacyPath(name), update)));
    return new Expression.Tree(new Syntax.Update(clauses));
  }

  private static Clause translate(Syntax.Path target, Input update) {
    String action = Objects.requireNonNullElse(update.text("Action"), "PUT");
    if (!update.has("Value")) {
      if (!action.equals("DELETE")) {
        throw ServiceException.invalidParameter(
            "Only DELETE action is allowed when no attribute value is specified");
      }
      return clause(ClauseKind.REMOVE, target, null, null);
    }
    Syntax.Literal value =
        new Syntax.Literal(AttributeValues.decode(update.requiredStruct("Value").object()));
    return switch (action) {
      case "ADD" -> add(target, value);
      case "DELETE" -> delete(target, value);
      default -> clause(ClauseKind.SET, target, value, null);
    };
  }

  private static Clause add(Syntax.Path target, Syntax.Literal value) {
    AttributeValue.Type type = value.value().type();
    return switch (type) {
      case N, SS, NS, BS -> clause(ClauseKind.ADD, target, value, type);
      case L -> {
        // Unlike the ADD of expressions, this action appends to a list.
        Syntax empty = new Syntax.Literal(new AttributeValue.L(List.of()));
        Syntax current = new Syntax.Call("if_not_exists", List.of(target, empty));
        yield clause(
            ClauseKind.SET, target, new Syntax.Call("list_append", List.of(current, value)), type);
      }
      default ->
          throw ServiceException.invalidParameter(
              "ADD action is not supported for the type " + type);
    };
  }

  private static Clause delete(Syntax.Path target, Syntax.Literal value) {
    AttributeValue.Type type = value.value().type();
    return switch (type) {
      case SS, NS, BS -> clause(ClauseKind.DELETE, target, value, type);
      default ->
          throw ServiceException.invalidParameter(
              "DELETE action with value is not supported for the type " + type);
    };
  }

  private static Clause clause(
      ClauseKind kind,
      Syntax.Path target,
      @Nullable Syntax value,
      AttributeValue.@Nullable Type targetType) {
    return new Clause(kind, List.of(new Syntax.Action(target, value, targetType)));
  }
}
