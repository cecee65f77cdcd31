package io.stillpoint.engine.dynamodb.dispatch;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.format.table.IndexDefinition.Kind;
import io.stillpoint.format.table.Projection;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what scans report for the four partitions of an on-demand table. */
@Tag("DDB-3")
class ScanCapacityTest {
  private static final String REPORT = "'ConsistentRead':true,'ReturnConsumedCapacity':'INDEXES'";

  private Sqlite sqlite;
  private Server server;

  @BeforeEach
  void start() {
    sqlite = Sqlite.inMemory();
    server = new Server(sqlite.storage());
    server.create(
        "tab",
        true,
        Server.index(
            "byL", Kind.LOCAL, 16, Server.s("h"), Server.s("l"), Projection.Type.KEYS_ONLY));
  }

  @AfterEach
  void stop() {
    server.close();
    sqlite.close();
  }

  private void put(String h, int r) {
    server.ok("PutItem", "{'TableName':'tab','Item':{" + key(h, r) + ",'l':{'S':'l'}}}");
  }

  private static String key(String h, int r) {
    return "'h':{'S':'" + h + "'},'r':{'N':'" + r + "'}";
  }

  private String scan(String options) {
    return server.ok("Scan", "{'TableName':'tab'," + REPORT + options + "}");
  }

  private static void assertUnits(int expected, String response) {
    assertTrue(response.contains("'tab','CapacityUnits':" + expected + ".0"), response);
  }

  @Test
  void emptyTableCostsOneBlockForEachPartition() {
    assertUnits(4, scan(""));
    assertUnits(
        4, server.ok("ExecuteStatement", "{'Statement':'SELECT * FROM tab'," + REPORT + "}"));
  }

  @ParameterizedTest
  @CsvSource({"0,2,2", "1,2,2", "3,4,1", "1,3,2", "999999,1000000,1"})
  void segmentPaysForItsOwnPartitions(int segment, int total, int units) {
    assertUnits(units, scan(",'Segment':" + segment + ",'TotalSegments':" + total));
  }

  @ParameterizedTest
  @CsvSource({"idx,1,4", "k,4,1"})
  void pagesPayForThePartitionsBeforeAndAfterTheItems(String h, int first, int last) {
    put(h, 1);
    put(h, 2);
    assertUnits(first, scan(",'Limit':1"));
    assertUnits(1, scan(",'Limit':1,'ExclusiveStartKey':{" + key(h, 1) + "}"));
    assertUnits(last, scan(",'Limit':1,'ExclusiveStartKey':{" + key(h, 2) + "}"));
  }

  @Test
  void localIndexPaysForTheTablesPartitionsOnlyIfItFetches() {
    put("a", 1);
    assertUnits(4, scan(",'IndexName':'byL'"));
    assertUnits(8, scan(",'IndexName':'byL','Select':'ALL_ATTRIBUTES'"));
  }
}
