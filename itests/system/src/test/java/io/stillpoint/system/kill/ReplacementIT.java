package io.stillpoint.system.kill;

import static io.stillpoint.system.kill.Workloads.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.AdminClient;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Loses one of two servers, together with its data folder. */
@Tag("OPS-26")
class ReplacementIT {
  @TempDir Path folder;
  private TestDeployment deployment;
  private ServerProcess survivor;
  private ServerProcess victim;
  private String id;

  @BeforeEach
  void start() throws Exception {
    deployment = new TestDeployment(folder);
    survivor = deployment.join();
    victim = deployment.join();
    id = AdminClient.parse(victim.command("server:list --json")).at("/0/id").asText();
    await("both are listed", this::isVictimListed);
  }

  @AfterEach
  void stop() {
    deployment.close();
  }

  @Test
  @Tag("slow")
  void replacesKilledServerWithoutOperator() throws Exception {
    victim.kill();
    deployment.join().command("setting:set slowRequestMillis=9000");
    await("the killed server is dismissed", () -> !isVictimListed());
    await("no warning names it", () -> !survivor.shell("health:check").contains(id));
  }

  @Test
  void refusesToDismissRunningServer() throws Exception {
    String result = survivor.shell("server:dismiss", id);
    assertTrue(result.startsWith("1\n") && result.contains("is running"), result);
    assertTrue(isVictimListed());
  }

  @Test
  @Tag("slow")
  void dismissedServerCatchesUpAfterPause() throws Exception {
    victim.signal("STOP");
    survivor.command("setting:set slowRequestMillis=9000");
    await("the remedy", () -> survivor.shell("health:check").contains("server:dismiss " + id));
    survivor.command("server:dismiss", id);
    assertFalse(isVictimListed());

    victim.signal("CONT");
    await("it is listed again", this::isVictimListed);
    await("it has the same settings", () -> !survivor.shell("health:check").contains("differ in"));
  }

  private boolean isVictimListed() throws Exception {
    return survivor.command("server:list").contains(id);
  }
}
