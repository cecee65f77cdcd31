package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;

/** Runs the migration commands and the AWS bundle, with the server as its own source. */
@Tag("BKP-10")
@ExtendWith(SharedServer.class)
class MigrationIT {
  @Test
  void migratesThroughTheShell(FelixServer server, DynamoDbClient client, @TempDir Path folder)
      throws Exception {
    Path profile = Files.writeString(folder.resolve("credentials"), "[default]\nsecret=hidden");
    AdminClient admin = new AdminClient(server);
    Function<String, String> start =
        arguments -> {
          try {
            return admin.shell(
                "migration:start",
                ("--access-key=local --secret-key=env:PATH --from="
                        + server.endpoint()
                        + " "
                        + arguments)
                    .split(" "));
          } catch (RuntimeException e) {
            return e + " " + e.getCause();
          }
        };
    try (LiveTable source = new LiveTable(client, "migrating", 50, false)) {
      Map.of(
              "migrating",
              "already exists here",
              "absent",
              "Table: absent not found",
              "migrating --as=migrated --from=http://127.0.0.1:1",
              "cannot be reached",
              "migrating --as=migrated --secret-key=file:/absent",
              "/absent cannot be read",
              "migrating --as=migrated --access-key=file:" + profile,
              "must hold one line",
              "migrating --as=migrated --secret-key=literal",
              "must be a reference",
              "migrating --as=migrated --on=absent",
              "not running",
              "migrating --as=migrated --dry-run",
              "READ UNITS")
          .forEach((arguments, expected) -> {
            String output = start.apply(arguments);
            assertTrue(output.contains(expected), output);
          });
      assertEquals("No migrations.", admin.shell("migration:status"));

      String started = start.apply("migrating --as=migrated");
      assertTrue(started.contains("Started"), started);
      assertTrue(admin.shell("job:list").contains(started.split("Job: ")[1].strip()), started);
      source.write(20);
      assertTrue(
          admin
              .shell("migration:status", "migrated", "--wait", "--json")
              .contains("\"state\":\"FOLLOWING\""));
      source.assertCopied(client, "migrated");
      assertTrue(admin.shell("recover").endsWith("Nothing needs recovery."));
      admin.shell("migration:abort", "migrated");
      assertEquals("No migrations.", admin.shell("migration:status"));
    }
  }
}
