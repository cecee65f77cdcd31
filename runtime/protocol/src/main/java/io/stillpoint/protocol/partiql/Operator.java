package io.stillpoint.protocol.partiql;

import org.jspecify.annotations.Nullable;

/** PartiQL's operators. One with a higher precedence binds more tightly. */
enum Operator {
  UNION(1, "Union"),
  EXCEPT(1, "Except"),
  INTERSECT(1, "Intersect"),
  OR(2, "Or"),
  AND(3, "And"),
  NOT(4, "Not"),
  EQUAL(5, "Eq"),
  UNEQUAL(5, "Ne"),
  IS(5, "IsType"),
  IN(5, "InCollection"),
  LESS(6, "Lt"),
  AT_MOST(6, "Lte"),
  GREATER(6, "Gt"),
  AT_LEAST(6, "Gte"),
  BETWEEN(6, "Between"),
  LIKE(6, "Like"),
  PLUS(7, "Plus"),
  MINUS(7, "Minus"),
  CONCATENATE(7, "Concat"),
  TIMES(8, "Times"),
  DIVIDE(8, "Divide"),
  MODULO(8, "Modulo"),
  POSITIVE(9, "Pos"),
  NEGATIVE(9, "Neg");

  private final int precedence;
  private final String typeName;

  Operator(int precedence, String typeName) {
    this.precedence = precedence;
    this.typeName = typeName;
  }

  /** Returns the operator that a token is after an operand, or null if it is none. */
  static @Nullable Operator infix(Token token) {
    return switch (token.spelling()) {
      case "UNION", "UNION ALL" -> UNION;
      case "EXCEPT", "EXCEPT ALL" -> EXCEPT;
      case "INTERSECT", "INTERSECT ALL" -> INTERSECT;
      case "OR" -> OR;
      case "AND" -> AND;
      case "=" -> EQUAL;
      case "<>" -> UNEQUAL;
      case "IS", "IS NOT" -> IS;
      case "IN", "NOT IN" -> IN;
      case "<" -> LESS;
      case "<=" -> AT_MOST;
      case ">" -> GREATER;
      case ">=" -> AT_LEAST;
      case "BETWEEN", "NOT BETWEEN" -> BETWEEN;
      case "LIKE", "NOT LIKE" -> LIKE;
      case "+" -> PLUS;
      case "-" -> MINUS;
      case "||" -> CONCATENATE;
      case "*" -> TIMES;
      case "/" -> DIVIDE;
      case "%" -> MODULO;
      default -> null;
    };
  }

  int precedence() {
    return precedence;
  }

  /** Returns what DynamoDB's errors call the operator. */
  String typeName() {
    return typeName;
  }
}
