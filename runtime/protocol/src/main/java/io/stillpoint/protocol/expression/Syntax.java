package io.stillpoint.protocol.expression;

import io.stillpoint.format.item.AttributeValue;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of an expression's syntax tree. Trees are immutable and keep placeholders unresolved, so
 * requests with the same expression text can share one.
 *
 * <p>Operands and conditions share this type because the parser cannot tell them apart with bounded
 * lookahead: {@code (a) = :v} and {@code (a = :v)} both begin with {@code (a}.
 */
public sealed interface Syntax {
  /** A document path such as {@code a.#b[3]}. */
  record Path(List<Step> steps) implements Syntax {
    public Path {
      steps = List.copyOf(steps);
    }

    /** Returns the path of a top-level attribute, whatever characters its name contains. */
    public static Path of(String attribute) {
      return new Path(List.of(new Step.Name(attribute)));
    }
  }

  /** One step of a document path. */
  sealed interface Step {
    /** A literal attribute name. */
    record Name(String name) implements Step {}

    /** A reference to ExpressionAttributeNames, such as {@code #n}. */
    record NamePlaceholder(String placeholder) implements Step {}

    /** A list index, kept as text because its range is validated after parsing. */
    record Index(String digits) implements Step {}
  }

  /** A constant operand. */
  sealed interface Value extends Syntax {}

  /** A reference to ExpressionAttributeValues, such as {@code :v}. */
  record ValuePlaceholder(String placeholder) implements Value {}

  /** A value that is part of the tree. Expression text cannot contain one. */
  record Literal(AttributeValue value) implements Value {}

  /** A function call, used as a condition or as an operand. */
  record Call(String function, List<Syntax> arguments) implements Syntax {
    public Call {
      arguments = List.copyOf(arguments);
    }
  }

  /** {@code left + right} or {@code left - right}. */
  record Arithmetic(String operator, Syntax left, Syntax right) implements Syntax {}

  /** A comparison with one of {@code = <> < <= > >=}. */
  record Comparison(String operator, Syntax left, Syntax right) implements Syntax {}

  /** {@code operand BETWEEN lower AND upper}. */
  record Between(Syntax operand, Syntax lower, Syntax upper) implements Syntax {}

  /** {@code operand IN (candidates)}. */
  record In(Syntax operand, List<Syntax> candidates) implements Syntax {
    public In {
      candidates = List.copyOf(candidates);
    }
  }

  /** The conjunction of one or more conditions. */
  record And(List<Syntax> parts) implements Syntax {
    public And {
      parts = List.copyOf(parts);
    }
  }

  /** The disjunction of one or more conditions. */
  record Or(List<Syntax> parts) implements Syntax {
    public Or {
      parts = List.copyOf(parts);
    }
  }

  /** The negation of a condition. */
  record Not(Syntax part) implements Syntax {}

  /** The root of an UpdateExpression, with its clauses in text order. */
  record Update(List<Clause> clauses) implements Syntax {
    public Update {
      clauses = List.copyOf(clauses);
    }
  }

  /** The keywords that open a clause of an UpdateExpression. */
  enum ClauseKind {
    SET,
    REMOVE,
    ADD,
    DELETE
  }

  /** One clause: a keyword and its actions. */
  record Clause(ClauseKind kind, List<Action> actions) {
    public Clause {
      actions = List.copyOf(actions);
    }
  }

  /**
   * One action of a clause.
   *
   * @param value what to set, add or delete; null for REMOVE
   * @param targetType the type that the target must have if it exists, or null for no such check
   */
  record Action(Path target, @Nullable Syntax value, AttributeValue.@Nullable Type targetType) {
    public Action(Path target, @Nullable Syntax value) {
      this(target, value, null);
    }
  }

  /** The root of a ProjectionExpression. */
  record Projected(List<Path> paths) implements Syntax {
    public Projected {
      paths = List.copyOf(paths);
    }
  }
}
