package io.stillpoint.protocol.partiql;

import io.stillpoint.protocol.partiql.Token.Kind;
import java.util.ArrayList;
import java.util.List;

/**
 * Parses PartiQL's operators, paths and literals by precedence climbing. Other parsers take the
 * forms that begin with a keyword, and call back for their operands.
 */
final class ExpressionParser {
  private final Tokens tokens;
  private final List<Node> commands = new ArrayList<>();
  private int parameterCount;
  private int depth;

  ExpressionParser(Tokens tokens) {
    this.tokens = tokens;
  }

  /** Parses all tokens as one statement. */
  Node statement() {
    Node root = expression();
    if (!tokens.isAtEnd()) {
      throw Refusals.malformed(
          tokens.is(";")
              ? "Unexpected token after semicolon. (Only one query is allowed.)"
              : "Unexpected token after expression");
    }
    for (Node command : commands) {
      if (!command.token().equals(root.token()) || root instanceof Node.Path) {
        throw Refusals.malformed(
            "Keyword "
                + FunctionParser.nameOf(command.token())
                + " only expected at the top level in the query");
      }
    }
    return root;
  }

  int parameterCount() {
    return parameterCount;
  }

  Node expression() {
    return above(0);
  }

  /** Parses an expression within a SELECT, which leaves UNION and its like to the whole query. */
  Node clauseExpression() {
    return above(Operator.UNION.precedence());
  }

  /** Parses one or more expressions and the bracket that closes them. */
  List<Node> expressionsUntil(String close) {
    List<Node> elements = tokens.separated(this::expression);
    tokens.expect(close);
    return elements;
  }

  /** Parses an expression whose operators have a higher precedence than the given one. */
  Node above(int precedence) {
    if (++depth > Node.MAX_DEPTH) {
      throw Refusals.tooDeep(Node.MAX_DEPTH);
    }
    Node left = prefixed();
    for (Operator operator = Operator.infix(tokens.peek());
        operator != null && operator.precedence() > precedence;
        operator = Operator.infix(tokens.peek())) {
      left = operation(left, operator);
    }
    depth--;
    return left;
  }

  private Node operation(Node left, Operator operator) {
    Token token = tokens.next();
    boolean negated = token.text().contains("NOT");
    if (operator == Operator.IS) {
      return new Node.TypeTest(token, left, negated, new TypeParser(tokens, this).type());
    }
    List<Node> operands = new ArrayList<>();
    operands.add(left);
    operands.add(operator == Operator.IN ? candidates() : rightOperand(operator));
    if (operator == Operator.AND || operator == Operator.OR) {
      while (tokens.accept(token.text())) {
        operands.add(rightOperand(operator));
      }
    } else if (operator == Operator.BETWEEN) {
      operands.add(thirdOperand(operator, "AND"));
    } else if (operator == Operator.LIKE && tokens.is("ESCAPE")) {
      operands.add(thirdOperand(operator, "ESCAPE"));
    }
    return new Node.Operation(token, operator, negated, operands);
  }

  /** After IN, parentheses make a list even of one element. */
  private Node candidates() {
    return tokens.is("(") && !tokens.peek(1).is("SELECT") && !tokens.peek(1).is("VALUES")
        ? new Node.Sequence(tokens.next(), false, expressionsUntil(")"))
        : rightOperand(Operator.IN);
  }

  private Node rightOperand(Operator operator) {
    if (tokens.is(Kind.END)) {
      throw Refusals.malformed("Missing right-hand side expression of infix operator");
    }
    return above(operator.precedence());
  }

  private Node thirdOperand(Operator operator, String keyword) {
    tokens.expect(keyword);
    if (tokens.isAtEnd()) {
      throw Refusals.malformed("Expected expression after " + keyword);
    }
    return above(operator.precedence());
  }

  private Node prefixed() {
    return switch (tokens.peek().spelling()) {
      case "NOT" -> unary(Operator.NOT);
      case "+" -> unary(Operator.POSITIVE);
      case "-" -> unary(Operator.NEGATIVE);
      default -> steps(term(), false);
    };
  }

