package io.stillpoint.protocol.expression;

import static io.stillpoint.protocol.expression.ExpressionKind.FILTER;
import static io.stillpoint.protocol.expression.ExpressionKind.UPDATE;
import static io.stillpoint.protocol.expression.Fixtures.assertRejected;
import static io.stillpoint.protocol.expression.TestBindings.bind;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests syntax errors. The package documentation lists the sources of the messages. */
@Tag("DDB-9")
class SyntaxErrorTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "CONDITION  | a-b                    | -       | a-b",
        "KEY_CONDITION | a-b                 | -       | a-b",
        "UPDATE     | INVALID SYNTAX HERE    | INVALID | INVALID SYNTAX",
        "UPDATE     | ADD hits : incr        | :       | hits : incr",
        "UPDATE     | SET _123 = :n          | _       | SET _123",
        "UPDATE     | SET a = :n,            | <EOF>   | ,",
        "UPDATE     | SET                    | <EOF>   | SET",
        "UPDATE     | set a = b + c + d      | +       | c + d",
        "CONDITION  | ADD #a :n              | ADD     | ADD #a",
        "CONDITION  | foo                    | <EOF>   | foo",
        "CONDITION  | attribute_exists(a) AND NOT #c | <EOF> | #c",
        "CONDITION  | attribute_not_exists(  | <EOF>   | (",
        "FILTER     | contains (a, :s        | <EOF>   | :s",
        "FILTER     | (#a)                   | <EOF>   | )",
        "FILTER     | a = = :n               | =       | = = :n",
        "FILTER     | a = b c                | c       | b c",
        "FILTER     | a > ü                  | ü       | > ü",
        "FILTER     | a = \uD83D\uDE00 b     | \uD83D\uDE00 | = \uD83D\uDE00 b",
        "KEY_CONDITION | ()                  | )       | ()",
        "PROJECTION | a b                    | b       | a b",
        "PROJECTION | a,                     | <EOF>   | ,",
        "PROJECTION | a[#c]                  | #c      | [#c]",
      })
  void reportsUnexpectedToken(ExpressionKind kind, String expression, String token, String near) {
    assertRejected(
        "Invalid "
            + kind.parameter()
            + ": Syntax error; token: \""
            + token
            + "\", near: \""
            + near
            + "\"",
        () -> bind(kind, expression));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "things are not gonna be ok",
        "a > 4",
        "attribute_exists(Pictures-RearView)",
        "attribute_exists(\"Pictures.RearView\")",
        "attribute_exists(Pictures..RearView)",
        "attribute_exists(Pi#ctures.RearView)",
        "attribute_exists(asdf[a])",
        "a.:a < b.:b",
        "a in b, c",
        "a > between",
        "a in b",
        "a in (b,c,)",
        "(a)between(b.(c.d))and(c)",
        "(a)between(b.c.d)and((c)",
        "#$.b > a",
        "a > :things.stuff",
        "b[:a] > a",
        "b[#_] > a",
        "ü > a",
        "(a)between(b.c[4.5].#d)and(:a)",
        "size(a).b > a",
        "(size(a)).b > a",
        "size(a)[0] > a",
        "(size(a))[0] > a",
        "p=:p AND c!=:c",
        ":a",
        "a AND b = c",
        "(a OR b = c)",
        "a[01] = b",
        "_a = b",
        "attribute_exists()"
      })
  void rejectsMalformedCondition(String expression) {
    assertRejected(
        message ->
            assertTrue(message.startsWith("Invalid FilterExpression: Syntax error; "), message),
        () -> bind(FILTER, expression));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "whatever",
        "set a",
        "add a",
        "delete a",
        "set a=set",
        "remove a = b",
        "add a = b",
        "delete a = b",
        "delete a b",
        "delete a if_not_exist(b)",
        "add abort b",
        "add a if_not_exist(b)",
        "remove a b",
        "set a b",
        "set :a = b",
        "add :a b",
        "delete :a b",
        "remove :a",
        "set a = b / c",
        "set a = b * c",
        "set a[1] = \"eight\"",
        "set a[1] = 1",
        "SET a = if_not_exist(a, 100)",
        "SET if_not_exist(a, b) = a",
        "set (a = (b + c))",
        "set a = (b.c).d + e",
        "set a = (b.c)[0] + e",
        "set a = b + c + d",
        "set a = (b + c) + d",
        "SET c = if_not_exists(c, :n+:n)",
        "SET a = _f(b,c,d)",
        "SET # = :n",
        "set a = b,"
      })
  void rejectsMalformedUpdate(String expression) {
    assertRejected(
        message ->
            assertTrue(message.startsWith("Invalid UpdateExpression: Syntax error; "), message),
        () -> bind(UPDATE, expression));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "set a = (b + c)",
        "set a = ((b.c)+(:n))",
        "set a = (b)",
        "set a = ((b) - c)",
        "SET a = if_not_exists(a, b) + b",
        "SET a = if_not_exists(a, if_not_exists(a, b))",
        "set b = list_append(b, if_not_exists(a, :l))",
        "  sEt a=b\n\tremove\r\nc  "
      })
  void acceptsWellFormedUpdate(String expression) {
    assertDoesNotThrow(() -> bind(UPDATE, expression));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a=a and a > ((views))",
        "(a)between(((b.c)).d)and(c)",
        "a > whatever((:things), ((a)))",
        "a=a AND ((a=a AND a=a)) AND a=a",
        "a=a OR ((a=a OR a=a)) OR a=a",
        "a=a AND ((a=a AND (a=a AND a=a)))",
        "a=a OR ((a=a OR (a=a OR a=a)))",
        "((c=:c) AND ((p=:p)))"
      })
  void rejectsRedundantParentheses(String expression) {
    assertRejected(
        "Invalid FilterExpression: The expression has redundant parentheses;",
        () -> bind(FILTER, expression));
  }

  @ParameterizedTest
  @ValueSource(strings = {"", " ", " \r\n\t"})
  void rejectsBlankExpression(String blank) {
    for (ExpressionKind kind : EnumSet.complementOf(EnumSet.of(ExpressionKind.STATEMENT))) {
      assertRejected(
          "Invalid " + kind.parameter() + ": The expression can not be empty;",
          () -> bind(kind, blank));
    }
  }
}
