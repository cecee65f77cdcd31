package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.table.lifecycle.TestEngine.deadline;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.admin.Finding.Remedy;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.deployment.HomeMover.Step;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.support.config.StateFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes, loses and detaches the home 'local' of a deployment whose tables are on 'left'. */
@Tag("OPS-5")
@Tag("OPS-25")
@Tag("ci")
class DeploymentIdTest {
  @TempDir Path folder;
  private final Map<String, TestBackend> instances =
      new HashMap<>(
          Map.of(
              "local",
              TestBackend.inMemory(),
              "left",
              TestBackend.inMemory(),
              "right",
              TestBackend.inMemory()));
  private SwapServer server;

  @AfterEach
  void close() {
    server.close();
    instances.values().forEach(TestBackend::close);
  }

  private SwapServer start(String home) {
    server =
        new SwapServer(
            Map.copyOf(instances), (table, step) -> {}, Duration.ofHours(1), home, folder);
    return server;
  }

  private SwapServer restart(String home) {
    server.close();
    return start(home);
  }

  /** Returns the deployment ID. */
  private String startWithTable() {
    start("local").awaitServing().create("Music");
    return id();
  }

  private String id() {
    return server.deployment.id.get(deadline());
  }

  private void choose(String subject, String remedy, Remedy.Kind kind) {
    FindingSource source = server.deployment.identityFindings;
    List<String> expected = List.of(subject + "=" + remedy + " " + kind);
    await("the offer " + expected, () -> Remedies.offered(source).equals(expected));
    assertFalse(server.backends.isServing(server.deployment.metadata.home()));
    Remedies.apply(source, subject, remedy);
    server.awaitServing();
    assertEquals(List.of(), source.findings());
  }

  private void assertHasTableWithHome(String home) {
    assertTrue(server.awaitServing().client.ok("ListTables", "{}").contains("Music"));
    assertEquals(home, server.deployment.metadata.home(), "[OPS-25/home]");
  }

  @Test
  void keepsIdThroughMoveAndLossOfLocalState() throws IOException {
    String id = startWithTable();
    HomeMoveTest.move(server, "right", step -> {});
    server.close();
    Files.delete(new StateFile(folder).path());

    start("local");

    assertHasTableWithHome("right");
    assertEquals(id, id());
  }

  @Test
  void knowsIdWhileHomeIsUnavailable() {
    String id = startWithTable();
    server.setProperty("local", BackendProperties.STATUS, "CONNECTING");
    assertEquals(id, id());
  }

  @Test
  void refusesHomeThatWasLeftBeforeItsFirstUse() {
    start("local").awaitServing();
    restart("right").awaitServing().create("Music");

    restart("local");

    await("a rejection", () -> server.backends.admission().rejection("local").isPresent());
  }

  @Test
  void beginsDeploymentThatInheritsInstancesAfterLossOfHome() {
    String lost = startWithTable();
    server.close();
    instances.put("local", TestBackend.inMemory()).close();
    start("local");

    choose("home/local", "abandon", Remedy.Kind.DISCARDS_WRITES);

    assertNotEquals(lost, id());
    assertTrue(restart("local").awaitServing().backends.isServing("left"));
  }

  @Test
  void keepsRenewedIdAfterRestart() {
    String original = startWithTable();
    String renewed = server.deployment.id.renew(deadline());

    restart("local");

    await("the home serves", () -> server.backends.isServing("local"));
    assertNotEquals(original, renewed);
    assertEquals(renewed, id());
  }

  @Test
  void resumesOnSourceAfterLossOfTargetAndIgnoresItsReturn() {
    startWithTable();
    HomeMoveTest.move(server, "right", step -> {});
    TestBackend target = instances.remove("right");
    restart("local");

    choose("home/local", "resume", Remedy.Kind.DISCARDS_WRITES);

    instances.put("right", target);
    restart("local");
    assertHasTableWithHome("local");
  }

  @Test
  void resumesOnTargetAfterLossOfSource() {
    startWithTable();
    Consumer<Step> loseSource =
        step -> {
          if (step == Step.COMMITTED) {
            server.setProperty("local", BackendProperties.STATUS, "CONNECTING");
            server.disconnect("local");
          }
        };
    assertThrows(RuntimeException.class, () -> HomeMoveTest.move(server, "right", loseSource));
    server.close();
    instances.remove("local").close();
    start("right");

    choose("home/right", "resume", Remedy.Kind.DISCARDS_WRITES);

    assertHasTableWithHome("right");
  }

  @Test
  void waitsForOperatorIfLocalStateIsDamaged() throws IOException {
    start("right").awaitServing().create("Music");
    server.close();
    Files.writeString(new StateFile(folder).path(), "");
    start("right");

    choose("server/state", "reset", Remedy.Kind.CHOICE);

    assertHasTableWithHome("right");
  }

  @Test
  void refusesStoreOfEarlierBuildUntouched() {
    var store = instances.get("local").coordination().keyValues();
    store.create("store", "id", Bytes.utf8(UUID.randomUUID().toString()), deadline());

    start("local");

    await("a rejection", () -> server.backends.admission().rejection("local").isPresent());
    assertEquals(List.of(), Remedies.offered(server.deployment.identityFindings));
    assertEquals(List.of(), instances.get("local").tables());
  }
}
