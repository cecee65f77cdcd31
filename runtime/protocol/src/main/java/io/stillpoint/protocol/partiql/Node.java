package io.stillpoint.protocol.partiql;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of the syntax tree of any PartiQL statement. In that language a statement is an expression
 * too. Of a form that DynamoDB lacks, the tree keeps only what the refusal names.
 */
sealed interface Node {
  /** Bounds the recursion of the parsers, and of everything that walks a lowered tree. */
  int MAX_DEPTH = 400;

  /** Returns the token at which an error about this node points. */
  Token token();

  /** Returns what DynamoDB's errors call a node of this type. */
  default String typeName() {
    return switch (this) {
      case Literal literal -> literal.token().is("MISSING") ? "Missing" : "Lit";
      case Parameter _ -> "Parameter";
      case Name _ -> "Id";
      case Path _ -> "Path";
      case Call _ -> "Call";
      case Operation operation -> operation.negated() ? "Not" : operation.operator().typeName();
      case TypeTest test -> test.negated() ? "Not" : "IsType";
      case Sequence sequence -> sequence.bag() ? "Bag" : "List";
      case Tuple _ -> "Struct";
      case Select _ -> "Select";
      case Modification _ -> "Dml";
      case Unsupported unsupported -> unsupported.name();
    };
  }

  /** A string, a number with its sign, a constant or an Ion value. */
  record Literal(Token token) implements Node {}

  /** A {@code ?}, with its index among the request's parameters. */
  record Parameter(Token token, int index) implements Node {}

  /** An identifier. Unlike in standard PartiQL, it is case-sensitive even without quotes. */
  record Name(Token token) implements Node {}

  /** An expression that is followed by one or more steps. */
  record Path(Token token, Node root, List<Step> steps) implements Node {}

  /**
   * {@code .name} or {@code [key]}.
   *
   * @param key a string literal for {@code .name}, and null for {@code *}
   */
  record Step(@Nullable Node key, boolean bracketed) {}

  /** A call of the function whose name is given in lower case. */
  record Call(Token token, String function, List<Node> arguments) implements Node {}

  /** An operator with its operands. A chain of AND or of OR is one operation. */
  record Operation(Token token, Operator operator, boolean negated, List<Node> operands)
      implements Node {}

  /** {@code operand IS [NOT] type}. */
  record TypeTest(Token token, Node operand, boolean negated, String type) implements Node {}

  /** A list or a bag. */
  record Sequence(Token token, boolean bag, List<Node> elements) implements Node {}

  /** {@code {name: value, ...}}. */
  record Tuple(Token token, List<Field> fields) implements Node {}

  /** One member of a tuple. */
  record Field(Node name, Node value) {}

  /** An expression or a statement that DynamoDB lacks, such as CASE or DROP TABLE. */
  record Unsupported(Token token, String name) implements Node {}

  /** A clause that DynamoDB lacks, such as GROUP BY. */
  record Clause(Token token, String name) {}

  /** A SELECT or PIVOT. The columns are empty for {@code *}. */
  record Select(
      Token token,
      List<Column> columns,
      Source source,
      @Nullable Node where,
      List<Order> orderBy,
      List<Clause> unsupported)
      implements Node {}

  /** One entry of a select list. */
  record Column(Node value, boolean aliased) {}

  /** One term of an ORDER BY clause. */
  record Order(Node key, boolean descending) {}

  /** What a statement reads or changes; of a join, its first part. */
  record Source(Node table, boolean aliased, boolean joined) {}

  /** An INSERT, UPDATE or DELETE. The source is null if the statement begins with a change. */
  record Modification(
      Token token,
      @Nullable Source source,
      List<Change> changes,
      @Nullable Node where,
      List<Returned> returning)
      implements Node {}

  /** One change of a modification. */
  sealed interface Change {
    /** {@code SET target = value}. */
    record Assign(Node target, Node value) implements Change {}

    /** {@code REMOVE target}. */
    record Remove(Node target) implements Change {}

    /** {@code INSERT INTO target VALUE item}. Without VALUE, the item is null. */
    record Insert(Node target, @Nullable Node item, List<Clause> unsupported) implements Change {}

    /** The removal of the items that the statement selects. */
    record Delete() implements Change {}
  }

  /** One entry of a RETURNING clause, such as {@code ALL OLD *}. The column is null for a star. */
  record Returned(Token version, @Nullable Node column) {}
}
