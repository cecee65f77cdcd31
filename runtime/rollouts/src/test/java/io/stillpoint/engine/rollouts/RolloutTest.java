package io.stillpoint.engine.rollouts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.deployment.signed.Receipt;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.engine.deployment.signed.Rollout.State;
import io.stillpoint.engine.rollouts.RolloutHandler.Observation;
import io.stillpoint.engine.time.EngineClock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The transitions of a rollout on the servers a, b and c. */
@Tag("OPS-19")
class RolloutTest {
  private static final Plugin OLD = plugin("1");
  private static final Plugin NEW = plugin("2");
  private static final Plugin FIXED = plugin("3");
  private static final Terms PLAIN = new Terms(Occasion.CHANGE, false);
  private static final Rollout UPDATE = begin("update", NEW, PLAIN, "a");
  private static final Rollout UPGRADE =
      begin("upgrade", NEW, new Terms(Occasion.CHANGE, false, true), "a");
  private static final DeploymentRecord HALTED =
      DeploymentRecord.EMPTY.with(UPGRADE.fail("a", "It throws."));
  private static final Observation SILENCE = new Observation(List.of("b"), true, true);
  private static final Turn CANARY =
      new Turn.Applied(Duration.ofSeconds(60), new EngineClock().after(Duration.ofDays(1)));

  @ParameterizedTest
  @EnumSource(names = "POSITIVE", mode = EnumSource.Mode.EXCLUDE)
  void advancesOnlyOnPositiveReceipt(Receipt.Status status) {
    Rollout waiting = UPGRADE.report("a", new Receipt(status, false, Optional.empty()));
    assertEquals(waiting, waiting.claim("b"));
    assertEquals(waiting, waiting.complete());
    assertEquals(State.HALTED, SILENCE.applyTo(waiting).state());
  }

  @Test
  void ignoresReceiptOutOfTurn() {
    assertEquals(UPDATE, UPDATE.report("b", Receipt.worked()));
    Rollout halted = SILENCE.applyTo(UPGRADE);
    assertEquals(halted, halted.report("a", Receipt.worked()));
  }

  @Test
  void revertsPastSilentServer() {
    Rollout reverting = SILENCE.applyTo(onSecond(UPDATE));
    assertEquals(State.REVERTING, reverting.state());
    assertEquals(State.FAILED, SILENCE.applyTo(reverting).report("a", Receipt.worked()).state());
  }

  @Test
  void failsWhenLiveServerTakesNoTurn() {
    assertEquals(
        State.REVERTING,
        new Observation(List.of("b"), false, true)
            .applyTo(UPDATE.report("a", Receipt.worked()))
            .state());
  }

  @Test
  void waitsUntilCanaryHasServed() {
    Rollout watched = CANARY.answer(UPDATE, "a", served(59));
    assertTrue(
        new Observation(List.of("b"), false, true).applyTo(watched).claim("b").appliesTo("a"));
    assertFalse(watched.claim("b").appliesTo("b"));
    Rollout next = CANARY.answer(watched, "a", served(60)).claim("b");
    assertTrue(next.isTurnOf("b"));
    assertFalse(next.needsCanary());
  }

  @Test
  void acceptsSlowCanaryOnRepetitionUnlessItHasFailedSince() {
    Rollout asking = UPDATE.askOperator("a", "It is slow.");
    Rollout repeated = begin("again", NEW, PLAIN, "b");
    assertFalse(repeated.following(asking).needsCanary());
    assertTrue(repeated.following(asking.refute("a", "It throws.")).needsCanary());
  }

  @Test
  void leavesCanaryToNextServerIfFirstIsPinned() {
    Rollout next =
        new Turn.Stored().answer(UPDATE, "a", new PluginStanding.NotRun("Pinned.")).claim("b");
    assertTrue(next.isTurnOf("b") && next.needsCanary());
  }

  @Test
  void stopsWhenCanaryGetsPinned() {
    assertEquals(
        State.HALTED, CANARY.answer(UPGRADE, "a", new PluginStanding.NotRun("Pinned.")).state());
  }

  @Test
  void needsNoCanaryForSettingsOrRollback() {
    assertFalse(begin("s", new Declaration.Settings("pid", Map.of()), PLAIN, "a").needsCanary());
    assertFalse(begin("r", OLD, new Terms(Occasion.ROLLBACK, false), "a").needsCanary());
  }

  @Test
  void haltsRefusedUpgradeOnlyIfSomeServerHasIt() {
    assertEquals(State.REVERTING, UPGRADE.reject("a", "Untrusted.").state());
    Rollout halted = onSecond(UPGRADE).reject("b", "Untrusted.");
    assertEquals(State.HALTED, halted.state());
    assertEquals(List.of("a"), halted.servers());
  }

