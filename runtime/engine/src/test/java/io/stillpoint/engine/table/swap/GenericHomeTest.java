package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.table.swap.HomeMoveTest.move;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableState;
import io.stillpoint.engine.deployment.HomeMover.Step;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.error.ServiceException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs servers whose home is an instance without a coordination store of its own. */
@Tag("COORD-11")
@Tag("COORD-12")
@Tag("ci")
class GenericHomeTest {
  private static final String HOME = "generic";

  @TempDir Path folder;
  private final Map<String, TestBackend> instances =
      Map.of(
          "local",
          TestBackend.inMemory(),
          "left",
          TestBackend.inMemory(),
          HOME,
          TestBackend.inMemory());
  private final List<SwapServer> servers = new ArrayList<>();

  @AfterEach
  void close() {
    servers.forEach(SwapServer::close);
    instances.values().forEach(TestBackend::close);
  }

  private SwapServer start(String name, String home) {
    SwapServer server =
        new SwapServer(
            instances, (table, step) -> {}, Duration.ofHours(1), home, folder.resolve(name));
    servers.add(server);
    return server;
  }

  private void stop(SwapServer server) {
    servers.remove(server);
    server.close();
  }

  private static void assertHome(String home, SwapServer server) {
    assertTrue(server.awaitServing().client.ok("ListTables", "{}").contains("Music"));
    assertEquals(home, server.deployment.metadata.home());
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(30));
  }

  private void deleteMetadataTable() {
    TestBackend home = instances.get(HOME);
    home.tables().stream()
        .filter(table -> table.name().equals("metadata"))
        .forEach(table -> home.storage().delete(table.id(), deadline()));
  }

  @Test
  void movesStoreInAndOutAndRunsJobsOnIt() {
    SwapServer server = start("a", "local").awaitServing();
    server.createWithItems("Music");
    assertEquals(List.of(), instances.get(HOME).tables(), "only a home gets the hidden tables");

    move(server, HOME, step -> {});
    server.swap("Music", HOME);
    server.awaitState("Music", "CUT_OVER");
    server.finish("Music");
    SwapServer other = start("b", HOME);
    assertHome(HOME, other);
    String refusal =
        assertThrows(ServiceException.class, () -> move(server, "local", step -> {})).getMessage();
    assertTrue(refusal.contains("Other servers use 'generic'"), refusal);

    stop(other);
    move(server, "local", step -> {});
    assertHome("local", server);
    move(server, HOME, step -> {});
    assertHome(HOME, start("b", HOME));
  }

  @Test
  void serverThatStartsAbortsMove() {
    SwapServer server = start("a", HOME).awaitServing();
    server.create("Music");
    assertThrows(
        ServiceException.class,
        () ->
            move(
                server,
                "left",
                step -> {
                  if (step == Step.COPIED) {
                    assertHome(HOME, start("b", HOME));
                  }
                }));
    assertHome(HOME, server);
  }

  @Test
  void refusesHomeWhoseTableIsLost() {
    SwapServer server = start("a", HOME).awaitServing();
    server.create("Music");
    stop(server);
    deleteMetadataTable();

    for (String dataFolder : List.of("a", "new")) {
      SwapServer refusing = start(dataFolder, HOME);
      String reason =
          await("a rejection", () -> refusing.backends.admission().rejection(HOME).orElse(null));
      assertTrue(reason.contains("holds the metadata store is missing"), reason);
    }
  }

  /** Follows "A lost metadata table" in the guide to restores. */
  @Test
  void adoptsTablesOfOnlyInstanceAfterLossOfItsStore() {
    Path data = folder.resolve("a");
    SwapServer server = start("a", HOME).awaitServing();
    server.create("Music");
    server.put("Music", 1, "kept");
    server.swap("Music", HOME);
    server.awaitState("Music", "CUT_OVER");
    server.finish("Music");
    String item = server.get("Music", 1);
    stop(server);
    deleteMetadataTable();

    try (TestBackend empty = TestBackend.inMemory();
        SwapServer next =
            new SwapServer(
                Map.of("new", empty, HOME, instances.get(HOME)),
                (table, step) -> {},
                Duration.ofHours(1),
                "new",
                data)) {
      await("a rejection", () -> next.backends.admission().rejection("new").isPresent());
      Remedies.apply(next.deployment.identityFindings, "home/new", "abandon");
      next.awaitServing().recover("Music", "use-" + HOME);

      assertEquals(item, next.get("Music", 1));
    }
  }

  @Test
  void createsNoStoreInEmptyDatabaseOfServerThatHadOne() {
    SwapServer server = start("a", HOME).awaitServing();
    server.create("Music");
    stop(server);
    TestBackend home = instances.get(HOME);
    home.tables().forEach(table -> home.storage().delete(table.id(), deadline()));

    SwapServer refusing = start("a", HOME);
    String reason =
        await("a rejection", () -> refusing.backends.admission().rejection(HOME).orElse(null));
    assertTrue(reason.contains("does not hold it"), reason);
    assertTrue(home.tables().stream().noneMatch(table -> table.state() == TableState.LIVE));
  }

  @Test
  void servesFormerHomeWhoseTableIsLost() {
    SwapServer server = start("a", HOME).awaitServing();
    server.create("Music");
    move(server, "local", step -> {});
    stop(server);
    deleteMetadataTable();

    assertHome("local", start("a", "local"));
  }
}
