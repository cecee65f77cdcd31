package io.stillpoint.tck.snapshot;

import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableSnapshots;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Drain;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Verifies that a snapshot reports the table's catalog record and gives access to exactly its
 * spaces.
 */
@Tag("CONF-3")
@Tag("SNAP-4")
public abstract class DescriptionContract extends SnapshotContractTest {
  private TableDefinition catalogDefinition() {
    return TableDocument.decode(
        storage().tables(defaultDeadline()).stream()
            .filter(table -> table.name().equals("Cities"))
            .findFirst()
            .orElseThrow()
            .document());
  }

  @Test
  void reportsDefinitionFromCatalog() {
    TableWriter writer = indexedTable("Cities");
    writer.alter(
        d -> d.withSettings(TableDefinition.PROVISIONED, d.throughput(), "STANDARD", true));
    try (TableSnapshot snapshot = open("Cities")) {
      ContractAssertions.requireEqual(
          "CONF-3/description",
          "the snapshot's definition equals the catalog's",
          catalogDefinition(),
          TableSnapshots.definition(snapshot.table()));
      ContractAssertions.require(
          "SNAP-1/marker",
          "the marker has a non-blank kind and text",
          !snapshot.marker().kind().isBlank() && !snapshot.marker().text().isBlank(),
          snapshot::marker);
    }
  }

  @Test
  void omitsOnlyDeletingIndexes() {
    List<IndexDefinition> indexes =
        List.of(
            index(0, IndexStatus.ACTIVE),
            index(1, IndexStatus.CREATING),
            index(2, IndexStatus.DELETING));
    TableWriter.create(storage(), definition("Cities", TableStatus.UPDATING, KEY, indexes));
    try (TableSnapshot snapshot = open("Cities")) {
      ContractAssertions.requireEqual(
          "SNAP-4/index-states",
          "the definition includes a CREATING index and omits a DELETING index",
          indexes.subList(0, 2),
          TableSnapshots.definition(snapshot.table()).indexes());
    }
  }

  @Test
  void rejectsUnknownSpaceAndStaysUsable() {
    TableWriter writer = indexedTable("Cities");
    writer.put(items(0, 10, 0));
    try (TableSnapshot snapshot = open("Cities")) {
      TableNotFoundException _ =
          ContractAssertions.requireThrows(
              "SNAP-1/no-such-space",
              "an unknown space throws TableNotFoundException",
              TableNotFoundException.class,
              () -> snapshot.entries(Spaces.FIRST_INDEX + 1));
      EntryCursor index = snapshot.entries(Spaces.FIRST_INDEX);
      IllegalStateException second =
          ContractAssertions.requireThrows(
              "SNAP-1/one-cursor",
              "one cursor is open at a time",
              IllegalStateException.class,
              snapshot::items);
      ContractAssertions.requireEqual(
          "SNAP-1/entries", "the index space can be read", 10, Drain.all(index, "index").size());
      index.close();
      ContractAssertions.requireEqual(
          "SNAP-1/entries",
          "the items can be read after another space (" + second.getMessage() + ")",
          10,
          Drain.all(snapshot.items(), "items").size());
    }
  }
}
