package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.ReplicatedPair;
import io.stillpoint.tck.history.load.SdkTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Replaces the only server while one of the two PostgreSQL hosts that it lists is down. */
@Tag("PG-11")
@Tag("OPS-25")
class SilentHostIT {
  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  Path folder;

  @Test
  void newServerStartsAfterConfirmation() throws Exception {
    try (ReplicatedPair pair = ReplicatedPair.startSynchronous();
        ServerProcess server = ServerProcess.start(folder.resolve("old"), configuration(pair));
        DynamoDbClient sdk = Workloads.connect(server)) {
      server.awaitServing("second");
      SdkTable.create(sdk, "Orders", Duration.ofSeconds(20));
      server.command("backup:create", "Orders", "--name", "before");
      server.stop();
      pair.primary().crash();
      pair.promote();

      try (ServerProcess fresh = ServerProcess.unstarted(configure(folder.resolve("new"), pair))) {
        fresh.startUntil("may have another primary");
        String health = fresh.shell("health:check");
        assertEquals(1, count("'home' is connecting", health), health);
        assertTrue(health.contains("see the check 'instances'"), health);
        String plan = fresh.shell("recover");
        assertEquals(1, count("may have another primary", plan), plan);
        assertTrue(plan.contains(pair.primary().port() + " was promoted later"), plan);

        fresh.command("recover", "--choose=database/home=accept", "--yes");
        fresh.awaitServing("second");
        fresh.stop();

        fresh.startUntil("  data ");
        fresh.awaitServing("second");
        fresh.command("backup:create", "Orders", "--name", "after");
        assertEquals("Nothing needs recovery.", fresh.command("recover").strip());
      }
    }
  }

  private static long count(String text, String output) {
    return Pattern.compile(text, Pattern.LITERAL).matcher(output).results().count();
  }

  private Path configure(Path data, ReplicatedPair pair) throws Exception {
    Path etc = Files.createDirectories(data.resolve("etc"));
    for (Map.Entry<String, List<String>> file : configuration(pair).entrySet()) {
      Files.write(etc.resolve(file.getKey()), file.getValue());
    }
    return data;
  }

  private Map<String, List<String>> configuration(ReplicatedPair pair) {
    return Map.of(
        "io.stillpoint.postgres-home.cfg", instance("home", pair),
        "io.stillpoint.postgres-second.cfg", instance("second", pair),
        "stillpoint.cfg", List.of("home=home", "default=second"),
        "io.stillpoint.backup.cfg", List.of("store=" + folder.resolve("store")));
  }

  private static List<String> instance(String name, ReplicatedPair pair) {
    return List.of(
        "instance=" + name,
        "host=localhost,localhost",
        "port=" + pair.primary().port() + "," + pair.standby().port(),
        "database=postgres",
        "schema=" + name,
        "user=postgres",
        "sslMode=disable");
  }
}
