package io.stillpoint.protocol.partiql;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.StatementRequest;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the refusals that do not depend on a table. */
@Tag("DDB-7")
class StatementRefusalTest {
  private static BoundStatement bind(String text, String... numbers) {
    List<Json.Obj> parameters =
        Stream.of(numbers).map(number -> new Json.Obj(Map.of("N", new Json.Str(number)))).toList();
    return new StatementCache().bind(new StatementRequest(text, parameters, false, false));
  }

  private static void assertRefused(String ending, String text, String... numbers) {
    String message =
        String.valueOf(
            assertThrows(ServiceException.class, () -> bind(text, numbers).projection())
                .getMessage());
    assertTrue(message.endsWith(ending), message);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      textBlock =
          """
          SELECT * FROM Shop s WHERE | processed: Unexpected term
          SELECT box.left FROM Shop | processed: Invalid path dot component
          SELECT * FROM Shop WHERE user = 1 | processed: Unexpected keyword
          SELECT * FROM Shop s | Aliasing is not supported
          SELECT a AS b FROM Shop | Aliasing is not supported
          SELECT * FROM Shop, Stock | single table or index is supported
          SELECT * FROM Shop LIMIT 10 | Unsupported clause: LIMIT at 1:26:2
          SELECT DISTINCT a FROM Shop | Unsupported clause: DISTINCT at 1:8:8
          SELECT count(*) FROM Shop | Unexpected path component at 1:8:5
          SELECT a[*] FROM Shop | Invalid use of * in select list
          SELECT a.* FROM Shop | Unexpected path component at 1:8:1
          SELECT * FROM Shop.a.b | at most 2 components in the FROM clause
          SELECT * FROM "arn:aws:dynamodb:us-east-1:000000000000:table/Shop" | '-', '_', '.'.
          SELECT * FROM Shop WHERE a LIKE 'b' | Unsupported operation: Like
          SELECT * FROM Shop WHERE Upper(a) = 'B' | Unrecognized function: upper at 1:26:5
          SELECT * FROM Shop WHERE a BETWEEN 1 AND [] | BETWEEN, operand type: L
          SELECT * FROM Shop WHERE a = {'b': [0, 9e200]} | supported range under root.b[1]
          SELECT * FROM Shop WHERE a = `1` | Unsupported data type: Ion under key root at 1:30:3
          DELETE FROM Shop.byG WHERE a = 1 | This operation is not supported on an index
          DELETE FROM Shop WHERE a = 1 RETURNING ALL OLD b | * is allowed at 1:40:3
          UPDATE Shop SET a = [1, ?] | Parameter under key root[1] at 1:25:1
          UPDATE Shop SET a = <<?>> | either numbers or strings in bags at 1:23:1
          UPDATE Shop SET a = <<1, 'b'>> | either numbers or strings in bags at 1:26:3
          UPDATE Shop SET a = set_delete(a, 1) | must be a value with type SET at 1:32:1
          UPDATE Shop SET a = list_append(list_append(a, a), a) | function: list_append
          UPDATE Shop INSERT INTO a VALUE 1 | Unsupported operation: Dml
          SET a = 1 | Unsupported operation: Dml
          INSERT INTO Shop VALUE {'a': Paris} | Unsupported data type: Paris under key root at 1:30:5
          INSERT INTO Shop VALUE {'a': [{1.5: 1}]} | Actual type: DECIMAL under root[0] at 1:32:3
          INSERT INTO Shop VALUE {} ON CONFLICT WHERE a DO NOTHING | ON CONFLICT at 1:27:2
          """)
  void refusesWhatDynamoDbLacks(String statement, String ending) {
    assertRefused(ending, statement);
  }

  @Test
  void countsPositionsInLinesAndCodePoints() {
    assertRefused("function: f at 3:13:1", "SELECT *\r\nFROM Shop\nWHERE '𝄞' = f(a)");
  }

  @ParameterizedTest
  @CsvSource({
    "5e3000000000, numeric value: 5e3000000000",
    "0.25e-2147483646, numeric value: 0.25e-2147483646",
    "25e2147483646, smaller than supported range",
    "2e2147483646, larger than supported range"
  })
  void reportsTheFirstInvalidParameterBeforeTheStatement(String number, String ending) {
    assertRefused(ending, "SELECT", "1", number, "x");
  }

  @ParameterizedTest
  @ValueSource(strings = {"(", "NOT ", "- ", "CASE ", "SELECT ", "FROM ", "a=", "SET a="})
  void boundsTheDepthOfConditions(String repeated) {
    assertRefused("levels of nesting", "SELECT * FROM Shop WHERE " + repeated.repeat(1_000) + "1");
  }

  @Test
  void boundsTheDepthOfSums() {
    assertRefused("levels of nesting", "UPDATE Shop SET a = " + "1+".repeat(4_000) + "1");
  }

  @Test
  void readsEverySpellingOfCandidatesAlike() {
    for (String candidates : List.of("(1, ?)", "<<+1, ?>>")) {
      assertEquals(
          bind("SELECT * FROM Shop WHERE n IN [1, ?]", "5").syntax(),
          bind("SELECT * FROM Shop WHERE n IN " + candidates, "5").syntax());
    }
  }
}
