package io.stillpoint.protocol.expression;

import static io.stillpoint.protocol.expression.ExpressionKind.FILTER;
import static io.stillpoint.protocol.expression.Fixtures.assertRejected;
import static io.stillpoint.protocol.expression.TestBindings.bind;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the errors for conditions that parse but are invalid. The package documentation lists the
 * sources of the messages.
 */
@Tag("DDB-9")
class InvalidConditionTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a=a and whatever((:things)) > a | Invalid function name; function: whatever",
        "attRIbute_exIsts((views), #a) | Invalid function name; function: attRIbute_exIsts",
        "if_not_exists(a, a) = :n | The function is not allowed in a condition expression;"
            + " function: if_not_exists",
        "list_append(a, a) = :n | The function is not allowed in a condition expression; function:"
            + " list_append",
        "attribute_exists(views, #a) | Attribute name is a reserved keyword; reserved keyword:"
            + " views",
        ":a < abOrT | Attribute name is a reserved keyword; reserved keyword: abOrT",
        "a.b.status = :n | Attribute name is a reserved keyword; reserved keyword: status",
        "a[2147483648] = :n | List index is not within the allowable range; index: [2147483648]",
        "a[99999999999999999999999] = :n | List index is not within the allowable range; index:"
            + " [99999999999999999999999]",
        "attribute_exists(#Pictures.RearView, :a) and a=a | An expression attribute name used in"
            + " the document path is not defined; attribute name: #Pictures",
        "begins_with(Pictures.#RearView) | An expression attribute name used in the document path"
            + " is not defined; attribute name: #RearView",
        "(#P between :lo and :hi) and (#PC in (:cat1, :cat2)) | An expression attribute name used"
            + " in the document path is not defined; attribute name: #P",
        "begins_with(:hello, #a, #b) | An expression attribute value used in expression is not"
            + " defined; attribute value: :hello",
        ":_ > a | An expression attribute value used in expression is not defined; attribute value:"
            + " :_",
        "attribute_exists(:s) and a=a | Operator or function requires a document path; operator or"
            + " function: attribute_exists",
        "attribute_not_exists(size(:s)) | Operator or function requires a document path; operator"
            + " or function: attribute_not_exists",
        "attribute_type(a, :s) | Invalid attribute type name found; type: a, valid types:"
            + " {B,NULL,SS,BOOL,L,BS,N,NS,S,M}",
        "attribute_type(a, b) | Incorrect operand type for operator or function; operator or"
            + " function: attribute_type, operand type: {NS,SS,L,BS,N,M,B,BOOL,NULL,S}",
        "a BETWEEN :n AND :s | The BETWEEN operator requires same data type for lower and upper"
            + " bounds; lower bound operand: AttributeValue: {N:1}, upper bound operand:"
            + " AttributeValue: {S:a}",
        "a BETWEEN :b AND :s | The BETWEEN operator requires same data type for lower and upper"
            + " bounds; lower bound operand: AttributeValue: {B:java.nio.HeapByteBuffer[pos=0 lim=1"
            + " cap=1]}, upper bound operand: AttributeValue: {S:a}",
      })
  void rejectsInvalidCondition(String expression, String reason) {
    assertRejected("Invalid FilterExpression: " + reason, () -> bind(FILTER, expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a=a and attribute_exists((views), (#a)) > b | attribute_exists",
        "attribute_not_exists(things) > b | attribute_not_exists",
        "attribute_type(things, :a) > b | attribute_type",
        "begins_with(things, a) > b | begins_with",
        "contains(:things, c) > b | contains",
        "size(contains(a, b)) > a | contains",
        "size(things) | size",
        "a between b and attribute_exists(things) | attribute_exists",
        "a in (b, attribute_exists(things)) | attribute_exists",
        "NOT size(a) | size",
      })
  void rejectsMisplacedFunction(String expression, String function) {
    assertRejected(
        "Invalid FilterExpression: The function is not allowed to be used this way in an"
            + " expression; function: "
            + function,
        () -> bind(FILTER, expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "FILTER | attribute_exists(things, a) and a=a | attribute_exists | 2",
        "FILTER | attribute_type(things) | attribute_type | 1",
        "FILTER | begins_with(things, size(a), b) | begins_with | 3",
        "FILTER | contains(things) | contains | 1",
        "FILTER | size(things, a) > b | size | 2",
        "UPDATE | set a = if_not_exists(c) | if_not_exists | 1",
        "UPDATE | set a = list_append(c, c, c) | list_append | 3",
      })
  void rejectsWrongOperandCount(
      ExpressionKind kind, String expression, String function, int operands) {
    assertRejected(
        "Invalid "
            + kind.parameter()
            + ": Incorrect number of operands for operator or function; operator or function: "
            + function
            + ", number of operands: "
            + operands,
        () -> bind(kind, expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "FILTER | attribute_type(a, size(a)) and a=a | attribute_type | N",
        "FILTER | attribute_type(a, :bool) | attribute_type | BOOL",
        "FILTER | begins_with(a, size(a)) | begins_with | N",
        "FILTER | begins_with(:null, a) | begins_with | NULL",
        "FILTER | begins_with(a, :ss) | begins_with | SS",
        "FILTER | size(size(a)) > :n | size | N",
        "FILTER | attribute_not_exists(size(:n)) | size | N",
        "FILTER | size(:bool) > a | size | BOOL",
        "FILTER | a < :bool | < | BOOL",
        "FILTER | :l >= a | >= | L",
        "FILTER | a BETWEEN :ss AND :ss | BETWEEN | SS",
        "UPDATE | set a = list_append(:s, a) | list_append | S",
        "UPDATE | set a = list_append(a, :ns) | list_append | NS",
        "UPDATE | set a = a + :s | + | S",
        "UPDATE | set a = :bs - a | - | BS",
        "UPDATE | set a = a - :m | - | M",
      })
  void rejectsWrongOperandType(
      ExpressionKind kind, String expression, String operator, String type) {
    assertRejected(
        "Invalid "
            + kind.parameter()
            + ": Incorrect operand type for operator or function; operator or function: "
            + operator
            + ", operand type: "
            + type,
        () -> bind(kind, expression));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a = a AND #a = b AND :views > a | = | [a]",
        "#a <> a | <> | [a]",
        "((a=a) OR (a=a)) | = | [a]",
        "contains(ab.bc[1].a, ab.bc[1].#a) | contains | [ab, bc, [1], a]",
        "attribute_type(ab.bc[1].#a, ab.bc[1].a) | attribute_type | [ab, bc, [1], a]",
        "begins_with(ab.bc[1].a, ab.bc[1].#a) | begins_with | [ab, bc, [1], a]",
        "a IN (b, #a) | IN | [a]",
      })
  void rejectsComparisonOfPathWithItself(String expression, String operator, String path) {
    assertRejected(
        "Invalid FilterExpression: The first operand must be distinct from the remaining operands"
            + " for this operator or function; operator: "
            + operator
            + ", first operand: "
            + path,
        () -> bind(FILTER, expression));
  }
}
