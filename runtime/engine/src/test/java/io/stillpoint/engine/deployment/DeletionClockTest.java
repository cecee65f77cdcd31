package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.testing.TestDirectory;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests when the time of deletions follows the wall clock. */
@Tag("DDB-6")
class DeletionClockTest {
  private static final Duration JUMP = Duration.ofDays(40);

  private final TestBackend backend = TestBackend.inMemory();
  private final TestClock clock = new TestClock();
  private final TestDirectory backends = new TestDirectory(true, clock);
  private TestDeployment deployment;
  private DeletionClock deletions;

  @BeforeEach
  void start() {
    CoordinationStore shared =
        (CoordinationStore)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {CoordinationStore.class},
                (proxy, method, arguments) ->
                    method.getName().equals("hasOtherServers")
                        ? true
                        : method.invoke(backend.coordination(), arguments));
    backends.services().addStorage(backend.storage(), TestEngine.properties("local"));
    backends.services().addCoordination(shared, TestEngine.properties("local"));
    deployment = TestDeployment.on(backends, () -> "local");
    deletions = newClock(false);
    assertBehind(Duration.ZERO);
  }

  @AfterEach
  void close() {
    deletions.close();
    backends.close();
    backend.close();
  }

  @Test
  void ignoresJumpThatLastsForMinutes() {
    clock.setWallClockError(JUMP);
    assertBehind(JUMP);
    clock.advance(Duration.ofMinutes(50));
    assertBehind(JUMP);
    clock.setWallClockError(Duration.ZERO);
    assertBehind(Duration.ZERO);

    clock.setWallClockError(JUMP);
    assertBehind(JUMP);
    clock.advance(Duration.ofMinutes(50));
    assertBehind(JUMP);
  }

  @Test
  void followsJumpAfterAnHourButNotALaterOne() {
    clock.setWallClockError(Duration.ofDays(1));
    assertBehind(Duration.ofDays(1));
    clock.advance(Duration.ofMinutes(59));
    clock.setWallClockError(JUMP);
    clock.advance(Duration.ofMinutes(1));
    assertBehind(JUMP.minusDays(1));
    clock.setWallClockError(Duration.ofDays(1));
    assertBehind(Duration.ZERO);
  }

  @Test
  void neitherLeadsNorWaitsAfterClockWasSetBack() {
    clock.setWallClockError(JUMP.negated());
    assertFalse(deletions.instant().isAfter(clock.instant()));
    clock.setWallClockError(Duration.ZERO);
    assertBehind(Duration.ZERO);
  }

  @Test
  void waitsForAnHourIfServerStartsWithAnotherTime() {
    stopAfterSave();
    clock.setWallClockError(JUMP);
    deletions = newClock(false);
    assertBehind(JUMP);
    clock.advance(Duration.ofHours(1));
    assertBehind(Duration.ZERO);
  }

  @Test
  void forgetsNoTimeIfServerStartsWhileItsClockIsBehind() {
    stopAfterSave();
    clock.setWallClockError(JUMP.negated());
    deletions = newClock(false);
    assertFalse(deletions.instant().isAfter(clock.instant()));
    for (int step = 0; step < 4; step++) {
      clock.advance(Duration.ofSeconds(5));
    }
    clock.setWallClockError(Duration.ZERO);
    assertBehind(Duration.ZERO);
  }

  @Test
  void doesNotWaitAfterShutdownThatTheMachineHasTimed() {
    stopAfterSave();
    clock.advance(JUMP);
    deletions = newClock(false);
    assertBehind(Duration.ZERO);
  }

  @Test
  void doesNotWaitInDevelopment() {
    stopAfterSave();
    clock.setWallClockError(JUMP);
    deletions = newClock(true);
    assertBehind(Duration.ZERO);
  }

  @Test
  void staysWithOtherServersHoweverLongItsClockIsAhead() {
    reportOtherServer(clock.instant().minus(JUMP));
    clock.advanceUntil("the report is read", () -> deletions.behind().toDays() > 0);
    clock.advance(Duration.ofHours(2));
    assertBehind(JUMP);
  }

  @Test
  @Tag("HA-1")
  void doesNotTakeLastReportOfSilentServerForItsPresentTime() {
    deletions.close();
    reportOtherServer(clock.instant());
    deployment.servers.livePeers(TestEngine.deadline());
    clock.advance(Duration.ofMinutes(10));
    deletions = newClock(false);
    assertBehind(Duration.ZERO);
  }

  private DeletionClock newClock(boolean development) {
    return new DeletionClock(
        development,
        clock,
        deployment.metadata,
        deployment.servers,
        deployment.timelines,
        deployment.state);
  }

  private void stopAfterSave() {
    clock.advanceUntil(
        "the time is saved",
        () -> !deployment.metadata.list(MetadataCollection.CLOCK, "", row -> row).isEmpty());
    deletions.close();
  }

  private void reportOtherServer(Instant time) {
    Servers.Activity idle = new Servers.Activity(List.of(), Map.of(), 0, List.of(), List.of());
    ServerDetails details = new ServerDetails("", "", "", 1, false, Map.of(), "", List.of(), idle);
    deployment.servers.put(
        new ServerRegistry.Report("other", time, Map.of(), Map.of(), details),
        TestEngine.deadline());
  }

  /** Rounds to minutes: time passes between the readings of two clocks, in either order. */
  private void assertBehind(Duration expected) {
    Duration behind = Duration.between(deletions.instant(), clock.instant());
    assertEquals(expected.toMinutes(), behind.plusSeconds(30).toMinutes());
  }
}
