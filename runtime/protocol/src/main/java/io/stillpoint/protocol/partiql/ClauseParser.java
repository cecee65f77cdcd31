package io.stillpoint.protocol.partiql;

import static java.util.Objects.requireNonNull;

import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.expression.Syntax;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Parses paths, conditions and assignments into the syntax trees of the equivalent expressions. */
record ClauseParser(Tokens tokens, ValueParser values) {
  private static final Set<String> KEYWORDS =
      Set.of(
          "SELECT FROM WHERE ORDER BY INSERT INTO VALUE UPDATE SET REMOVE DELETE RETURNING AND OR NOT IN IS BETWEEN MISSING NULL TRUE FALSE"
              .split(" "));
  private static final Set<String> COMPARATORS = Set.of("=", "<>", "!=", "<", "<=", ">", ">=");
  private static final Set<String> PREDICATE_FUNCTIONS =
      Set.of(
          "BEGINS_WITH", "CONTAINS", "ATTRIBUTE_TYPE", "ATTRIBUTE_EXISTS", "ATTRIBUTE_NOT_EXISTS");
  private static final Set<String> CONDITION_FUNCTIONS = Set.of("SIZE");
  private static final Set<String> UPDATE_FUNCTIONS = Set.of("LIST_APPEND", "IF_NOT_EXISTS");
  private static final Pattern LIST_INDEX = Pattern.compile("[0-9]{1,9}");

  /**
   * The words that can follow a condition. IS cannot: IS BAG repeats its operand three times, so
   * nesting it would take exponential memory.
   */
  private static final Set<String> WORD_OPERATORS = Set.of("IN", "NOT", "BETWEEN");

  /** The DynamoDB types for each of PartiQL's type names. */
  private static final Map<String, List<String>> TYPES =
      Map.ofEntries(
          Map.entry("NULL", List.of("NULL")),
          Map.entry("STRING", List.of("S")),
          Map.entry("DECIMAL", List.of("N")),
          Map.entry("NUMERIC", List.of("N")),
          Map.entry("BOOL", List.of("BOOL")),
          Map.entry("BOOLEAN", List.of("BOOL")),
          Map.entry("BLOB", List.of("B")),
          Map.entry("LIST", List.of("L")),
          Map.entry("STRUCT", List.of("M")),
          Map.entry("TUPLE", List.of("M")),
          Map.entry("BAG", List.of("SS", "NS", "BS")));

  /** Parses an identifier. Unlike in standard PartiQL, it is case-sensitive even without quotes. */
  String name() {
    if (!tokens.is(Tokens.Type.QUOTED_NAME)
        && (!tokens.is(Tokens.Type.WORD) || tokens.isIn(KEYWORDS))) {
      throw tokens.expected("a name (put a keyword in double quotes)");
    }
    return nonEmpty(tokens.next());
  }

  private static String nonEmpty(String name) {
    if (name.isEmpty()) {
      throw ServiceException.validation("Path component cannot be an empty string");
    }
    return name;
  }

  Syntax.Path path() {
    List<Syntax.Step> steps = new ArrayList<>(List.of(new Syntax.Step.Name(name())));
    while (tokens.is(".") || tokens.is("[")) {
      steps.add(
          tokens.accept(".")
              ? new Syntax.Step.Name(name())
              : tokens.enclosed("[", "]", this::subscript));
    }
    return new Syntax.Path(steps);
  }

  private Syntax.Step subscript() {
    if (tokens.is(Tokens.Type.STRING)) {
      return new Syntax.Step.Name(nonEmpty(tokens.next()));
    }
    if (!tokens.is(Tokens.Type.NUMBER)) {
      throw tokens.expected("a list index or a string");
    }
    String digits = tokens.next();
    if (!LIST_INDEX.matcher(digits).matches()) {
      throw ServiceException.validation(
          "List index is not within the allowable range; index: [" + digits + "]");
    }
    return new Syntax.Step.Index(digits);
  }

  Syntax condition() {
    List<Syntax> parts = tokens.separated("OR", this::conjunction);
    return parts.size() == 1 ? parts.get(0) : new Syntax.Or(parts);
  }

  /** Parses a conjunction, merging any that are nested in it. */
  private Syntax conjunction() {
    List<Syntax> parts = new ArrayList<>();
    do {
      parts.addAll(WhereClause.conjuncts(negation()));
    } while (tokens.accept("AND"));
    return parts.size() == 1 ? parts.get(0) : new Syntax.And(parts);
  }

  private Syntax negation() {
    boolean negated = false;
    while (tokens.accept("NOT")) {
      negated = !negated;
    }
    return negateIf(negated, predicate());
  }

  private Syntax predicate() {
    boolean isCondition = tokens.is("(") || isAtPredicateCall();
    Syntax left = tokens.is("(") ? tokens.enclosed("(", ")", this::condition) : conditionOperand();
    if (isCondition && !tokens.isIn(COMPARATORS) && !tokens.isIn(WORD_OPERATORS)) {
      return left;
    }
    if (tokens.isIn(COMPARATORS)) {
      return new Syntax.Comparison(tokens.next().replace("!=", "<>"), left, conditionOperand());
    }
    if (tokens.accept("IS")) {
      return negateIf(tokens.accept("NOT"), typeTest(left));
    }
    return negateIf(tokens.accept("NOT"), membership(left));
  }

