package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.plugins.SharedConfiguration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests how {@code instance:add} reads a database's URL. */
@Tag("OPS-1")
@Tag("OPS-26")
class InstanceAddTest {
  private final List<String> added = new ArrayList<>();
  private final TestShell.Answer add =
      arguments -> {
        var edit = (SharedConfiguration.Edit) arguments[2];
        added.add(arguments[0] + " " + arguments[1] + " " + new TreeMap<>(edit.set()));
        return "rollout-1";
      };
  private final TestShell shell =
      new TestShell(
          TestShell.stub(Jobs.class, Map.of()),
          TestShell.stub(SharedConfiguration.class, Map.of("addInstance", add)));

  @Test
  void turnsUrlIntoSettings() {
    shell.run(
        "instance:add pg postgres://app@db/t?sslmode=require&instance=pg password=env:PG --no-wait");
    shell.run("instance:add m --backend mongodb uri=mongodb://db --no-wait");
    assertEquals(
        List.of(
            "pg postgres {database=t, host=db, password=env:PG, port=5432, sslMode=require, user=app}",
            "m mongodb {uri=mongodb://db}"),
        added);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          pg postgres://app:hunter2@db/t                     | must not contain a password. Use password=file:
          pg postgres://db/t?pwd=hunter2                     | must not contain a password
          pg postgres://app:hunter2/t                        | invalid host
          pg app:hunter2@db/t                                | must have the form
          pg postgres://db/t host=hunter2                    | already set
          pg postgres://db/t?instance=hunter2                | another instance
          postgres://app:hunter2@db/t                        | either one URL or --backend
          pg postgres://db/t?pwd=hunter2 --backend postgres  | either one URL or --backend
          pg --backend postgres://app:hunter2@db/t           | either one URL or --backend
          pg --database=postgres://app:hunter2@db/t          | Unknown option
          """)
  void explainsMistakeWithoutQuotingSecret(String arguments, String explanation) {
    String error = shell.assertUsageError("instance:add " + arguments).getMessage();
    assertTrue(error.contains(explanation), error);
    assertFalse(error.contains("hunter2"), error);
  }
}
