package io.stillpoint.engine.table.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.testing.RestorableHome;
import io.stillpoint.engine.testing.Waits;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.format.table.TableStatus;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores the home instance to a time at which a table intent was active. */
@Tag("OPS-22")
class RevivedIntentTest {
  private RestorableHome home;
  private TestEngine engine;
  private TableIntents intents;
  private volatile TableLifecycle.Step dumpAt;

  @BeforeEach
  void start(@TempDir Path folder) {
    home = new RestorableHome(folder);
    engine =
        TestEngine.on(
            home.backend(),
            step -> {
              if (step == dumpAt) {
                dumpAt = null;
                home.dump(engine);
              }
            });
    intents = new TableIntents(engine.deployment.metadata);
  }

  @AfterEach
  void stop() {
    engine.close();
    home.close();
  }

  @Test
  void doesNotRecreateADeletedTable() {
    dumpAt = TableLifecycle.Step.INTENT;
    create();
    delete();
    restore();
    assertEquals(List.of(), home.backend().tables(), "[OPS-22/revived]");
  }

  @Test
  void finishesACreationThatTheInstanceHasMade() {
    dumpAt = TableLifecycle.Step.BACKEND;
    create();
    restore();
    engine.awaitStatus("Music", "ACTIVE");
  }

  @Test
  void keepsATableWhoseDeletionMayHaveBeenRejected() {
    create();
    dumpAt = TableLifecycle.Step.INTENT;
    delete();
    restore();
    assertEquals(1, home.backend().tables().size());
  }

  @Test
  void finishesADeletionThatTheInstanceHasBegun() {
    create();
    dumpAt = TableLifecycle.Step.BACKEND;
    delete();
    restore();
    assertFalse(engine.list("{}").contains("Music"));
  }

  @Test
  void doesNotRepeatAnUpdate() {
    create();
    TableDefinition table = engine.open("Music").definition();
    var request = TestEngine.parse("{\"TableName\":\"Music\",\"DeletionProtectionEnabled\":true}");
    TableIntent update =
        new TableIntent(
            "slow",
            TableIntent.Kind.UPDATE,
            table.withStatus(TableStatus.UPDATING, null),
            "local",
            Instant.EPOCH,
            new TableIntent.Update("UpdateTable", request, 1),
            engine.deployment.knownTimelines.home());
    home.dump(engine);
    home.restore();
    // As if the dump had it. Only a slow instance would leave such an intent.
    intents.begin(update, TestEngine.deadline());
    awaitNoIntents();
    assertFalse(
        TableDocument.decode(home.backend().tables().get(0).document()).deletionProtection());
  }

  private void create() {
    engine.create(
        "{\"TableName\":\"Music\",\"BillingMode\":\"PAY_PER_REQUEST\",\"AttributeDefinitions\":[{\"AttributeName\":\"k\",\"AttributeType\":\"S\"}],\"KeySchema\":[{\"AttributeName\":\"k\",\"KeyType\":\"HASH\"}]}");
    engine.awaitStatus("Music", "ACTIVE");
  }

  private void delete() {
    engine.delete("Music");
    awaitNoIntents();
  }

  private void restore() {
    home.restore();
    awaitNoIntents();
  }

  private void awaitNoIntents() {
    engine.poller().wake();
    Waits.await("no intent is active", () -> intents.active(TestEngine.deadline()).isEmpty());
  }
}
