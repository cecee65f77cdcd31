package io.stillpoint.engine.deployment.signed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.access.KeyRing;
import io.stillpoint.engine.access.OperatorAdmin;
import io.stillpoint.engine.access.TestKeys;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.FindingSource;
import io.stillpoint.engine.admin.Operators.Operator;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.RecoveryPlan;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.engine.deployment.masterkey.SignatureFindings;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.engine.testing.TestBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests several servers' copies of the record against restores and forgeries of one metadata store.
 */
@Tag("OPS-22")
class RecordRollbackTest extends RecordFixture {
  private DeploymentStore first;

  /** Restores the store to a record with only the operator "old". */
  private Runnable restore;

  @BeforeEach
  void createRecord() throws IOException {
    first = server("first");
    add(first, "old");
    restore = backUp();
  }

  @Test
  void putsDescendantBackAfterRestart() throws IOException {
    add(first, "newer");
    revoke(first, "old");
    restore.run();
    server("first").tryRead();
    assertEquals(Set.of("newer"), operators(server("new")), "[OPS-22/descendant]");
    assertEquals(List.of(), offered(first));
  }

  @Test
  void signsAgainIfFailoverLosesOnlySignature() throws IOException {
    RecordSignatures signatures = TestKeys.signatures(engine.deployment, ring("first"));
    RecordRows rows = new RecordRows(metadata, signatures);
    Revision next = first.known().next(first.known().content());
    AtomicBoolean failsOver = new AtomicBoolean(true);

    rows.tryReplace(
        rows.read(),
        next,
        records -> {
          signatures.sign(records);
          if (failsOver.getAndSet(false)) {
            signatures.revoke(records.get(0).key());
          }
        });

    assertEquals(next, server("new").read());
  }

  @Test
  void acceptsNoOperatorBeforeFirstCatchUp() {
    OperatorAdmin operators = new OperatorAdmin(engine.backends.clock(), first);
    String token = operators.create("ada", Set.of());
    assertTrue(operators.authenticate(token).isEmpty());
    first.markJoined();
    assertTrue(operators.authenticate(token).isPresent());
  }

  @Test
  void latestCopyPrevailsOverOneThatWasPutBackEarlier() throws IOException {
    add(first, "second");
    DeploymentStore stale = server("stale");
    stale.read();
    add(first, "third");
    restore.run();
    stale.read();
    assertEquals(first.read(), stale.read());
    assertEquals(Set.of("old", "second", "third"), operators(stale));
  }

  @Test
  void divergedRevisionsWaitForChoice() throws IOException {
    DeploymentStore other = diverge();
    assertThrows(AdminException.class, () -> add(first, "refused"));
    assertEquals(
        List.of("record/stored=merge CHOICE", "record/stored=discard-other CHOICE"),
        offered(first));
    String problem = new RecordFindings(first).findings().get(0).problem();
    assertTrue(
        problem.contains("this server's version: operator lost")
            && problem.contains("other version: operator later"),
        problem);
    choose(first, "merge");
    assertEquals(Set.of("old", "lost", "later"), operators(other));
  }

  @Test
  void discardsOtherBranchOnAllServers() throws IOException {
    DeploymentStore other = diverge();
    choose(first, "discard-other");
    assertEquals(Set.of("old", "lost"), operators(other));
  }

  @Test
  void conflictingDeclarationsNeedPreference() throws IOException {
    declareRegion(first, "own");
    restore.run();
    Declaration preferred = declareRegion(server("other"), "other");
    assertThrows(AdminException.class, () -> choose(first, "merge"));
    choose(first, "prefer-other");
    assertEquals(preferred, first.read().content().declared().get(preferred.key()));
  }

  @Test
  void refusesMergeWithRevisionThatWasNotShown() throws IOException {
    DeploymentStore other = diverge();
    RecoveryPlan.Step shown = Remedies.step(new RecordFindings(first), "record/stored", "merge");
    add(other, "unseen");
    assertThrows(AdminException.class, shown::apply);
  }

  @Test
  void withdrawalsCrossForkBothWays() throws IOException {
    add(first, "second");
    restore = backUp();
    revoke(first, "old");
    DeploymentStore other = diverge();
    revoke(other, "second");
    assertEquals(Set.of("lost"), operators(first), "[OPS-22/withdrawal]");
    assertEquals(Set.of("later"), operators(other), "[OPS-22/withdrawal]");
  }

  @Test
  void revokesOperatorOfOtherBranchUnderItsPermissions() throws IOException {
    DeploymentStore other = diverge();
    assertEquals(
        Set.of(Permission.VIEW),
        new OperatorAdmin(engine.backends.clock(), first).permissionsOf("later"));
    revoke(first, "later");
    assertEquals(Set.of("old"), operators(other));
  }

  @Test
  void revokesWhileRecordIsDamaged() throws IOException {
    DeploymentStore other = server("other");
    other.read();
    metadata.put(RecordRows.COLLECTION, RecordRows.KEY, Bytes.utf8("{"));
    revoke(first, "old");
    assertEquals(Set.of(), operators(other));
    assertEquals("{", row());
    choose(first, "overwrite");
    assertTrue(server("new").read().content().operators().isEmpty());
    assertFalse(row().contains("\"old\""), "the signed record has taken in the revocation");
  }

  @Test
  void revokesWithoutMasterKey() {
    revoke(TestKeys.records(TestKeys.ring(engine.deployment, folders.resolve("keyless"))), "old");
    assertEquals(Set.of(), operators(first));
  }

