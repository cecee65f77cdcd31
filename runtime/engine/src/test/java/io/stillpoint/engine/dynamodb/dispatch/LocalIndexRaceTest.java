package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.IndexDefinition.Kind;
import io.stillpoint.format.table.Projection;
import io.stillpoint.protocol.json.Json;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes an item between the read of a local index and the fetch of its items. */
@Tag("DDB-5")
class LocalIndexRaceTest {
  private static final String SCAN =
      "{'TableName':'tab','IndexName':'byL','Select':'ALL_ATTRIBUTES','ConsistentRead':true";
  private static final String QUERY =
      SCAN
          + ",'KeyConditionExpression':'h = :h AND l BETWEEN :from AND :to',"
          + "'ExpressionAttributeValues':{':h':{'S':'a'},':from':{'N':'5'},':to':{'N':'900'}}";

  private final AtomicReference<Runnable> afterIndexRead = new AtomicReference<>(() -> {});
  private final TestBackend backend =
      TestBackend.inMemory()
          .around(
              "range",
              (arguments, real) ->
                  ((CompletionStage<?>) real.get())
                      .whenCompleteAsync(
                          (page, failure) -> afterIndexRead.getAndSet(() -> {}).run()));
  private final Server server = new Server(backend.storage());

  @BeforeEach
  void createTable() {
    server.create(
        "tab",
        true,
        Server.index(
            "byL", Kind.LOCAL, 16, Server.s("h"), Server.n("l"), Projection.Type.KEYS_ONLY));
    IntStream.of(10, 20, 30).forEach(key -> put(key, key));
  }

  @AfterEach
  void stop() {
    server.close();
    backend.close();
  }

  @ParameterizedTest
  @CsvSource({
    "20, 21, true, 9, '[10, 21, 30]'",
    "30, 6, true, 9, '[6, 10, 20]'",
    "10, 40, true, 9, '[20, 30, 40]'",
    "10, 40, false, 9, '[40, 30, 20]'",
    "20, 6, true, 2, '[6, 10, 30]'",
    "10, 40, true, 2, '[20, 30, 40]'",
    "30, 40, false, 1, '[40, 20, 10]'",
    "30, 6, false, 2, '[20, 10, 6]'",
    "20, 4, true, 9, '[10, 30]'",
    "20, 901, true, 9, '[10, 30]'"
  })
  void queryReturnsMovedItemAtItsNewPosition(
      int item, int indexKey, boolean forward, int limit, String expected) {
    afterIndexRead.set(() -> put(item, indexKey));
    String options = ",'ScanIndexForward':" + forward + ",'Limit':" + limit;
    assertEquals(expected, indexKeys("Query", QUERY + options).toString());
  }

  @Test
  void scanReturnsItemThatMovesAheadOfThoseAlreadyFetched() {
    IntStream.rangeClosed(31, 70).forEach(key -> put(key, key));
    afterIndexRead.set(() -> put(70, 1));
    assertEquals(
        IntStream.concat(IntStream.of(1, 10, 20), IntStream.range(30, 70)).boxed().toList(),
        indexKeys("Scan", SCAN));
  }

  @Test
  void omitsDeletedItem() {
    afterIndexRead.set(
        () -> server.ok("DeleteItem", "{'TableName':'tab','Key':{'h':{'S':'a'},'r':{'N':'10'}}}"));
    assertEquals(List.of(20, 30), indexKeys("Query", QUERY + ",'Limit':1"));
  }

  private void put(int key, int indexKey) {
    server.ok(
        "PutItem",
        "{'TableName':'tab','Item':{'h':{'S':'a'},'r':{'N':'%d'},'l':{'N':'%d'}}}"
            .formatted(key, indexKey));
  }

  private List<Integer> indexKeys(String operation, String unclosedBody) {
    return server.pages(operation, unclosedBody).stream()
        .map(item -> (Json.Obj) ((Json.Obj) item).get("l"))
        .map(number -> Integer.valueOf(((Json.Str) number.get("N")).value()))
        .toList();
  }
}
