package io.stillpoint.protocol.partiql;

/**
 * Reads a statement in DynamoDB's two stages. The first parses all of PartiQL into a tree of {@link
 * Node}s. The second, lowering, turns that tree into a {@link Statement} and refuses what DynamoDB
 * lacks. So {@code SELECT * FROM t AS a WHERE} is a syntax error, not an unsupported alias.
 */
final class StatementParser {
  private StatementParser() {}

  static ParsedStatement parse(String text) {
    ExpressionParser parser = new ExpressionParser(new Tokens(text));
    Node tree = parser.statement();
    ValueLowering values = new ValueLowering();
    Statement statement = new StatementLowering(values).statement(tree);
    return new ParsedStatement(
        statement, values.templates(), values.ordered(), parser.parameterCount());
  }
}
