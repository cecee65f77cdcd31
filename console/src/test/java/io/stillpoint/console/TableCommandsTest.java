package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output of the {@code table:} commands. */
@Tag("OPS-1")
class TableCommandsTest {
  private static final OptionalLong UNKNOWN = OptionalLong.empty();
  private static final String DESCRIPTION =
      """
      {"Table":{"TableName":"Music","TableStatus":"ACTIVE","CreationDateTime":1798161058.066,
       "ItemCount":1200,"TableSizeBytes":3400,
       "ProvisionedThroughput":{"ReadCapacityUnits":5,"WriteCapacityUnits":1},
       "AttributeDefinitions":[{"AttributeName":"Artist","AttributeType":"S"},
                               {"AttributeName":"Year","AttributeType":"N"}],
       "KeySchema":[{"AttributeName":"Artist","KeyType":"HASH"},
         {"AttributeName":"Year","KeyType":"RANGE"}],
       "StreamSpecification":{"StreamEnabled":true,"StreamViewType":"KEYS_ONLY"},
       "GlobalSecondaryIndexes":[{"IndexName":"ByYear","IndexStatus":"CREATING",
         "KeySchema":[{"AttributeName":"Year","KeyType":"HASH"},
           {"AttributeName":"Artist","KeyType":"HASH"}],"Projection":{"ProjectionType":"ALL"},
         "ItemCount":7,"IndexSizeBytes":90}]}}\
      """;

  private static TestShell shell(Map<String, ?> results) {
    return new TestShell(
        TestShell.stub(Tables.class, results),
        TestShell.stub(Backends.class, Map.of("list", List.of())),
        TestShell.noBundles());
  }

  @Test
  void listsUnavailableTableWithReason() {
    TableSummary music =
        new TableSummary(
            "1",
            "Music",
            "local",
            TableSummary.Status.ACTIVE,
            OptionalLong.of(1),
            OptionalLong.of(12),
            OptionalLong.of(3400),
            Optional.empty());
    TableSummary orders =
        new TableSummary(
            "1",
            "Orders",
            "pg",
            TableSummary.Status.UNAVAILABLE,
            UNKNOWN,
            UNKNOWN,
            UNKNOWN,
            Optional.of("Connecting."));
    TestShell shell = shell(Map.of("list", List.of(music, orders)));
    assertEquals(
        """
        NAME    INSTANCE  STATUS       INDEXES    ITEMS     SIZE  PROBLEM
        Music   local     ACTIVE             1       12  3.3 KiB
        Orders  pg        UNAVAILABLE  unknown  unknown  unknown  Connecting.\
        """,
        shell.run("table:list"));
    shell.assertPrints("table:list --json", "\"name\":\"Orders\",\"instance\":\"pg\"");
    shell.assertPrints("table:list --json", "\"bytes\":3400");
  }

  @Test
  void reportsEmptyLists() {
    TestShell shell = shell(Map.of("list", List.of(), "orphans", List.of()));
    assertEquals("No tables yet.", shell.run("table:list"));
    assertEquals("[]", shell.run("table:list --json"));
    assertEquals("No orphans.", shell.run("table:orphans"));
  }

  @Test
  void describesTableWithInstanceAndIsoTime() {
    TestShell shell = shell(Map.of("describeJson", DESCRIPTION, "instanceOf", "local"));
    assertEquals(
        """
        Table:                Music
        Instance:             local
        Status:               ACTIVE
        Created:              2026-12-25T01:10:58Z
        Partition key:        Artist (S)
        Sort key:             Year (N)
        Items:                1,200
        Size:                 3.3 KiB
        Capacity:             provisioned, 5 read units, 1 write unit
        Table class:          standard
        Deletion protection:  no
        Stream:               KEYS_ONLY

        INDEX   TYPE    STATUS    PARTITION KEY         PROJECTION  ITEMS  SIZE
        ByYear  global  CREATING  Year (N), Artist (S)  ALL             7  90 B\
        """,
        shell.run("table:describe Music"));
    assertEquals(DESCRIPTION, shell.run("table:describe Music --json"));
  }

  @Test
  void describesVectorIndex() {
    String description =
        """
        {"Table":{"VectorIndexes":[{"IndexName":"Similar","IndexStatus":"ACTIVE","Dimensions":2,
         "VectorAttribute":{"AttributeName":"Embedding"},"DistanceFunction":"COSINE",
         "SearchSchema":[{"AttributeName":"Team","SearchSchemaElementType":"HASH"},
          {"AttributeName":"Year","SearchSchemaElementType":"INLINE_FILTER"}]}]}}\
        """;
    shell(Map.of("describeJson", description, "instanceOf", "local"))
        .assertPrints("table:describe Notes", "Similar vector ACTIVE Team Embedding (2, COSINE)");
  }

  @Test
  void describesOnDemandAndWarmThroughput() {
    String description =
        """
        {"Table":{"OnDemandThroughput":{"MaxWriteRequestUnits":50},
         "WarmThroughput":{"ReadUnitsPerSecond":12000,"WriteUnitsPerSecond":4000}}}\
        """;
    shell(Map.of("describeJson", description, "instanceOf", "local"))
        .assertPrints(
            "table:describe Music",
            "On-demand maximum: 50 write units\nWarm throughput: 12,000 read units, 4,000 write units");
  }

  @Test
  void reportsMissingTableOfSelectedAccount() {
    TestShell.Answer missing =
        arguments -> {
          throw new AdminException("No table " + arguments[0] + "/" + arguments[1]);
        };
    assertEquals(
        "No table 111111111111/Musik\nDid you mean Music?",
        shell(Map.of("instanceOf", missing, "names", List.of("Music")))
            .assertFails("table:describe Musik --account 111111111111")
            .getMessage());
  }

  @Test
  @Tag("DROP-11")
  void listsOrphansWithReclaimCommand() {
    List<OrphanSummary> orphans =
        List.of(
            new OrphanSummary("local", "t_1_items", OptionalLong.of(8192), Optional.empty()),
            new OrphanSummary("local", "t_1_other", OptionalLong.of(4096), Optional.empty()),
            new OrphanSummary("pg", "", UNKNOWN, Optional.of("Connecting.")));
    assertEquals(
        """
        INSTANCE  ORPHAN        SIZE  DETAIL
        local     t_1_items  8.0 KiB
        local     t_1_other  4.0 KiB
        pg                   unknown  Connecting.

        To delete these permanently:
          table:reclaim local t_1_items t_1_other\
        """,
        shell(Map.of("orphans", orphans)).run("table:orphans"));
  }

  @Test
  @Tag("DROP-11")
  void reclaimFailsIfAnOrphanIsSkipped() {
    TestShell.Answer reclaim =
        arguments ->
            ((List<?>) arguments[1]).stream().filter(name -> !name.equals("busy")).toList();
    TestShell shell = shell(Map.of("reclaim", reclaim));
    assertEquals("Deleted: a, b", shell.run("table:reclaim local a b"));
    CommandException partial = shell.assertFails("table:reclaim local a busy");
    assertEquals("Deleted: a", partial.output());
    assertTrue(partial.getMessage().contains("not found): busy."), partial.getMessage());
    shell.assertUsageError("table:reclaim local");
  }
}
