package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.error.LaunchException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-2")
class EnvironmentOptionsTest {
  private static final Map<String, String> ENVIRONMENT =
      Map.of("STILLPOINT_DATA", "/srv/tables", "STILLPOINT_PORT", "8001");

  @Test
  void commandLineTakesPrecedence() throws Exception {
    assertEquals(
        Invocation.parse("--data=/srv/tables", "--port=8001"),
        EnvironmentOptions.parse(ENVIRONMENT));
    assertEquals(
        Invocation.parse("--in-memory", "--port=1"),
        EnvironmentOptions.parse(ENVIRONMENT, "--in-memory", "--port=1"));
  }

  @Test
  @Tag("DEV-7")
  void repeatedSeedReplacesItsVariable() throws Exception {
    assertEquals(
        "[pom.xml, src]",
        EnvironmentOptions.parse(Map.of("STILLPOINT_SEED", "."), "--seed=pom.xml", "--seed=src")
            .seed()
            .toString());
  }

  @Test
  void clientsUseOnlyTheDataFolder() throws Exception {
    for (String command : List.of("stop", "shell", "key:list")) {
      assertEquals(
          Invocation.parse(command, "--data=/srv/tables"),
          EnvironmentOptions.parse(ENVIRONMENT, command));
    }
  }

  @Test
  @Tag("DEV-6")
  void developmentTakesItsFolderOnlyFromCommandLine() throws Exception {
    assertTrue(EnvironmentOptions.parse(ENVIRONMENT, "--dev").inMemory());
    assertEquals(
        Invocation.parse("--dev", "--data=d", "--port=8001"),
        EnvironmentOptions.parse(ENVIRONMENT, "--dev", "--data=d"));
  }

  @Test
  @Tag("DEV-6")
  void developmentRefusesDatabaseVariable() {
    Map<String, String> environment = Map.of("STILLPOINT_DATABASE", "postgres://app@db/tables");
    assertThrows(LaunchException.class, () -> EnvironmentOptions.parse(environment, "--dev"));
    assertThrows(
        LaunchException.class, () -> EnvironmentOptions.parse(environment, "--dev", "--data=d"));
  }

  @Test
  @Tag("DEV-6")
  void onlyFlagsOfDynamoDbLocalReplaceIt() throws Exception {
    assertTrue(EnvironmentOptions.parse(ENVIRONMENT, "-inMemory").replacesLocal());
    assertTrue(EnvironmentOptions.parse(ENVIRONMENT, "-sharedDb").replacesLocal());
    assertFalse(EnvironmentOptions.parse(ENVIRONMENT, "--in-memory").replacesLocal());
  }

  @Test
  void namesInvalidVariable() {
    String message =
        assertThrows(
                LaunchException.class,
                () -> EnvironmentOptions.parse(Map.of("STILLPOINT_PORT", "x")))
            .getMessage();
    assertTrue(message.contains("STILLPOINT_PORT"), message);
  }
}
