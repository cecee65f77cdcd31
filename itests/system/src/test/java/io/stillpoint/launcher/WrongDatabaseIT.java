package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.Requests;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a server whose files no longer point to its data. It has one table, on {@code other}. */
@Tag("OPS-5")
class WrongDatabaseIT {
  private static final String[] START = {"--data", "d", "--port", "0", "--instant-tables"};
  private static final String LOCAL = "io.stillpoint.sqlite-local.cfg";
  private static final String OTHER = "io.stillpoint.sqlite-other.cfg";

  @TempDir Path folder;

  private Installation stillpoint;

  @BeforeEach
  void createTableAndKill() throws Exception {
    Files.createDirectories(folder.resolve("d/etc"));
    write("stillpoint.cfg", "default=other");
    write(OTHER, "instance=other\npath=data/other.db");
    stillpoint = Installation.built(folder);
    StillpointProcess server = stillpoint.serve(START);
    stillpoint.awaitShown("d", "instance:info other", "SERVING");
    Requests.request(
        Requests.endpoint(server),
        "CreateTable",
        """
        {"TableName":"Kept","BillingMode":"PAY_PER_REQUEST",
         "KeySchema":[{"AttributeName":"k","KeyType":"HASH"}],
         "AttributeDefinitions":[{"AttributeName":"k","AttributeType":"S"}]}\
        """);
    server.kill();
    server.awaitExit();
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  private void write(String file, String text) throws Exception {
    Files.writeString(folder.resolve("d/etc").resolve(file), text);
  }

  private void assertRefused(String message) throws Exception {
    StillpointProcess server = stillpoint.start(START);
    assertEquals(6, server.awaitExit(), server::transcript);
    server.awaitError(message);
  }

  /** Starts a server that waits for an operator, and waits until its plan says why. */
  private StillpointProcess startWaiting(String data, String finding) throws Exception {
    StillpointProcess server = stillpoint.start("--data", data, "--port", "0");
    stillpoint.awaitShown(data, "recover", finding);
    return server;
  }

  private void choose(String remedy) throws Exception {
    stillpoint
        .start("exec", "recover --yes --discard-writes --choose " + remedy, "--data", "d")
        .awaitExit();
  }

  @Test
  @Tag("slow")
  @Tag("OPS-25")
  void startsEmptyAfterLossOfHomeFileOnlyOnPurpose() throws Exception {
    Files.delete(folder.resolve("d/data/local.db"));
    startWaiting("d", "local.db is missing");
    assertFalse(Files.exists(folder.resolve("d/data/local.db")));

    choose("database/local=accept");

    stillpoint.awaitShown("d", "recover", "table/Kept");
  }

  @Test
  @Tag("slow")
  @Tag("OPS-25")
  void servesAgainOnceDamagedStateIsGivenUp() throws Exception {
    Files.writeString(folder.resolve("d/data/state.json"), "{");
    startWaiting("d", "state.json is unreadable or damaged");

    choose("server/state=reset");
    // Without its state, the server cannot tell its SQLite home from a copy.
    choose("deployment/clone=move");

    stillpoint.awaitShown("d", "table:list", "ACTIVE");
  }

  @Test
  void refusesAnotherHome() throws Exception {
    write("stillpoint.cfg", "home=other");

    startWaiting("d", "metadata store is on the instance 'local'");
  }

  @Test
  @Tag("slow")
  void namesTheRightHomeAfterTypo() throws Exception {
    write("stillpoint.cfg", "home=locl");

    assertRefused("set home=local");
  }

  @Test
  @Tag("slow")
  void pointsToRescuedData() throws Exception {
    Path data = folder.toRealPath().resolve("d/data");
    Files.move(data.resolve("local.db"), data.resolve("local.db-saved"));
    Files.delete(data.resolve("local.db-epoch"));

    startWaiting("d", "saved its data in " + data.resolve("local.db-saved"));
  }

  @Test
  @Tag("slow")
  void protectsMetadataStoreThatHasOnlyKeys() throws Exception {
    StillpointProcess server = stillpoint.serve("--data", "keys", "--port", "0");
    assertEquals(0, stillpoint.start("key:create shop --role admin", "--data", "keys").awaitExit());
    server.kill();
    server.awaitExit();
    Files.writeString(folder.resolve("keys/etc").resolve(LOCAL), "instance=local\nmemory=true");

    startWaiting("keys", "database/local");
  }

  @Test
  @Tag("slow")
  void refusesInvalidServerSettings() throws Exception {
    write("stillpoint.cfg", "region=Europe");

    assertRefused("etc/stillpoint.cfg is invalid: region");
  }

  @Test
  @Tag("slow")
  void replacesMetadataStoreOnlyOnPurpose() throws Exception {
    write(LOCAL, "instance=local\npath=data/new.db");
    StillpointProcess server = startWaiting("d", "new.db is missing or empty");
    assertFalse(Files.exists(folder.resolve("d/data/new.db")));

    choose("database/local=accept");
    String endpoint = Requests.endpoint(server);

    stillpoint.awaitShown("d", "recover", "table/Kept=use-other");
    StillpointProcess adopt =
        stillpoint.start("exec", "recover --choose table/Kept=use-other --yes", "--data", "d");
    assertEquals(0, adopt.awaitExit(), adopt::transcript);
    assertTrue(Requests.request(endpoint, "ListTables", "{}").contains("Kept"));
  }

  @Test
  @Tag("slow")
  void refusesInstanceWithoutItsTablesUntilCorrected() throws Exception {
    write(OTHER, "instance=other\npath=data/othr.db");
    String endpoint = Requests.endpoint(stillpoint.serve(START));

    stillpoint.awaitShown("d", "health:check", "There are tables on the instance 'other'");
    assertFalse(Files.exists(folder.resolve("d/data/othr.db")));

    write(OTHER, "instance=other\npath=data/other.db");
    stillpoint.awaitShown("d", "table:list", "ACTIVE");
    Requests.request(endpoint, "Scan", "{\"TableName\":\"Kept\"}");
  }

  @Test
  @Tag("slow")
  void opensMovedFolderAndFolderWithoutLocalState() throws Exception {
    Files.move(folder.resolve("d"), folder.resolve("moved"));
    StillpointProcess server = stillpoint.serve("--data", "moved", "--port", "0");
    stillpoint.awaitShown("moved", "table:list", "ACTIVE");
    server.terminate();
    server.awaitExit();

    Files.move(folder.resolve("moved"), folder.resolve("d"));
    Files.delete(folder.resolve("d/data/state.json"));
    server = stillpoint.serve(START);
    choose("deployment/clone=move");
    stillpoint.awaitShown("d", "table:list", "ACTIVE");
    server.terminate();
    server.awaitExit();

    refusesAnotherHome();
  }
}
