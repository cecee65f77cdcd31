package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.SharedServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.TableDescription;

/**
 * Runs examples/opentofu. OpenTofu and its AWS provider come from the conda environment in {@code
 * -Dstillpoint.opentofu}, which micromamba creates if it is missing.
 */
@Tag("interop")
@Tag("DDB-1")
@Tag("DDB-6")
class OpenTofuIT {
  private static final Path ENVIRONMENT =
      Path.of(System.getProperty("stillpoint.opentofu", "target/opentofu")).toAbsolutePath();
  private static final Path TOFU = ENVIRONMENT.resolve("bin/tofu");

  @TempDir Path folder;

  @Test
  void appliesUpdatesAndDestroysTable() throws Exception {
    install();
    Files.copy(
        Path.of(System.getProperty("stillpoint.root"), "examples/opentofu/main.tf"),
        folder.resolve("main.tf"));
    try (FelixServer server = FelixServer.start(folder.resolve("server"), "memory=true");
        DynamoDbClient client = SharedServer.client(server.endpoint())) {
      Files.writeString(
          folder.resolve("terraform.tfvars"), "endpoint = \"" + server.endpoint() + "\"\n");
      applyWithoutDrift("-var=production=false");
      String id = client.describeTable(t -> t.tableName("Orders")).table().tableId();
      assertEquals(
          "expires",
          client
              .describeTimeToLive(t -> t.tableName("Orders"))
              .timeToLiveDescription()
              .attributeName());

      applyWithoutDrift("-var=production=true");
      TableDescription table = client.describeTable(t -> t.tableName("Orders")).table();
      assertEquals(id, table.tableId(), "updated in place");
      assertEquals("NEW_AND_OLD_IMAGES", table.streamSpecification().streamViewTypeAsString());
      assertEquals(
          List.of("production"),
          client.listTagsOfResource(t -> t.resourceArn(table.tableArn())).tags().stream()
              .map(tag -> tag.value())
              .toList());
      assertEquals(
          "shipped",
          client
              .scan(t -> t.tableName("Orders").indexName("by-state"))
              .items()
              .get(0)
              .get("state")
              .s());

      run(TOFU.toString(), "destroy", "-auto-approve");
      assertEquals(List.of(), client.listTables().tableNames());
    }
  }

  private void applyWithoutDrift(String variable) throws Exception {
    run(TOFU.toString(), "apply", "-auto-approve", variable);
    // The exit status is 2 if the plan has changes.
    run(TOFU.toString(), "plan", "-detailed-exitcode", variable);
  }

  /**
   * Installs the programs and points OpenTofu at the provider, which replaces {@code tofu init}.
   */
  private void install() throws Exception {
    Programs.install(ENVIRONMENT, "tofu", "opentofu=1.11.5", "terraform-provider-aws=6.46.0");
    try (Stream<Path> files = Files.walk(ENVIRONMENT.resolve("plugins"))) {
      Path provider =
          files
              .filter(file -> file.getFileName().toString().startsWith("terraform-provider-aws"))
              .findFirst()
              .orElseThrow();
      Files.write(
          folder.resolve("tofurc"),
          List.of(
              "provider_installation {",
              "  dev_overrides {",
              "    \"hashicorp/aws\" = \"" + provider.getParent() + "\"",
              "  }",
              "}"));
    }
  }

  private void run(String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(folder.toFile());
    builder.environment().put("TF_CLI_CONFIG_FILE", folder.resolve("tofurc").toString());
    builder.environment().put("TF_CLI_ARGS", "-no-color -input=false");
    Programs.run(builder);
  }
}