  private Syntax typeTest(Syntax operand) {
    if (tokens.accept("MISSING")) {
      return new Syntax.Call("attribute_not_exists", List.of(operand));
    }
    if (!tokens.isIn(TYPES.keySet())) {
      throw tokens.expected("MISSING or one of the types " + new TreeSet<>(TYPES.keySet()));
    }
    List<Syntax> tests = new ArrayList<>();
    for (String type : requireNonNull(TYPES.get(tokens.next().toUpperCase(Locale.ROOT)))) {
      tests.add(
          new Syntax.Call(
              "attribute_type", List.of(operand, new Syntax.Literal(AttributeValue.s(type)))));
    }
    return tests.size() == 1 ? tests.get(0) : new Syntax.Or(tests);
  }

  private Syntax membership(Syntax operand) {
    if (tokens.accept("BETWEEN")) {
      Syntax lower = conditionOperand();
      tokens.expect("AND");
      return new Syntax.Between(operand, lower, conditionOperand());
    }
    if (!tokens.accept("IN")) {
      throw tokens.expected("a comparison, BETWEEN, IN or IS");
    }
    Supplier<List<Syntax>> candidates = () -> tokens.separated(",", this::conditionOperand);
    return new Syntax.In(
        operand,
        tokens.is("(")
            ? tokens.enclosed("(", ")", candidates)
            : tokens.enclosed("[", "]", candidates));
  }

  private static Syntax negateIf(boolean negated, Syntax condition) {
    return negated ? new Syntax.Not(condition) : condition;
  }

  private Syntax conditionOperand() {
    return isAtPredicateCall() ? call(CONDITION_FUNCTIONS) : operand(CONDITION_FUNCTIONS);
  }

  private boolean isAtPredicateCall() {
    return tokens.isCall() && tokens.isIn(PREDICATE_FUNCTIONS);
  }

  private Syntax operand(Set<String> functions) {
    if (values.isAtValue()) {
      return values.placeholder();
    }
    if (tokens.is("(")) {
      return tokens.enclosed("(", ")", () -> operand(functions));
    }
    if (!tokens.isCall()) {
      return path();
    }
    if (!tokens.isIn(functions)) {
      throw ServiceException.validation(
          "The function is unknown or not allowed in this position; function: " + tokens.next());
    }
    // As in an UpdateExpression, list_append cannot be nested. That bounds the size of its result.
    return call(tokens.is("SIZE") ? Set.of() : Set.of("IF_NOT_EXISTS"));
  }

  private Syntax call(Set<String> argumentFunctions) {
    return new Syntax.Call(
        tokens.next().toLowerCase(Locale.ROOT),
        tokens.list("(", ")", () -> operand(argumentFunctions)));
  }

  /** Parses one or more SET and REMOVE clauses. */
  Syntax.Update update() {
    List<Syntax.Clause> clauses = new ArrayList<>();
    do {
      if (tokens.accept("REMOVE")) {
        clauses.addAll(tokens.separated(",", () -> clause(Syntax.ClauseKind.REMOVE, path(), null)));
      } else {
        tokens.expect("SET");
        clauses.addAll(tokens.separated(",", this::assignment));
      }
    } while (tokens.is("SET") || tokens.is("REMOVE"));
    return new Syntax.Update(clauses);
  }

  private Syntax.Clause assignment() {
    Syntax.Path target = path();
    tokens.expect("=");
    if (!tokens.isCall() || !(tokens.is("SET_ADD") || tokens.is("SET_DELETE"))) {
      return clause(Syntax.ClauseKind.SET, target, sum());
    }
    Syntax.ClauseKind kind =
        tokens.next().equalsIgnoreCase("SET_ADD")
            ? Syntax.ClauseKind.ADD
            : Syntax.ClauseKind.DELETE;
    tokens.expect("(");
    if (!path().equals(target)) {
      throw ServiceException.validation(
          "SET_%1$s changes a set in place, so write the same path twice: SET a = SET_%1$s(a, ?)"
              .formatted(kind));
    }
    return clause(kind, target, tokens.enclosed(",", ")", values::setPlaceholder));
  }

  private Syntax sum() {
    Syntax left = tokens.is("(") ? tokens.enclosed("(", ")", this::sum) : operand(UPDATE_FUNCTIONS);
    return tokens.is("+") || tokens.is("-")
        ? new Syntax.Arithmetic(tokens.next(), left, operand(UPDATE_FUNCTIONS))
        : left;
  }

  private static Syntax.Clause clause(
      Syntax.ClauseKind kind, Syntax.Path target, @Nullable Syntax value) {
    return new Syntax.Clause(kind, List.of(new Syntax.Action(target, value)));
  }
}
