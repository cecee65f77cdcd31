package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Tests that a command for "all" leaves nothing out, or says what it has left out. */
@Tag("OPS-1")
class CompleteListsIT {
  private static final String DEFAULT = "000000000000";
  private static final String OTHER = "111122223333";

  @TempDir static Path data;
  private static FelixServer server;
  private static AdminClient admin;

  @BeforeAll
  static void start() {
    server =
        FelixServer.start(
            data,
            "local",
            Map.of(
                "io.stillpoint.sqlite-local.cfg", FelixServer.localConfig("path=data/local.db"),
                "io.stillpoint.sqlite-old.cfg", List.of("instance=old", "path=data/old.db"),
                "org.example.uninstalled-far.cfg", List.of("instance=far"),
                "io.stillpoint.admin.cfg", List.of("port=0")));
    server.awaitServing("old");
    admin = new AdminClient(server);
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String run(String line) {
    List<String> words = List.of(line.split(" "));
    return admin.shell(words.get(0), words.stream().skip(1).toArray(String[]::new));
  }

  private static void assertFails(String line, String expected) {
    RuntimeException failure = assertThrows(RuntimeException.class, () -> run(line), line);
    assertContains(failure + " " + failure.getCause(), expected);
  }

  private static void assertContains(String text, String expected) {
    assertTrue(text.contains(expected), text);
  }

  private static void createTable(String account, String name, String instance) throws IOException {
    Path items = Files.writeString(data.resolve("items.json"), "{\"Item\":{\"k\":{\"S\":\"1\"}}}");
    run(
        "table:import %s %s --key k:S --account %s --on %s"
            .formatted(name, items, account, instance));
  }

  private static void finishSwap(String account) {
    run("swap:status Music --wait --account " + account);
    run("swap:finish Music --account " + account);
    run("swap:status Music --wait --account " + account);
  }

  @Test
  @Tag("RT-5")
  void movesTheTablesOfAllAccounts() throws IOException {
    String moveAll = "swap:start --all-from old --to local";
    createTable(OTHER, "Music", "local");
    run("swap:start Music --to old --account " + OTHER);
    assertContains(
        run("swap:status Music --wait --account " + OTHER), "swap:finish Music --account " + OTHER);
    assertFails(moveAll + " --account " + DEFAULT, "only tables of other accounts");

    createTable(DEFAULT, "Music", "old");
    assertFails(moveAll, "Nothing was changed");
    assertFails("swap:status Music", "has no active swap");

    finishSwap(OTHER);
    assertEquals(2, AdminClient.parse(run(moveAll + " --json")).size());
    finishSwap(DEFAULT);
    finishSwap(OTHER);
    assertFails(moveAll, "has no tables");
  }

  @Test
  @Tag("BKP-10")
  void waitsForTheMigrationsOfAllAccounts() {
    try (DynamoDbClient client = SharedServer.client(server.endpoint())) {
      new LiveTable(client, "source", 5, false).close();
      run(
          "migration:start source --access-key=local --secret-key=env:PATH --from=%s --account %s"
              .formatted(server.endpoint(), OTHER));
      assertContains(run("migration:status --wait"), "following");
      assertEquals("No migrations.", run("migration:status --wait --account " + DEFAULT));
      run("migration:abort source --account " + OTHER);
    }
  }

  @Test
  @Tag("DROP-11")
  void namesAnInstanceThatWasNotSearchedForOrphans() {
    assertContains(run("table:orphans").replaceAll(" +", " "), "far unknown Not searched.");
  }

  @Test
  void showsThisServerWhileTheOthersCannotBeListed() {
    run("backend:stop sqlite --yes");
    try {
      JsonNode page = AdminClient.parse(admin.get("/api/servers").body());
      assertTrue(page.path("servers").path(0).path("self").asBoolean(), page::toString);
      assertContains(page.path("problem").asText(), "other servers cannot be listed");
      assertFails("server:list", "other servers cannot be listed");
    } finally {
      run("backend:start sqlite");
      server.awaitServing("local");
      server.awaitServing("old");
    }
  }
}
