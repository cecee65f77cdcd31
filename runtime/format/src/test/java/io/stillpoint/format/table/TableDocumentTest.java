package io.stillpoint.format.table;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.format.item.AttributeValue;
import io.stillpoint.format.table.Throughput.Units;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
@Tag("SNAP-4")
class TableDocumentTest {
  private static final KeySchema KEY =
      new KeySchema(
          new KeyAttribute("pk", AttributeValue.Type.S),
          new KeyAttribute("sk", AttributeValue.Type.N));

  private final TableDefinition table =
      new TableDefinition(
          TableId.of("0190a3f2-0000-4000-8000-000000000001"),
          "000000000000",
          "Music",
          TableStatus.UPDATING,
          Instant.ofEpochMilli(1_764_547_200_123L),
          KEY,
          TableDefinition.PROVISIONED,
          new Throughput(new Units(5, 6), Units.UNSET, Units.UNSET),
          "STANDARD",
          true,
          List.of(
              index("Local", IndexDefinition.Kind.LOCAL, 16, IndexStatus.ACTIVE),
              index("Building", IndexDefinition.Kind.GLOBAL, 17, IndexStatus.CREATING),
              index("Going", IndexDefinition.Kind.GLOBAL, 18, IndexStatus.DELETING)),
          19,
          Instant.ofEpochMilli(1_764_547_201_000L));

  private static IndexDefinition index(
      String name, IndexDefinition.Kind kind, int space, IndexStatus status) {
    return new IndexDefinition(
        name,
        kind,
        space,
        KEY,
        new Projection(Projection.Type.INCLUDE, List.of("b", "a")),
        status,
        status == IndexStatus.CREATING,
        Throughput.NONE);
  }

  @Test
  void roundTripsDefinition() {
    assertEquals(table, TableDocument.decode(TableDocument.encode(table)));
    TableDefinition settled = table.withStatus(TableStatus.ACTIVE, null);
    assertEquals(settled, TableDocument.decode(TableDocument.encode(settled)));
  }

  @Test
  void roundTripsSwapState() {
    for (TableSwap.Role role : TableSwap.Role.values()) {
      TableDefinition swapped = table.withSwap(new TableSwap("7d1c", role, 3, "pg"));
      Bytes document = TableDocument.encode(swapped);
      assertEquals(swapped, TableDocument.decode(document));
      String text = document.utf8();

      assertTrue(
          text.contains(
              "\"swap\":{\"M\":{\"cutoverNumber\":{\"N\":\"3\"},\"id\":{\"S\":\"7d1c\"},"
                  + "\"pauseDoublings\":{\"N\":\"0\"},\"peer\":{\"S\":\"pg\"},\"role\":{\"S\":\""
                  + role
                  + "\"}}}"),
          text);
      assertEquals(table, swapped.withSwap(null));
    }
  }

  @Test
  void rejectsTheFormatsOfEarlierBuilds() {
    for (int format = 1; format <= 7; format++) {
      Bytes earlier = Bytes.utf8("{\"format\":{\"N\":\"" + format + "\"}}");
      assertTrue(
          assertThrows(UnsupportedFormatException.class, () -> TableDocument.decode(earlier))
              .isEarlier());
    }
  }

  @Test
  void rejectsUnknownFormat() {
    Bytes newer =
        Bytes.utf8(
            TableDocument.encode(table)
                .utf8()
                .replace("\"format\":{\"N\":\"8\"}", "\"format\":{\"N\":\"99\"}"));
    Exception thrown =
        assertThrows(IllegalArgumentException.class, () -> TableDocument.decode(newer));
    assertTrue(thrown.getMessage().contains("format 99"), thrown.getMessage());
  }

  @Test
  void omitsDeletingAndMissingIndexesFromSnapshot() {
    StoredTable stored =
        StoredTable.created(
            new NewTable(
                table.id(),
                table.account(),
                table.name(),
                table.spaces(),
                TableDocument.encode(table)));
    TableDefinition whole = TableSnapshots.definition(stored);
    assertEquals(
        List.of("Local", "Building"), whole.indexes().stream().map(IndexDefinition::name).toList());
    TableDefinition partial =
        TableSnapshots.definition(stored.withSpaces(Set.of(Spaces.ITEMS, 16)));
    assertEquals(List.of("Local"), partial.indexes().stream().map(IndexDefinition::name).toList());
  }
}
