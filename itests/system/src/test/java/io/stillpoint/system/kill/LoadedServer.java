package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.tck.history.History;
import io.stillpoint.tck.history.Image;
import io.stillpoint.tck.history.Key;
import io.stillpoint.tck.history.Operation.Write;
import io.stillpoint.tck.history.Outcome;
import io.stillpoint.tck.history.check.Dump;
import io.stillpoint.tck.history.check.TableModel;
import io.stillpoint.tck.history.load.Client;
import io.stillpoint.tck.history.load.SdkClient;
import io.stillpoint.tck.history.load.WorkloadSchema;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/**
 * A server whose only database is PostgreSQL, with transfers and a recorded workload on a table
 * that has indexes, a stream and point-in-time recovery.
 */
final class LoadedServer implements AutoCloseable {
  static final String TABLE = "accounts";
  static final TableModel MODEL = WorkloadSchema.model(TABLE);

  /** The statements that prepare PostgreSQL. As in production, the role is no superuser. */
  static final List<String> SETUP =
      List.of("CREATE ROLE app LOGIN", "CREATE DATABASE tables OWNER app");

  final RingSteps steps = new RingSteps();
  final ServerProcess process;
  final DynamoDbClient sdk;
  private final History history = new History("administration");
  private TransferClients clients;

  LoadedServer(Path folder, int port) throws Exception {
    process =
        ServerProcess.start(
            folder.resolve("server"), configuration(port, "tables", folder.resolve("store")));
    sdk = Workloads.connect(process);
  }

  static Map<String, List<String>> configuration(int port, String database, Path store) {
    return Map.of(
        "io.stillpoint.postgres-main.cfg",
            List.of(
                "instance=main",
                "port=" + port,
                "database=" + database,
                "user=app",
                "sslMode=disable"),
        "stillpoint.cfg", List.of("home=main", "default=main"),
        "io.stillpoint.backup.cfg", List.of("store=" + store));
  }

  void startLoad() throws Exception {
    steps.createTable(sdk, TABLE);
    new Transfers(new SdkClient(sdk, MODEL), TABLE, history).openAccounts();
    clients = new TransferClients(process, MODEL, history, Workloads.seed("LoadedServer"));
    awaitProgress();
  }

  void awaitProgress() throws Exception {
    TransferClients.awaitProgress("the database is usable", clients);
  }

  /** Waits until both the log and the health check name a cause. */
  void awaitReport(String cause) throws Exception {
    Workloads.await("the log says: " + cause, () -> log().contains(cause));
    process.awaitOutput("health:check", cause);
  }

  private String log() throws IOException {
    return Files.readString(process.data().resolve("log/stillpoint.log"));
  }

  /** Waits until a write gets 503, and checks that the error reveals nothing about the database. */
  void awaitRefusedWrite() throws Exception {
    Client client = new SdkClient(sdk, MODEL);
    Workloads.await(
        "a write gets 503",
        () -> {
          String id = UUID.randomUUID().toString();
          Write write = Write.put(new Key(TABLE, "S:" + id, "S:probe"), Image.v(id));
          History.Call call = history.invoke(write);
          Outcome outcome = client.execute(write);
          call.complete(outcome);
          assertFalse(
              outcome.toString().matches("(?s).*(localhost|schema|_items|base/|pg_).*"),
              outcome::toString);
          return outcome instanceof Outcome.NotApplied;
        });
  }

  /** Ends the load, and checks each of its responses against the table and its indexes. */
  void finishAndCheck() throws Exception {
    clients.finishAndCheck();
    Dump dump = steps.stableDump(process, MODEL, () -> {});
    RingSteps.CHECKER.check(history.entries(), List.of(dump)).assertAccepted();
  }

  /** Like {@link #finishAndCheck}, and also compares the table with its stream and its archive. */
  void finishAndCheckChangeLog() throws Exception {
    finishAndCheck();
    steps.assertStreamAndRestoreMatch(sdk, TABLE, Instant.now());
  }

  @Override
  public void close() {
    if (clients != null) {
      clients.close();
    }
    sdk.close();
    process.close();
  }
}
