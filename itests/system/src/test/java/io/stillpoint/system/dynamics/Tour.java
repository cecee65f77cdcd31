package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.examples.cities.CitiesTable;
import io.stillpoint.examples.cities.Place;
import io.stillpoint.examples.cities.Places;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.system.CassandraServers;
import io.stillpoint.system.MongoServers;
import io.stillpoint.system.PostgresServers;
import io.stillpoint.system.kill.OnlineIndex;
import io.stillpoint.system.kill.ServerProcess;
import io.stillpoint.system.kill.Workloads;
import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.HistoryChecker;
import io.stillpoint.tck.history.check.Report;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.LoadPlan;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.SdkTable;
import io.stillpoint.tck.history.load.Workload;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * Runs the {@link SnapshotTour}. Then moves the cities table through all four backends while
 * clients read and write it, and checks every response and the final contents. Both {@code
 * examples/tour/run} and CassandraIT run it.
 */
public final class Tour {
  private static final String TABLE = "Cities";
  private static final int CLIENTS = 4;
  private static final int REQUESTS_PER_SECOND = 100;
  private static final int OPERATIONS_PER_STOP = 200;

  private record Stop(String instance, String database) {}

  private static final List<Stop> ROUTE =
      List.of(
          new Stop("pg", "PostgreSQL"),
          new Stop("mongo", "MongoDB"),
          new Stop("ring", "Cassandra"),
          new Stop("local", "SQLite"));

  private final History history = new History("tour");
  private final ServerProcess server;
  private final DynamoDbClient sdk;

  private Tour(ServerProcess server, DynamoDbClient sdk) {
    this.server = server;
    this.sdk = sdk;
  }

  /** Takes an empty data folder, and optionally a gzipped JSON file of places. */
  public static void main(String[] args) throws Exception {
    run(Path.of(args[0]), args.length > 1 ? Places.of(Path.of(args[1])) : Places.sample());
  }

  /**
   * Starts the databases and a server, and runs the tour.
   *
   * @throws AssertionError if a request fails or any data is wrong
   */
  public static void run(Path data, List<Place> places) throws Exception {
    System.out.println("Starting PostgreSQL, MongoDB, Cassandra and Stillpoint");
    String keyspace = CassandraTestServer.newKeyspace();
    String documents = MongoTestServer.createDatabase();
    String relations = TestServer.createDatabase();
    Map<String, List<String>> config = new HashMap<>(PostgresServers.homeConfig(relations));
    config.putAll(MongoServers.config(MongoTestServer.uri(), documents, "local"));
    config.putAll(CassandraServers.config(keyspace, "local"));
    try (ServerProcess server = ServerProcess.start(data, config);
        DynamoDbClient sdk = SdkClient.connect(server.endpoint(), Workloads.TIMEOUT, CLIENTS)) {
      new SnapshotTour(server, sdk).run();
      new Tour(server, sdk).travel(places);
    } finally {
      TestServer.dropDatabase(relations);
      MongoTestServer.dropDatabase(documents);
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void travel(List<Place> places) throws Exception {
    TableModel table = load(places);
    CountingClient client = new CountingClient(new SdkClient(sdk, table));
    LoadPlan plan =
        LoadPlan.standard(Long.MAX_VALUE).withThreads(CLIENTS).withPerSecond(REQUESTS_PER_SECOND);
    try (Workload load = Workload.start(plan, client, history, "tour", TABLE)) {
      for (Stop stop : ROUTE) {
        moveTo(stop, client);
      }
      load.stop();
      load.await(Workloads.TIMEOUT);
    }
    Report report =
        new HistoryChecker().check(history.entries(), List.of(SdkTable.dump(sdk, table)));
    report.assertAccepted();
    assertEquals(
        List.of(), TableWorkload.errors(history.entries()).limit(5).toList(), "[client errors]");
    System.out.println("History checker: " + report);
    System.out.printf(
        "All %,d places are intact, and the indexes match the table%n", places.size());
  }

  /**
   * Loads the places and records them in the history, so that the checker expects each of them at
   * the end.
   */
  private TableModel load(List<Place> places) throws Exception {
    TableModel table =
        OnlineIndex.addAndAwait(
            server,
            SdkTable.create(sdk, TABLE, "country", "place", Workloads.TIMEOUT),
            "ByName",
            "name");
    new CitiesTable(sdk, TABLE).load(places, loaded -> {});
    List<Map<String, String>> items = SdkTable.dump(sdk, table).items();
    assertEquals(places.size(), items.size());
    for (Map<String, String> item : items) {
      history.invoke(Write.put(table.keyOf(item), table.imageOf(item))).complete(Outcome.DONE);
    }
    System.out.printf("Loaded %,d places into SQLite%n", items.size());
    return table;
  }

  private void moveTo(Stop stop, CountingClient client) throws Exception {
    server.awaitServing(stop.instance());
    long start = System.nanoTime();
    long before = client.acknowledged();
    server.command("swap:start", TABLE, "--to", stop.instance());
    String status = server.command("swap:status", TABLE, "--wait", "--json");
    assertTrue(status.contains("\"servingInstance\":\"" + stop.instance() + "\""), status);
    long after = client.acknowledged();
    System.out.printf(
        "Moved to %-10s in %4.1f s, while serving %,d operations%n",
        stop.database(), (System.nanoTime() - start) / 1e9, after - before);
    Workloads.await(
        "clients use " + stop.database(),
        () -> client.acknowledged() >= after + OPERATIONS_PER_STOP);
    server.command("swap:finish", TABLE);
    server.command("swap:status", TABLE, "--wait");
  }
}