  @Test
  void cancelsInEveryState() {
    assertEquals(State.REVERTING, UPDATE.cancel().state());
    assertEquals(State.FAILED, UPDATE.cancel().cancel().state());
    assertEquals(State.HALTED, UPGRADE.cancel().state());
    assertEquals(State.ABANDONED, UPGRADE.cancel().cancel().state());
  }

  @Test
  void remembersHaltThroughManyUnrelatedChanges() {
    DeploymentRecord record = HALTED;
    for (int i = 0; i < 30; i++) {
      record =
          complete(
              add(
                  record,
                  begin("s" + i, new Declaration.Settings("pid" + i, Map.of()), PLAIN, "b")));
    }
    assertEquals(HALTED.rollouts(), record.open(NEW.key()));
    assertEquals(OLD, record.declaredFor("c").get(NEW.key()));
  }

  @Test
  void supersedesUpgradeWhoseServerIsSilent() {
    DeploymentRecord record =
        add(DeploymentRecord.EMPTY.with(UPGRADE), begin("fix", FIXED, PLAIN, "b"));
    assertEquals(State.HALTED, record.rollout("upgrade").orElseThrow().state());
    assertEquals(Optional.of(OLD), record.settled(NEW.key()));
    assertEquals(List.of(), complete(record).open(NEW.key()));
    assertEquals(Optional.of(FIXED), complete(record).settled(NEW.key()));
  }

  @Test
  void correctionOnBrokenServerInheritsConsentAndPreviousVersion() {
    DeploymentRecord record =
        add(HALTED, Rollout.begin("fix", FIXED, NEW, PLAIN, Instant.EPOCH, List.of("a")));
    assertTrue(record.active().orElseThrow().terms().schemaUpgrade());
    assertEquals(OLD, complete(record).rollbackTargets().get(NEW.key()));
  }

  @Test
  void repeatsHaltedJarOnlyOnItsServer() {
    assertThrows(AdminException.class, () -> add(HALTED, begin("again", NEW, PLAIN, "b")));
    assertTrue(add(HALTED, begin("again", NEW, PLAIN, "a")).active().isPresent());
  }

  @Test
  void keepsWithdrawnVersionAwayEvenIfCanceled() {
    Rollout withdrawal =
        begin("w", NEW, new Terms(Occasion.WITHDRAWAL, false), "a").fail("a", "Its calls fail.");
    DeploymentRecord record =
        complete(DeploymentRecord.EMPTY.with(UPDATE))
            .withdrawing(withdrawal)
            .with("w", Rollout::cancel);
    assertEquals(OLD, record.declaredFor("a").get(NEW.key()));
    assertEquals(Map.of(), record.rollbackTargets());
  }

  @Test
  void holdsNewServersOnlyIfTheHaltedVersionIsDeclared() {
    Terms withdrawal = new Terms(Occasion.WITHDRAWAL, false, true);
    assertTrue(begin("w", NEW, withdrawal, "a").fail("a", "Its calls fail.").cancel().holds("c"));
    assertFalse(UPGRADE.fail("a", "It throws.").holds("c"));

    Rollout rollback =
        begin("r", OLD, new Terms(Occasion.ROLLBACK, false), "a").fail("a", "It hangs.");
    assertTrue(rollback.holds("c"));
    assertFalse(rollback.cancel().holds("c"), "the operator has given up the rollback");
  }

  private static Plugin plugin(String version) {
    return new Plugin("com.acme", Plugin.Origin.JAR, version, version);
  }

  private static Rollout begin(String id, Declaration change, Terms terms, String server) {
    return Rollout.begin(
        id,
        change,
        change.isConfiguration() ? change.removal() : OLD,
        terms,
        Instant.EPOCH,
        List.of(server));
  }

  private static Rollout onSecond(Rollout rollout) {
    return rollout.report("a", Receipt.worked()).claim("b");
  }

  private static PluginStanding served(int seconds) {
    return new PluginStanding.OnProbation(Duration.ofSeconds(seconds), "No call has failed.");
  }

  private static DeploymentRecord add(DeploymentRecord record, Rollout rollout) {
    return RolloutStart.add(record, record.declared(), rollout);
  }

  private static DeploymentRecord complete(DeploymentRecord record) {
    Rollout active = record.active().orElseThrow();
    return record.with(active.report(active.currentServer(), Receipt.worked()).complete());
  }
}
