package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests what SELECT statements read. The partitions a to c hold the sort keys 0 to 5. The index byG
 * has the same keys, but lacks the attribute v. In the index byV, two items share each key.
 */
@Tag("DDB-7")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SelectPlanTest {
  private record Row(String h, int r, int v) {
    String id() {
      return h + r;
    }
  }

  private record Clause(String text, Predicate<Row> test) {
    Clause and(Clause other) {
      return new Clause("(" + text + " AND " + other.text + ")", test.and(other.test));
    }

    Clause or(Clause other) {
      return new Clause("(" + text + " OR " + other.text + ")", test.or(other.test));
    }
  }

  /** The pages of a statement, and the error that followed them or else an empty string. */
  private record Walk(List<List<String>> pages, String error) {
    List<String> ids() {
      return pages.stream().flatMap(List::stream).toList();
    }

    String text() {
      return pages.stream()
          .map(ids -> ids.toString().replace(",", ""))
          .collect(Collectors.joining());
    }
  }

  private static final List<Row> ROWS =
      IntStream.range(0, 18)
          .mapToObj(i -> new Row("abc".substring(i / 6, i / 6 + 1), i % 6, i % 3))
          .toList();

  private final Sqlite sqlite = Sqlite.inMemory();
  private final Server server = new Server(sqlite.storage());

  @BeforeAll
  void createTable() {
    IndexDefinition.Kind global = IndexDefinition.Kind.GLOBAL;
    server.create(
        "tab",
        true,
        Server.index("byG", global, 16, Server.s("g"), Server.n("r"), Projection.Type.KEYS_ONLY),
        Server.index("byV", global, 17, Server.s("h"), Server.n("v"), Projection.Type.ALL));
    for (Row row : ROWS) {
      server.ok(
          "PutItem",
          "{'TableName':'tab','Item':{'h':{'S':'%1$s'},'g':{'S':'%1$s'},'r':{'N':'%2$d'},'v':{'N':'%3$d'}}}"
              .formatted(row.h(), row.r(), row.v()));
    }
  }

  @AfterAll
  void stop() {
    server.close();
    sqlite.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tab WHERE h = 'a' AND r <= 1                             | [a0 a1]
          tab WHERE h = 'a' AND r < 2                              | [a0 a1][]
          tab WHERE h = 'a' AND r >= 4 ORDER BY r DESC             | [a5 a4]
          tab WHERE h = 'a' AND r <= 1 ORDER BY r DESC             | [a1 a0][]
          tab WHERE h = 'a' AND r BETWEEN 1 AND 4.0                | [a1 a2][a3 a4]
          tab WHERE h IN ['c', 'a'] AND r IN [5, 2]                | [a2 a5][c2 c5]
          tab WHERE h = 'a' AND r IN [1, 3, 9]                     | [a1 a3][]
          tab WHERE h = 'a' AND r > 2 ORDER BY h                   | [a5 a4][a3]
          tab WHERE h = 'a' AND r > 2 ORDER BY h DESC, r           | [a3 a4][a5]
          tab WHERE h = 'a' AND (r < 2 AND v = 1 OR r = 5)         | [a1][a5]
          tab WHERE h = 'b' AND (r = 0 OR v = 1) AND (r = 1 OR v = 0) | [b0 b1][][][]
          tab WHERE h = 'b' AND r <> 0 OR h = 'b' AND r = 1        | [b1][b2 b3][b4 b5][]
          tab WHERE h = 1 AND r > 0 AND r < 9                      | [][][][][][][][][][]
          tab.byG WHERE g = 'a' AND r = 1 OR g = 'b' AND r > 4     | [a1 b5][]
          """)
  void readsPagesOfTwoItems(String source, String pages) {
    Walk walk = walk(source, 2);
    assertEquals(pages, walk.text() + walk.error());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tab WHERE h = 'a' AND (r = 1 OR v = 2)                   | Overlapping conditions
          tab WHERE h = 'a' AND (r <= 2 OR r BETWEEN 2 AND 3)      | Overlapping conditions
          tab WHERE h = 'a' AND v = 0 OR h = 'a' AND v = 1         | Overlapping conditions
          tab WHERE h = 'a' AND (v = 0 OR NOT r > 3)               | Primary key attribute: r
          tab WHERE h = 'a' AND (r <> 1 OR r = 2) ORDER BY r       | non-optional hash key
          tab WHERE h = 1 AND r BETWEEN 0 AND 9                    | should match its data type
          tab WHERE h = 'a' AND r = NULL                           | Key name: r, Key type: NULL
          tab.byG WHERE g = 'a' AND (v = 0 OR v = 1)               | filter attributes: [v]
          tab.byG WHERE g = 'a' AND r <> 1 AND v IS MISSING OR g = 'a' | filter attributes: [v]
          """)
  void rejectsAtOnce(String source, String message) {
    Walk walk = walk(source, 2);
    assertEquals("", walk.text());
    assertTrue(walk.error().contains(message), walk.error());
  }

  @Test
  void returnsOtherBranchesBeforeRejectingAnUnprojectedFilter() {
    Walk walk = walk("tab.byG WHERE g = 'a' AND v IS MISSING OR g = 'b' AND r > 3", 9);
    assertEquals("[b4 b5]", walk.text());
    assertTrue(walk.error().endsWith("filter attributes: [v]"), walk.error());
  }

  @Test
  void plansManyAlternativesWithoutMultiplyingThem() {
    String pairs = " AND (r=1 OR v=1) AND (r=2 OR v=1)".repeat(200);
    assertEquals("[a1 a4]", walk("tab WHERE h = 'a'" + pairs, 9).text());
  }

  @Test
  void readsAHugeLimitAsNone() {
    String page = server.ok("ExecuteStatement", request("tab", ",'Limit':3E+30"));
    assertEquals(server.ok("ExecuteStatement", request("tab", "")), page);
  }

  /** In a token of 0.2.0, the byte after the digest is the query's position without any mark. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          tab WHERE h = 'a' ORDER BY r DESC             | 200
          tab WHERE h = 'a' ORDER BY h                  | 400
          tab.byG WHERE g = 'a' AND v = 1 OR g = 'b'    | 400
          """)
  void continuesAnOldTokenOnlyInTheSameOrder(String source, int status) {
    JsonFields page =
        new JsonFields(server.send("ExecuteStatement", request(source, ",'Limit':1")).body());
    byte[] token = Base64.getDecoder().decode(page.text("NextToken"));
    token[32] = 0;
    String old = ",'NextToken':'" + Base64.getEncoder().encodeToString(token) + "'";
    assertEquals(status, server.send("ExecuteStatement", request(source, old)).status());
  }

  @Test
  void returnsWhatFilteringEveryItemReturns() {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("SelectPlanTest: -Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    int rounds = 400 * Integer.getInteger("stillpoint.rounds", 1);
    int accepted = 0;
    for (int i = 0; i < rounds; i++) {
      Clause where = random.nextBoolean() ? keyed(random) : keyed(random).or(keyed(random));
      boolean index = random.nextInt(3) == 0;
      boolean backward = !index && random.nextBoolean();
      String source =
          (index ? "tab.byV" : "tab")
              + " WHERE "
              + where.text()
              + (backward ? " ORDER BY h DESC, r DESC" : "");
      int limit = 1 + random.nextInt(5);
      Walk walk = walk(source, limit);
      if (!walk.error().isEmpty()) {
        assertTrue(
            walk.pages().isEmpty()
                && walk.error().matches(".*(Overlapping|non-primary|non-optional|decomposed).*"),
            source + walk);
        continue;
      }
      accepted++;
      List<String> expected = ROWS.stream().filter(where.test()).map(Row::id).toList();
      List<String> found = new ArrayList<>(walk.ids());
      if (index) {
        found.sort(Comparator.naturalOrder());
      }
      assertEquals(backward ? expected.reversed() : expected, found, "[DDB-7/plan] " + source);
      walk.pages().forEach(page -> assertTrue(page.size() <= limit, source));
    }
    assertTrue(accepted > rounds / 2, "too few statements were valid: " + accepted);
  }

  private static Clause keyed(Random random) {
    Clause partition = partition(random);
    return (random.nextInt(3) == 0 ? partition.or(partition(random)) : partition)
        .and(condition(random, random.nextInt(3)));
  }

  private static Clause partition(Random random) {
    String h = Character.toString('a' + random.nextInt(4));
    return new Clause("h = '" + h + "'", row -> row.h().equals(h));
  }

  private static Clause condition(Random random, int depth) {
    if (depth > 0) {
      Clause left = condition(random, depth - 1);
      Clause right = condition(random, random.nextInt(depth));
      return switch (random.nextInt(5)) {
        case 0 -> new Clause("NOT (" + left.text() + ")", left.test().negate()).or(right);
        case 1, 2 -> left.and(right);
        default -> left.or(right);
      };
    }
    boolean sort = random.nextInt(3) > 0;
    int x = random.nextInt(sort ? 6 : 3);
    int y = x + random.nextInt(3);
    return switch (random.nextInt(9)) {
      case 0 -> compare(sort, "%s < " + x, value -> value < x);
      case 1 -> compare(sort, "%s <= " + x, value -> value <= x);
      case 2 -> compare(sort, x + " < %s", value -> value > x);
      case 3 -> compare(sort, "%s >= " + x, value -> value >= x);
      case 4 -> compare(sort, "%s <> " + x, value -> value != x);
      case 5 -> compare(sort, "%s BETWEEN " + x + " AND " + y, value -> x <= value && value <= y);
      case 6 -> compare(sort, "%s IN [" + y + ", " + x + "]", value -> value == x || value == y);
      default -> compare(sort, "%s = " + x, value -> value == x);
    };
  }

  private static Clause compare(boolean sort, String text, IntPredicate test) {
    return new Clause(
        text.replace("%s", sort ? "r" : "v"), row -> test.test(sort ? row.r() : row.v()));
  }

  private static String request(String source, String members) {
    return "{'Statement':'SELECT h, r FROM " + source.replace("'", "\\u0027") + "'" + members + "}";
  }

  private Walk walk(String source, int limit) {
    List<List<String>> pages = new ArrayList<>();
    String token = "";
    do {
      Client.Reply reply =
          server.send("ExecuteStatement", request(source, ",'Limit':" + limit + token));
      if (reply.status() != 200) {
        return new Walk(
            pages, reply.body().get("message") instanceof Json.Str m ? m.value() : reply.text());
      }
      pages.add(
          new JsonFields(reply.body())
              .children("Items").stream()
                  .map(item -> item.child("h").text("S") + item.child("r").text("N"))
                  .toList());
      token =
          reply.body().get("NextToken") instanceof Json.Str next
              ? ",'NextToken':'" + next.value() + "'"
              : "";
      assertTrue(pages.size() < 100, source);
    } while (!token.isEmpty());
    return new Walk(pages, "");
  }
}
