package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stillpoint.examples.cities.CitiesTable;
import io.stillpoint.examples.cities.Place;
import io.stillpoint.examples.cities.Places;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.load.SdkTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.AttributeValue;

/**
 * The part of the {@link Tour} in which an export from PostgreSQL survives a write and a
 * DeleteTable. A second, stalled export holds up the drop until the operator closes its snapshot.
 */
record SnapshotTour(ServerProcess server, DynamoDbClient sdk) {
  static final String TABLE = "Exported";

  /** Shows the commands and their output. The server needs a PostgreSQL instance {@code pg}. */
  void run() throws Exception {
    int items = load();
    Path file = server.data().resolve("exported.jsonl");
    Future<String> stalled = startExport("--discard", 1);
    Future<String> export = startExport(file.toString(), 200);
    show("snapshot:list");

    System.out.println("\nA client adds Atlantis, and then deletes the table");
    sdk.putItem(put ->
        put.tableName(TABLE)
            .item(
                Map.of(
                    "country",
                    AttributeValue.fromS("ZZ"),
                    "place",
                    AttributeValue.fromS("Atlantis"))));
    sdk.deleteTable(delete -> delete.tableName(TABLE));
    Workloads.await("the drop is deferred", () -> !holders().isEmpty());
    show("poller:status");

    String result = await(export);
    assertTrue(result.startsWith("0\n"), result);
    assertEquals(items, Files.readAllLines(file).size());
    assertFalse(Files.readString(file).contains("Atlantis"));
    System.out.printf("%nThe export has all %,d places, and no Atlantis%n", items);

    show("snapshot:close", holders().at("/0/snapshot/id").asText());
    assertTrue(await(stalled).contains("The export was canceled."));
    Workloads.await("the table is gone", () -> !sdk.listTables().tableNames().contains(TABLE));
    System.out.println("The stalled export was canceled, and the poller has dropped the table\n");
  }

  /** Loads the sample, which has enough pages to keep a snapshot open, and returns its size. */
  int load() throws Exception {
    server.awaitServing("pg");
    server.command("setting:set", "place." + TABLE + "=pg");
    SdkTable.create(sdk, TABLE, "country", "place", Workloads.TIMEOUT);
    List<Place> places = Places.sample();
    new CitiesTable(sdk, TABLE).load(places, loaded -> {});
    return places.size();
  }

  /**
   * Returns once the export has its snapshot. The result is that of {@link ServerProcess#shell}.
   */
  Future<String> startExport(String target, int rate) throws Exception {
    int before = json("snapshot:list").size();
    String[] words = {
      "snapshot:export", TABLE, target, "--rate", Integer.toString(rate), "--force-snapshot"
    };
    System.out.println("$ bin/stillpoint " + String.join(" ", words) + " &");
    FutureTask<String> export = new FutureTask<>(() -> server.shell(words));
    new Thread(export, "export").start();
    Workloads.await(
        "the snapshot is open", () -> export.isDone() || json("snapshot:list").size() > before);
    return export;
  }

  /** Returns the sessions that block the drop. */
  JsonNode holders() throws Exception {
    return json("poller:status").at("/drops/0/holders");
  }

  private JsonNode json(String command) throws Exception {
    return new ObjectMapper().readTree(server.command(command, "--json"));
  }

  private void show(String... words) throws Exception {
    System.out.print("$ bin/stillpoint " + String.join(" ", words) + "\n" + server.command(words));
  }

  private static String await(Future<String> export) throws Exception {
    return export.get(Workloads.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
  }
}
