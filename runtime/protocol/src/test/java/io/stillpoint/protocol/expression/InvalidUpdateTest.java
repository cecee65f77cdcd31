package io.stillpoint.protocol.expression;

import static io.stillpoint.protocol.expression.ExpressionKind.UPDATE;
import static io.stillpoint.protocol.expression.Fixtures.assertRejected;
import static io.stillpoint.protocol.expression.TestBindings.bind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the errors for updates that parse but are invalid for every item. The package documentation
 * lists the sources of the messages.
 */
@Tag("DDB-9")
class InvalidUpdateTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "set #q = :c set abOrt = true | Attribute name is a reserved keyword; reserved keyword:"
            + " abOrt",
        "remove Absolute | Attribute name is a reserved keyword; reserved keyword: Absolute",
        "set #q = if_not_exist(:c) set c = d | Invalid function name; function: if_not_exist",
        "SET a = LIST_APPEND(:l, :l) | Invalid function name; function: LIST_APPEND",
        "set a = size(b) | The function is not allowed in an update expression; function: size",
        "set a = list_append(list_append(:l, :l), :l) | The function is not allowed to be used this"
            + " way in an expression; function: list_append",
        "set a = #q set c = :q | The \"SET\" section can only be used once in an update"
            + " expression;",
        "remove #q set a = b remove e | The \"REMOVE\" section can only be used once in an update"
            + " expression;",
        "SET #q = if_not_exists(:q) | An expression attribute name used in the document path is not"
            + " defined; attribute name: #q",
        "SET #a = if_not_exists(:q) | An expression attribute value used in expression is not"
            + " defined; attribute value: :q",
        "set a = if_not_exists(:s, c) | Operator or function requires a document path; operator or"
            + " function: if_not_exists",
        "set a = if_not_exists(if_not_exists(a, b), c) | Operator or function requires a document"
            + " path; operator or function: if_not_exists",
        "set b = list_append(:s, a), c = if_not_exists(a) add a.b :s | Incorrect operand type for"
            + " operator or function; operator: ADD, operand type: STRING, typeSet:"
            + " ALLOWED_FOR_ADD_OPERAND",
        "delete a.b :n | Incorrect operand type for operator or function; operator: DELETE, operand"
            + " type: NUMBER, typeSet: ALLOWED_FOR_DELETE_OPERAND",
        "add a.b :m | Incorrect operand type for operator or function; operator: ADD, operand type:"
            + " MAP, typeSet: ALLOWED_FOR_ADD_OPERAND",
      })
  void rejectsInvalidUpdate(String expression, String reason) {
    assertRejected("Invalid UpdateExpression: " + reason, () -> bind(UPDATE, expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "UPDATE | overlap | set d[1] = a, d.b = a, c[1].a = a, #c = if_not_exists(a) | [c, [1], a]"
            + " | [c]",
        "UPDATE | overlap | set c.b.#c = a, c = a, #d = a | [c, b, c] | [c]",
        "UPDATE | overlap | set a = b remove a, #c, #d | [a] | [a]",
        "UPDATE | overlap | set #c[3].#d = a, #c[3] = a | [c, [3], [3]] | [c, [3]]",
        "UPDATE | overlap | remove c, #c.a, #d | [c] | [c, a]",
        "UPDATE | conflict | set #c[3].#d = a, #c.#d[3] = if_not_exists(a) | [c, [3], [3]] | [c,"
            + " [3], [3]]",
        "UPDATE | conflict | remove a.#c set a[1] = #d | [a, c] | [a, [1]]",
        "PROJECTION | overlap | a, a | [a] | [a]",
        "PROJECTION | overlap | a, a.b[2].c | [a] | [a, b, [2], c]",
        "PROJECTION | conflict | a.b, a[1] | [a, b] | [a, [1]]",
      })
  void rejectsOverlappingAndConflictingPaths(
      ExpressionKind kind, String problem, String expression, String one, String two) {
    assertRejected(
        "Invalid "
            + kind.parameter()
            + ": Two document paths "
            + problem
            + " with each other; must remove or rewrite one of these paths; path one: "
            + one
            + ", path two: "
            + two,
        () -> bind(kind, expression));
  }
}
