package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.error.LaunchException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("OPS-26")
class DeploymentOptionsTest {
  private static final Map<String, String> ENVIRONMENT =
      Map.of("STILLPOINT_DATABASE", "postgres://app@db/t", "STILLPOINT_MASTER_KEY", "env:PATH");

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          --database postgres://app:hunter2@db/t            | must not contain a password
          --database postgres://app:1/hunter2?a=@db/t       | must not contain a password
          --database postgres://app@org:hunter2@db/t        | must have the form
          --database postgres://app:hunter2/t               | invalid host
          --database postgres://db/t?password=hunter2       | must not contain a password
          --database mongodb://db/t?proxyPassword=hunter2   | must not contain a password
          --database postgres://db/t?hunter2                | not KEY=VALUE
          --database postgres://db/t?a=%hunter2             | hexadecimal
          --database postgres://app@db/t?user=hunter2       | already set
          --database postgres://db:70000/t                  | port
          --database postgres://::1/t                       | in brackets
          --database postgres://db                          | must have the form
          --database mysql://db/t                           | must begin with
          --database postgres://db/t --dev                  | cannot be combined
          --database-password hunter2                       | must be a reference
          --database-password env:hunter2                   | is not set
          --database-password env:PATH                      | neither --database
          --database-pasword=hunter2                        | Did you mean --database-password?
          --master-key hunter2                              | must be a reference
          --port --master-key=hunter2                       | --port
          --port=postgres://app:hunter2@db/t                | --port
          --databse postgres://app:hunter2@db/t             | Did you mean --database?
          postgres://app:hunter2@db/t                       | Put --database before
          start postgres://app:hunter2@db/t                 | Unexpected argument
          stop --database postgres://app:hunter2@db/t       | only to start
          table:list --database postgres://app:hunter2@db/t | only to start
          """)
  void explainsMistakeWithoutQuotingSecret(String line, String explanation) {
    String error =
        assertThrows(
                LaunchException.class, () -> EnvironmentOptions.parse(Map.of(), line.split(" ")))
            .getMessage();
    assertTrue(error.contains(explanation), error);
    assertFalse(error.contains("hunter2"), error);
  }

  @Test
  void combinesVariablesWithOptions() throws Exception {
    assertEquals(
        "file:" + Path.of("pom.xml").toAbsolutePath(),
        EnvironmentOptions.parse(ENVIRONMENT, "--database-password=file:pom.xml")
            .deployment()
            .database()
            .orElseThrow()
            .settings()
            .get("password"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"--in-memory", "stop", "table:list"})
  void ignoresVariablesInMemoryAndInClients(String argument) throws Exception {
    assertEquals(
        DeploymentOptions.NONE, EnvironmentOptions.parse(ENVIRONMENT, argument).deployment());
  }
}
