package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.item.ItemSize;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax.Step;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Resolves one expression's placeholders for a request and records the attributes it references.
 */
final class Binding {
  private final ExpressionKind kind;
  private final Placeholders placeholders;
  private final List<String> attributes = new ArrayList<>();
  private final Set<String> nestedAttributes = new HashSet<>();
  private long weight;

  Binding(ExpressionKind kind, Placeholders placeholders) {
    this.kind = kind;
    this.placeholders = placeholders;
  }

  ServiceException invalid(String reason) {
    return kind.invalid(reason);
  }

  DocumentPath path(Syntax.Path path) {
    List<DocumentPath.Element> elements = new ArrayList<>(path.steps().size());
    for (Step step : path.steps()) {
      elements.add(element(step));
    }
    if (elements.size() > DocumentPath.MAX_DEPTH) {
      throw invalid(
          "The document path has too many nesting levels; nesting levels: " + elements.size());
    }
    DocumentPath bound = new DocumentPath(elements);
    weight++;
    attributes.add(bound.topLevel());
    if (bound.isNested()) {
      nestedAttributes.add(bound.topLevel());
    }
    return bound;
  }

  private DocumentPath.Element element(Step step) {
    if (step instanceof Step.Name name) {
      return new DocumentPath.Attribute(name.name());
    }
    if (step instanceof Step.NamePlaceholder name) {
      return new DocumentPath.Attribute(placeholders.name(kind, name.placeholder()));
    }
    return new DocumentPath.Index(Integer.parseInt(((Step.Index) step).digits()));
  }

  AttributeValue value(Syntax.Value value) {
    AttributeValue bound =
        value instanceof Syntax.Literal literal
            ? literal.value()
            : placeholders.value(kind, ((Syntax.ValuePlaceholder) value).placeholder());
    // One large value can be used hundreds of times, so the measuring must end.
    if (weight < Weighted.MAX) {
      weight += 1 + ItemSize.of(bound) / Weighted.BYTES_PER_UNIT;
    }
    return bound;
  }

  /** Returns the {@link Weighted#weight} of the operands resolved so far. */
  long weight() {
    return Math.min(weight, Weighted.MAX);
  }

  /** Returns the attributes referenced by the paths resolved so far. */
  ReferencedAttributes attributes() {
    return new ReferencedAttributes(attributes, nestedAttributes);
  }

  void requireOperandCount(Syntax.Call call, int expected) {
    if (call.arguments().size() != expected) {
      throw invalid(
          "Incorrect number of operands for operator or function; operator or function: "
              + call.function()
              + ", number of operands: "
              + call.arguments().size());
    }
  }

  DocumentPath requirePath(String function, Operand operand) {
    if (operand instanceof Operand.Reference reference) {
      return reference.path();
    }
    throw invalid(
        "Operator or function requires a document path; operator or function: " + function);
  }

  ServiceException incorrectOperand(String operator, String type) {
    return invalid(
        "Incorrect operand type for operator or function; operator or function: "
            + operator
            + ", operand type: "
            + type);
  }
}
