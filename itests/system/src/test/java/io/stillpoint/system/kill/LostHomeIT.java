package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.Workloads.await;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.FelixServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Loses the home with the table Lost. The data folder survives, and so does the table Kept. */
@Tag("BKP-8")
@Tag("ci")
class LostHomeIT {
  private static final Pattern CHOICE =
      Pattern.compile("--choose (\\S+=(?:accept|abandon|merge|use-other)) ");

  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void namesTablesOfTheHomeUntilTheyAreRestored(boolean sharedStore) throws Exception {
    Path data = folder.resolve("server");
    try (ServerProcess server =
        ServerProcess.start(
            data,
            Map.of(
                "stillpoint.cfg", List.of("place.Kept=other"),
                "io.stillpoint.sqlite-local.cfg", FelixServer.localConfig("path=data/local.db"),
                "io.stillpoint.sqlite-other.cfg",
                    List.of("instance=other", "path=data/other.db")))) {
      if (sharedStore) {
        server.command("setting:set backup.store=" + folder.resolve("store"));
      }
      server.awaitServing("other");
      try (DynamoDbClient sdk = Workloads.connect(server)) {
        ClonedHomeIT.createTable(sdk, "Kept");
        ClonedHomeIT.createTable(sdk, "Lost");
      }
      server.command("backup:create Lost");
      await(
          "the saved state",
          () -> server.shell("backup:restore --all").contains("Lost: It has not been lost"));
      server.stop();
      Files.delete(data.resolve("data/local.db"));
      server.startUntil("local.db is missing");

      await("only Lost is missing", () -> followPlan(server).contains("(000000000000/Lost)"));

      String health = server.shell("health:check");
      Matcher advice = Pattern.compile("backup:restore --all --from [\\w-]+").matcher(health);
      assertTrue(advice.find() && health.contains("(000000000000/Lost)"), health);
      server.command(advice.group() + " --yes");
      assertTrue(server.command("recover").contains("Nothing needs recovery."));
      await("health", () -> server.shell("health:check").startsWith("0\n"));
    }
  }

  /** Returns the plan, and takes its first choice that keeps what has survived. */
  private static String followPlan(ServerProcess server) throws Exception {
    String plan = server.shell("recover");
    Matcher choice = CHOICE.matcher(plan);
    if (choice.find()) {
      server.shell("recover --yes --discard-writes --choose " + choice.group(1));
    }
    return plan;
  }
}