  /** Parses a prefix operation. A sign before a number becomes part of that number. */
  private Node unary(Operator operator) {
    Token token = tokens.next();
    Node operand = above(operator.precedence());
    if (operator == Operator.NOT
        || !(operand instanceof Node.Literal(Token number) && number.kind() == Kind.NUMBER)) {
      return new Node.Operation(token, operator, false, List.of(operand));
    }
    if (operator == Operator.POSITIVE) {
      return operand;
    }
    String text = number.text();
    return new Node.Literal(number.withText(text.startsWith("-") ? text.substring(1) : "-" + text));
  }

  /** Parses a path that can be changed: a name, followed by steps without wildcards. */
  Node simplePath() {
    return steps(new Node.Name(tokens.name("Expected identifier for simple path")), true);
  }

  private Node steps(Node root, boolean simple) {
    if (!tokens.is(".") && !tokens.is("[")) {
      return root;
    }
    List<Node.Step> steps = new ArrayList<>();
    while (tokens.is(".") || tokens.is("[")) {
      steps.add(tokens.next().is(".") ? member(simple) : subscript(simple));
    }
    return new Node.Path(root.token(), root, steps);
  }

  private Node.Step member(boolean simple) {
    if (!tokens.accept("*")) {
      Token name = tokens.name("Invalid path dot component");
      Token key = new Token(Kind.STRING, name.text(), name.statement(), name.start(), name.end());
      return new Node.Step(new Node.Literal(key), false);
    }
    if (simple) {
      throw Refusals.malformed("Invalid path dot component for simple path");
    }
    return new Node.Step(null, false);
  }

  private Node.Step subscript(boolean simple) {
    Node key = tokens.accept("*") ? null : expression();
    tokens.expect("]");
    if (simple && !(key instanceof Node.Literal || key instanceof Node.Name)) {
      throw Refusals.malformed("Invalid path component for simple path");
    }
    return new Node.Step(key, true);
  }

  private Node term() {
    Token token = tokens.peek();
    return switch (token.kind()) {
      case STRING, NUMBER, ION, CONSTANT -> new Node.Literal(tokens.next());
      case NAME ->
          tokens.peek(1).is("(")
              ? new FunctionParser(tokens, this).call()
              : new Node.Name(tokens.next());
      case KEYWORD -> keywordTerm(token);
      case OPERATOR -> {
        tokens.expect("@", "Unexpected operator");
        yield new Node.Name(tokens.name("Identifier must follow @-operator"));
      }
      case SEPARATOR, END -> punctuatedTerm(tokens.next());
    };
  }

  private Node keywordTerm(Token keyword) {
    return switch (keyword.text()) {
      case "SELECT", "PIVOT" -> new QueryParser(tokens, this).query();
      case "INSERT INTO", "SET", "REMOVE", "UPDATE", "DELETE", "FROM" ->
          command(new ModificationParser(tokens, this).modification());
      case "CREATE", "DROP", "EXEC" -> command(new CommandParser(tokens, this).command());
      default -> new FunctionParser(tokens, this).builtIn();
    };
  }

  /** Notes a node that is valid only as the whole statement. */
  private Node command(Node command) {
    commands.add(command);
    return command;
  }

  private Node punctuatedTerm(Token token) {
    return switch (token.text()) {
      case "?" -> new Node.Parameter(token, parameterCount++);
      case "(" -> {
        List<Node> elements = expressionsUntil(")");
        yield elements.size() == 1 ? elements.get(0) : new Node.Sequence(token, false, elements);
      }
      case "[" -> new Node.Sequence(token, false, elementsUntil("]"));
      case "<<" -> new Node.Sequence(token, true, elementsUntil(">>"));
      case "{" -> {
        List<Node.Field> fields = tokens.is("}") ? List.of() : tokens.separated(this::field);
        tokens.expect("}");
        yield new Node.Tuple(token, fields);
      }
      default -> throw Refusals.malformed("Unexpected term");
    };
  }

  /** Like {@link #expressionsUntil}, but there may be none. */
  List<Node> elementsUntil(String close) {
    return tokens.accept(close) ? List.of() : expressionsUntil(close);
  }

  private Node.Field field() {
    Node name = expression();
    tokens.expect(":");
    return new Node.Field(name, expression());
  }
}
