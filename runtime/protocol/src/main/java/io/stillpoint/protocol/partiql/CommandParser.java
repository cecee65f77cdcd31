package io.stillpoint.protocol.partiql;

/** Parses CREATE, DROP and EXEC. DynamoDB runs none of them, but reports their syntax errors. */
record CommandParser(Tokens tokens, ExpressionParser expressions) {
  private static final String NO_NAME = "Expected identifier!";

  Node command() {
    Token keyword = tokens.next();
    if (keyword.is("EXEC")) {
      procedureCall();
      return new Node.Unsupported(keyword, "Exec");
    }
    if (tokens.accept("TABLE")) {
      tokens.name(NO_NAME);
    } else {
      tokens.expect("INDEX", "Unexpected token following " + keyword.text());
      if (keyword.is("CREATE")) {
        createIndex();
      } else {
        dropIndex();
      }
    }
    if (!tokens.isAtEnd()) {
      throw Refusals.malformed("Unexpected tokens after " + keyword.text() + " statement!");
    }
    return new Node.Unsupported(keyword, "Ddl");
  }

  private void createIndex() {
    tokens.expect("ON", "Expected ON");
    tokens.name("Index target must be an identifier");
    tokens.expect("(", "Expected parenthesis for keys");
    tokens.separated(expressions::simplePath);
    tokens.expect(")");
  }

  private void dropIndex() {
    tokens.name(NO_NAME);
    tokens.expect("ON", "Expected ON");
    tokens.name("Table target must be an identifier");
  }

  private void procedureCall() {
    if (tokens.is(Token.Kind.END)) {
      throw Refusals.malformed("No stored procedure provided");
    }
    if (tokens.anyRemaining(token -> token.is("EXEC"))) {
      throw Refusals.malformed("EXEC call found at unexpected location");
    }
    tokens.next();
    if (tokens.is("(")) {
      throw Refusals.malformed("Unexpected LEFT_PAREN found following stored procedure call");
    }
    if (!tokens.is(Token.Kind.END)) {
      tokens.separated(expressions::expression);
    }
  }
}
