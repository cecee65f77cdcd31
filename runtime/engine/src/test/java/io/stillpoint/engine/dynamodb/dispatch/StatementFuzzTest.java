package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.Projection;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends random PartiQL statements, both valid and damaged, through the whole request path. */
@Tag("DDB-7")
@Tag("properties")
@Tag("ci")
class StatementFuzzTest {
  private static final int ROUNDS = Integer.getInteger("stillpoint.rounds", 1);
  private static final List<String> VALID =
      List.of(
          "SELECT h , m . a [ 0 ] FROM \"fuzz\" WHERE h IN [ 'a' , ? ] AND r >= 1 ORDER BY h DESC , r",
          "SELECT * FROM fuzz . byG WHERE g = ? AND NOT ( size ( m ) > 1 OR begins_with ( h , 'a' ) )",
          "SELECT * FROM fuzz WHERE h = ? AND r = 1 AND attribute_type ( v , 'N' ) AND m IS NOT NULL",
          "INSERT INTO fuzz VALUE { 'h' : ? , 'r' : 1 , 'm' : { 'a' : [ 1.5e3 , TRUE , NULL ] } , 's' : << 1 , - 2 >> }",
          "UPDATE fuzz SET v = if_not_exists ( v , 0 ) + 1 , s = set_add ( s , << 3 >> ) REMOVE g WHERE h = ? AND r = 1",
          "UPDATE fuzz SET m . a = list_append ( m [ 'a' ] , [ 1 ] ) WHERE h = ? AND r = 1 RETURNING MODIFIED NEW *",
          "DELETE FROM fuzz WHERE h = ? AND r = 1 AND contains ( s , 3 ) RETURNING ALL OLD *",
          "EXISTS ( SELECT * FROM fuzz WHERE h = ? AND r = 1 AND v BETWEEN 1 AND 9 )");
  private static final List<String> FRAGMENTS =
      Stream.concat(
              Pattern.compile(" ")
                  .splitAsStream(
                      String.join(" ", VALID)
                          + " ' \" '' \"\" /* -- ; ` \\ \0 é 𝄞 1e999 1e99999999999 99999999999 . 5."),
              Stream.of("(", "[", "{1:", "NOT ", "NOT (", "size(", "a.", "''", "a''", "9")
                  .map(part -> part.repeat(1_500)))
          .toList();

  private final long seed = Long.getLong("stillpoint.seed", System.nanoTime());
  private final Random random = new Random(seed);
  private final Sqlite sqlite = Sqlite.inMemory();
  private final Server server = new Server(sqlite.storage());

  @BeforeEach
  void createTable() {
    System.out.println("StatementFuzzTest: -Dstillpoint.seed=" + seed);
    // A damaged table name is looked up in the name registry.
    server
        .backends
        .services()
        .addCoordination(
            sqlite.coordination(),
            Map.of(
                BackendProperties.INSTANCE,
                Server.INSTANCE,
                BackendProperties.CONTRACT,
                BackendProperties.CONTRACT_VERSION));
    server.create(
        "fuzz",
        true,
        Server.index(
            "byG",
            IndexDefinition.Kind.GLOBAL,
            16,
            Server.s("g"),
            Server.n("r"),
            Projection.Type.ALL));
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private static String member(String statement) {
    return "'Statement':"
        + new JsonWriter().value(statement).toBytes().utf8().replace("'", "\\u0027");
  }

  private String pick(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Test
  void damagedStatementsSucceedOrFailWith400AndWriteNothing() {
    int accepted = 0;
    for (int i = 0; i < 1_500 * ROUNDS; i++) {
      String statement = "{" + member(damage(pick(VALID))) + ",'Parameters':[" + parameter() + "]}";
      String before = server.ok("Scan", "{'TableName':'fuzz'}");
      Client.Reply reply =
          switch (i % 3) {
            case 0 -> server.send("ExecuteStatement", statement);
            case 1 -> server.send("BatchExecuteStatement", "{'Statements':[" + statement + "]}");
            default ->
                server.send("ExecuteTransaction", "{'TransactStatements':[" + statement + "]}");
          };
      assertTrue(
          reply.status() <= 400 && !reply.text().contains("InternalServerError"),
          statement + reply.text());
      if (reply.status() == 400 || reply.text().contains("\"Error\"")) {
        assertEquals(before, server.ok("Scan", "{'TableName':'fuzz'}"), statement);
      } else {
        accepted++;
      }
    }
    assertTrue(accepted > 50 * ROUNDS, "too few statements were valid: " + accepted);
  }

  private String parameter() {
    return random.nextInt(10) > 0
        ? "{'S':'a'}"
        : pick(
            List.of(
                "null",
                "1",
                "{}",
                "{'S':''}",
                "{'N':'x'}",
                "{'B':'AA=='}",
                "{'M':{'h':null}}",
                "{'SS':[]}",
                "{'S':'a','N':'1'}"));
  }

  private String damage(String statement) {
    List<String> tokens = new ArrayList<>(List.of(statement.split(" ")));
    for (int edits = random.nextInt(4); edits > 0; edits--) {
      int at = random.nextInt(tokens.size());
      switch (random.nextInt(3)) {
        case 0 -> tokens.remove(at);
        case 1 -> tokens.add(at, pick(FRAGMENTS));
        default -> tokens.set(at, pick(FRAGMENTS));
      }
    }
    return String.join(" ", tokens);
  }

  private void fill() {
    for (int i = 0; i < 18; i++) {
      server.ok(
          "ExecuteStatement",
          "{"
              + member(
                  "INSERT INTO fuzz VALUE {'h':'%d','r':%d,'v':%d}"
                      .formatted(i / 6, i % 6, random.nextInt(6)))
              + "}");
    }
  }

  @Test
  void damagedTokensNeverCauseServerError() {
    fill();
    String request = "{" + member("SELECT * FROM fuzz WHERE h IN ['0','1']") + ",'Limit':1";
    String token =
        ((Json.Str) server.send("ExecuteStatement", request + "}").body().get("NextToken")).value();
    for (int i = 0; i < 500 * ROUNDS; i++) {
      byte[] bytes = Base64.getDecoder().decode(token);
      bytes[random.nextInt(bytes.length)] = (byte) random.nextInt();
      String damaged =
          Base64.getEncoder()
              .encodeToString(
                  random.nextBoolean()
                      ? bytes
                      : Arrays.copyOf(bytes, random.nextInt(bytes.length)));
      assertTrue(
          server.send("ExecuteStatement", request + ",'NextToken':'" + damaged + "'}").status()
              <= 400,
          damaged);
    }
  }
}
