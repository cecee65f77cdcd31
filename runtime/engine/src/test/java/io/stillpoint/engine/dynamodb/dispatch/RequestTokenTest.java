package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableRevision;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.format.table.IndexDefinition.Kind;
import io.stillpoint.format.table.Projection;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests count as repetitions of the one that first used a token. */
@Tag("DDB-4")
class RequestTokenTest {
  private static final Instant NOW = Instant.parse("2026-12-01T00:00:00Z");
  private static final EntryKey TOKEN = new EntryKey(Bytes.utf8("000000000000"), Bytes.utf8("t"));
  private static final String MISMATCH =
      "IdempotentParameterMismatchException: Specified idempotent token was used with different"
          + " request parameters within the idempotency window";
  private static final String TOTAL = ",'ReturnConsumedCapacity':'TOTAL'";
  private static final String SIZE = ",'ReturnItemCollectionMetrics':'SIZE'";
  private static final String KEY = "'h':{'S':'a'},'r':{'N':'1'}";
  private static final String UPDATE = "UPDATE tab SET v = v + 1 SET w = ? WHERE h = ? AND r = 1";

  /** The digests that 0.2.0 stores for {@link #actions} and {@link #UPDATE}. Never edit them. */
  private static final String ACTIONS_DIGEST =
      "ebc8cea64da614862ea24673f0a1b2ebc4141caaf90c856d48be84f4f3f2ed47";

  private static final String UPDATE_DIGEST =
      "7b98e154f94addcb36ca0a7eb1f23fb29f93a58bbe531b95d1b60b4e75515082";

  private Sqlite sqlite;
  private Server server;
  private TableRevision table;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    server = new Server(sqlite.storage(), Duration.ofSeconds(5), () -> NOW);
    server.create(
        "tab",
        true,
        Server.index(
            "byL", Kind.LOCAL, 16, Server.s("h"), Server.s("l"), Projection.Type.KEYS_ONLY));
    table = server.tables.cached("000000000000", "tab").at();
    server.ok("PutItem", "{'TableName':'tab','Item':{" + KEY + ",'v':{'N':'0'}}}");
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private static String actions(String options) {
    return "{'ClientRequestToken':'t','TransactItems':[{'Update':{'TableName':'tab','Key':{"
        + KEY
        + "},'UpdateExpression':'ADD v :o','ExpressionAttributeValues':{':o':{'N':'1'}}}}]"
        + options
        + "}";
  }

  private static String statement(String text, String options) {
    return "{'ClientRequestToken':'t','TransactStatements':[{'Statement':'"
        + text
        + "','Parameters':[{'N':'7'},{'S':'a'}]}]"
        + options
        + "}";
  }

  private void assertApplied(int times) {
    assertEquals(
        "{'Item':{'v':{'N':'" + times + "'}}}",
        server.ok("GetItem", "{'TableName':'tab','ProjectionExpression':'v','Key':{" + KEY + "}}"));
  }

  @Test
  void coversTheOptionsOfActions() {
    server.ok("TransactWriteItems", actions(""));
    server.ok("TransactWriteItems", actions(",'ReturnConsumedCapacity':'NONE'"));
    assertEquals(MISMATCH, server.fails("TransactWriteItems", actions(TOTAL)));
    assertEquals(MISMATCH, server.fails("TransactWriteItems", actions(SIZE)));
    assertApplied(1);
  }

  @Test
  void repetitionReportsCollectionMetricsAgain() {
    String first = server.ok("TransactWriteItems", actions(SIZE));
    assertTrue(first.contains("'ItemCollectionKey':{'h':{'S':'a'}}"), first);
    assertEquals(MISMATCH, server.fails("TransactWriteItems", actions("")));
    assertEquals(first, server.ok("TransactWriteItems", actions(SIZE)));
    assertApplied(1);
  }

  @Test
  void ignoresHowAStatementIsSpelled() {
    server.ok("ExecuteTransaction", statement(UPDATE, ""));
    server.ok(
        "ExecuteTransaction",
        statement("update tab  set v=v+1.0 set w=? where (h = ?) and r = 10e-1", ""));
    assertEquals(MISMATCH, server.fails("ExecuteTransaction", statement(UPDATE, TOTAL)));
    assertApplied(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "UPDATE tab SET v = v - 1 SET w = ? WHERE h = ? AND r = 1",
        "UPDATE tab SET v = v + 2 SET w = ? WHERE h = ? AND r = 1",
        "UPDATE tab SET v = v + 1 SET W = ? WHERE h = ? AND r = 1",
        "UPDATE tab SET v = v + 1 SET w = ? WHERE h = ? AND r = 2",
        "UPDATE tab SET v = v + 1 SET w = ? REMOVE x WHERE h = ? AND r = 1",
        "UPDATE tab SET v = v + 1 SET w = ? WHERE h = ? AND r = 1 AND x IS MISSING"
      })
  void rejectsAStatementWithAnotherMeaning(String other) {
    server.ok("ExecuteTransaction", statement(UPDATE, ""));
    assertEquals(MISMATCH, server.fails("ExecuteTransaction", statement(other, "")));
    assertApplied(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", TOTAL, SIZE})
  void recognizesActionsThatThePreviousReleaseApplied(String options) {
    store(head(ACTIONS_DIGEST) + "01");
    server.ok("TransactWriteItems", actions(options));
    assertEquals(MISMATCH, server.fails("ExecuteTransaction", statement(UPDATE, "")));
    assertApplied(0);
  }

  @Test
  void recognizesStatementsThatThePreviousReleaseApplied() {
    store(head(UPDATE_DIGEST) + "03");
    String response = server.ok("ExecuteTransaction", statement(UPDATE, TOTAL));
    assertTrue(response.contains("'ReadCapacityUnits':6.0"), response);
    assertApplied(0);
  }

  @Test
  void storesActionsAsThePreviousReleaseReadsThem() {
    server.ok("TransactWriteItems", actions(""));
    assertEquals(head(ACTIONS_DIGEST), stored());
  }

  @Test
  void storesTheDigestByWhichThePreviousReleaseRecognizesStatements() {
    server.ok("ExecuteTransaction", statement(UPDATE, TOTAL));
    assertTrue(stored().startsWith(head(UPDATE_DIGEST)), stored());
  }

  private static String head(String digest) {
    return "02" + digest + HexFormat.of().toHexDigits(NOW.toEpochMilli());
  }

  private void store(String hex) {
    Bytes value = Bytes.wrap(HexFormat.of().parseHex(hex));
    Change put = Change.put(table.table(), Spaces.TOKENS, TOKEN, Expectation.absent(), value);
    server
        .storage
        .commit(new Batch(WriteId.fresh(), List.of(table), List.of(put)), deadline())
        .toCompletableFuture()
        .join();
  }

  private String stored() {
    List<ReadKey> keys = List.of(new ReadKey(table.table(), Spaces.TOKENS, TOKEN));
    return server
        .storage
        .read(List.of(table), keys, true, deadline())
        .toCompletableFuture()
        .join()
        .getFirst()
        .value()
        .hex();
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(30));
  }
}