  /** A database that cannot store such an ID would keep all later withdrawals from being shared. */
  @Test
  void ignoresForgedWithdrawalsThatCanNameNothing() {
    first.remember(List.of(Withdrawal.ofKey("\0"), Withdrawal.ofKey("x".repeat(10_000))));
    assertEquals(0, first.withdrawn().size());
  }

  @Test
  void refusesForgedDescendant() throws IOException {
    add(server("other"), "ada");
    forge("ada", "mallory");
    assertEquals(Set.of("old"), operators(first));
    assertEquals(List.of("record/stored=overwrite CHOICE"), offered(first));
  }

  @Test
  void signsOnlyContentThatWasShown() throws IOException {
    forge("old", "shown");
    RecordSignatures signatures = TestKeys.signatures(engine.deployment, ring("first"));
    signatures.register(
        "test", () -> new RecordRows(metadata, signatures).read().sensitive().stream().toList());
    FindingSource source = new SignatureFindings(signatures);
    Finding shown = source.findings().get(0);
    String remedy = shown.remedies().get(0).name();
    forge("shown", "mallory");
    assertThrows(AdminException.class, () -> Remedies.apply(source, shown.subject(), remedy));
    forge("mallory", "shown");
    Remedies.apply(source, shown.subject(), remedy);
    assertEquals(Set.of("shown"), operators(server("new")));
  }

  @Test
  void refusesRevisionTooOldToCompareEverywhere() throws IOException {
    for (int i = 0; i <= Revision.HISTORY; i++) {
      declareRegion(first, "region" + i);
    }
    restore.run();
    assertEquals(List.of("record/stored=overwrite CHOICE"), offered(first));
    assertEquals(Set.of(), operators(server("new")));
  }

  @Test
  void evidenceRestoresRecordThatNoServerRemembers() throws IOException {
    add(first, "newer");
    revoke(first, "old");
    String evidence = TestKeys.evidence(ring("first")).export().orElseThrow();
    restore.run();
    TestKeys.evidence(ring("new")).offer(evidence.replace("newer", "mallory"));
    assertEquals(Set.of("old"), operators(server("new")));
    TestKeys.evidence(ring("new")).offer(evidence);
    assertEquals(Set.of("newer"), operators(server("newest")));
  }

  @Test
  void evidenceOutlastsRotationIfServerHasBothMasterKeys() throws IOException {
    revoke(first, "old");
    KeyRing rotated = ring("first");
    rotated.rotate(key -> List.of());
    String evidence = TestKeys.evidence(rotated).export().orElseThrow();
    restore.run();
    KeyRing next = ring("new");
    Files.copy(folders.resolve("first/master.key"), folders.resolve("new/master.key.new"));
    TestKeys.evidence(next).offer(evidence);
    assertEquals(Set.of(), operators(TestKeys.records(next)));
  }

  @Test
  void divergedEvidenceWaitsForChoiceExceptForWithdrawals() throws IOException {
    revoke(first, "old");
    diverge();
    TestKeys.evidence(ring("other")).offer(TestKeys.evidence(ring("first")).export().orElseThrow());
    DeploymentStore other = server("other");
    assertEquals(Set.of("later"), operators(other));
    choose(other, "merge");
    assertEquals(Set.of("later", "lost"), operators(other));
    assertEquals(List.of(), offered(other));
  }

  @Test
  void changesRecordAfterManyDeletions() throws IOException {
    List<Withdrawal> deleted =
        IntStream.range(0, 10_000)
            .mapToObj(i -> Withdrawal.ofTrigger("trigger-%08x".formatted(i)))
            .toList();
    first.update(record -> record.without(deleted));
    add(first, "newer");
    assertEquals(Set.of("old", "newer"), operators(server("new")));
    assertTrue(row().length() < 280_000, row().length() + " bytes");
  }

  @Test
  void plantsNothingInAnotherDeployment() {
    try (TestBackend empty = TestBackend.inMemory();
        TestEngine next = TestEngine.on(empty)) {
      DeploymentStore moved =
          TestKeys.records(TestKeys.ring(next.deployment, folders.resolve("first")));
      assertEquals(Revision.NONE, moved.read());
      choose(moved, "merge");
      assertEquals(Set.of("old"), operators(moved));
    }
  }

  /** Returns a server that has added "later" after a restore took the first one's "lost". */
  private DeploymentStore diverge() throws IOException {
    add(first, "lost");
    restore.run();
    DeploymentStore other = server("other");
    add(other, "later");
    return other;
  }

  private static void add(DeploymentStore server, String name) {
    server.update(record ->
        record.withOperator(name, new Operator(name, Set.of(Permission.VIEW), Instant.EPOCH)));
  }

  private void revoke(DeploymentStore server, String name) {
    new OperatorAdmin(engine.backends.clock(), server).revoke(name);
  }

  private static Declaration declareRegion(DeploymentStore server, String region) {
    Declaration settings = new Declaration.Settings("stillpoint", Map.of("region", region));
    DeploymentRecord declared =
        new DeploymentRecord(
            Map.of(settings.key(), settings),
            Map.of(),
            List.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            Set.of());
    server.update(declared::mergedWith);
    return settings;
  }

  private static Set<String> operators(DeploymentStore server) {
    server.refresh();
    return server.known().content().operators().keySet();
  }
}
