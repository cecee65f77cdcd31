package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.KeySchema;
import io.stillpoint.format.table.Projection;
import io.stillpoint.format.table.Throughput;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests how the console and the shell read an index with the partition key (p, q) and the sort key
 * (a, b, c). Like theirs, these requests come from within the server.
 */
@Tag("DDB-7")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MultiAttributeSelectTest {
  private final Sqlite sqlite = Sqlite.inMemory();
  private final Server server = new Server(sqlite.storage());

  @BeforeAll
  void createTable() {
    server.create(
        "tab",
        false,
        new IndexDefinition(
            "multi",
            IndexDefinition.Kind.GLOBAL,
            16,
            new KeySchema(
                List.of(Server.s("p"), Server.s("q")),
                List.of(Server.s("a"), Server.n("b"), Server.s("c"))),
            new Projection(Projection.Type.KEYS_ONLY, List.of()),
            IndexStatus.ACTIVE,
            false,
            Throughput.NONE));
    put("0", "x", "yz", "l", 99, "k");
    put("1", "x", "yz", "m", -1, "z");
    put("2", "x", "yz", "m", 9, "j");
    put("3", "x", "yz", "m", 9, "kk");
    put("4", "x", "yz", "m", 10, "a");
    put("5", "x", "yz", "m\\u0000", 0, "a");
    put("6", "x", "yz", "n", 0, "a");
    put("other partition", "xy", "z", "m", 9, "k");
  }

  @AfterAll
  void stop() {
    server.close();
    sqlite.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "q = 'yz' ORDER BY a DESC, b DESC | 6543210",
        "q = 'yz' AND a = 'm' AND b >= 9 ORDER BY b DESC | 432",
        "q = 'yz' AND a IN ['n', 'm'] AND b < 9 | 16",
        "q = 'yz' AND a > 'l' AND b = 0 | 56",
        "q = 'yz' AND c IN ['a', 'z'] | 1456",
        "q = 'yz' AND (a = 'm' OR a = 'm' AND b = 9) | 1234",
        "q IN ['z', 'yz'] AND a = 'm' AND b = 9 ORDER BY q, c | 23",
        "q > 'y' AND b = 99 | 0"
      })
  void selectsWithPartiql(String clauses, String expected) {
    assertEquals(expected, select("p = 'x' AND " + clauses));
  }

  @Test
  void ordersOnlyAsIndexAllows() {
    String two = "p IN ['x', 'xy'] AND q IN ['yz', 'z'] AND a = 'm' AND b = 9 ORDER BY ";
    assertEquals("other partition23", select(two + "q DESC, p, c"));
    assertRejected("Must have hash key", two + "p, c");
    for (String order : List.of("b", "b, a", "a, c", "a, b DESC")) {
      assertRejected("Cannot order by", "p = 'x' AND q = 'yz' ORDER BY " + order);
    }
  }

  private void put(String h, String p, String q, String a, int b, String c) {
    server.ok(
        "PutItem",
        "{'TableName':'tab','Item':{'h':{'S':'%s'},'p':{'S':'%s'},'q':{'S':'%s'},'a':{'S':'%s'},'b':{'N':'%d'},'c':{'S':'%s'}}}"
            .formatted(h, p, q, a, b, c));
  }

  private static String request(String clauses, String token) {
    return "{'Statement':'SELECT h FROM tab.multi WHERE %s','Limit':3%s}"
        .formatted(clauses.replace("'", "\\u0027"), token);
  }

  private String select(String clauses) {
    StringBuilder keys = new StringBuilder();
    String token = "";
    do {
      Json.Obj page = server.send("ExecuteStatement", request(clauses, token)).body();
      new JsonFields(page)
          .children("Items")
          .forEach(item -> keys.append(item.child("h").text("S")));
      token =
          page.get("NextToken") instanceof Json.Str next
              ? ",'NextToken':'" + next.value() + "'"
              : "";
    } while (!token.isEmpty());
    return keys.toString();
  }

  private void assertRejected(String expected, String clauses) {
    String error = server.fails("ExecuteStatement", request(clauses, ""));
    assertTrue(error.contains(expected), error);
  }
}
