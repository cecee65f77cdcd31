package io.stillpoint.engine.deployment.signed;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.KeyRing;
import io.stillpoint.engine.access.TestKeys;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Finding;
import io.stillpoint.engine.admin.Operators.Operator;
import io.stillpoint.engine.admin.RecoveryPlan;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.OriginalsDeclarations.Unverifiable;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.protocol.error.ServiceException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Detaches a store that has an access key, an operator, a trigger and a signed job. */
@Tag("OPS-23")
class DetachedRecordTest extends RecordFixture {
  private static final Unverifiable ALL = new Unverifiable(Set.of("supplied-SPSHOP"), true);

  @BeforeEach
  void fillStore() throws IOException {
    KeyRing production = ring("production");
    TestKeys.supplied(engine.deployment, folders.resolve("production"), "SPSHOP").refresh();
    addOperator(server("production"), "ada");
    server("production").update(record -> record.withTrigger("trigger-1", "{}"));
    signatures(production).sign(List.of(new SensitiveRecord("migration/1", "{}")));
  }

  @Test
  void keepsKeysAndOperatorsUnderOriginalsMasterKeyDespiteCrash() throws IOException {
    detached(ring("staging")).prepare(Unverifiable.NOTHING);
    renewId();

    detach(ring("staging"));

    assertEquals(Set.of("SPSHOP"), TestKeys.usable(ring("new")));
    assertEquals(Set.of("ada"), server("new").read().content().operators().keySet());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4})
  void dropsWhatItCannotVerifyWhereverItWasInterrupted(int completedSteps) {
    KeyRing crashing = keyless();
    List<Runnable> steps =
        List.of(
            () -> detached(crashing).prepare(ALL),
            this::renewId,
            signatures(crashing)::discardUnverifiable,
            () -> detached(crashing).detach(Set.of()));
    steps.subList(0, completedSteps).forEach(Runnable::run);

    detach(keyless());

    KeyRing staging = keyless();
    assertEquals(
        DeploymentRecord.EMPTY
            .without(Set.of(Withdrawal.ofTrigger("trigger-1")))
            .without(TestKeys.records(staging).withdrawn()),
        TestKeys.records(staging).read().content());
    assertEquals(Set.of(), TestKeys.usable(staging));
    assertTrue(staging.signaturesRequired());
    assertEquals(List.of(), staging.problems());
    assertEquals(1, metadata.list(MetadataCollection.SIGNATURES, "", row -> row).size());
  }

  @Test
  void refusesToGiveUpMoreThanWasConfirmed() {
    assertThrows(AdminException.class, () -> detached(keyless()).prepare(Unverifiable.NOTHING));
  }

  @Test
  void refusesMasterKeyThatCannotSignAfterward() throws IOException {
    Files.writeString(
        Files.createDirectories(folders.resolve("keyless")).resolve("master.key"), "short");
    assertThrows(ServiceException.class, () -> detached(keyless()).prepare(ALL));
  }

  @Test
  void discardsSetAsideVersionEvenIfItsMergeWasPlanned() throws IOException {
    // Otherwise the merge would already fail because the detachment deletes the trigger.
    server("production").update(DeploymentRecord::withoutTriggers);
    Runnable restore = backUp();
    addOperator(server("production"), "lost");
    restore.run();
    KeyRing staging = ring("staging");
    DeploymentStore store = TestKeys.records(staging);
    addOperator(store, "later");
    TestKeys.evidence(staging).offer(TestKeys.evidence(ring("production")).export().orElseThrow());
    Finding setAside = new RecordFindings(store).findings().get(0);
    RecoveryPlan.Step merge = Remedies.step(new RecordFindings(store), setAside.subject(), "merge");
    assertTrue(merge.remedy().effect().contains("live deployment"));

    detach(staging);

    assertFalse(store.hasVersionSetAside());
    assertThrows(AdminException.class, merge::apply);
    assertEquals(Set.of("ada", "later"), store.read().content().operators().keySet());
  }

  /** Starts or restarts a server that was given no master key. */
  private KeyRing keyless() {
    return TestKeys.ring(engine.deployment, folders.resolve("keyless"));
  }

  private void detach(KeyRing server) {
    DetachedRecord record = detached(server);
    record.prepare(record.unverifiable());
    renewId();
    record.detach(Set.of());
  }

  private void renewId() {
    engine.deployment.id.renew(Deadline.after(Duration.ofSeconds(10)));
  }

  private DetachedRecord detached(KeyRing server) {
    return new DetachedRecord(metadata, TestKeys.records(server), signatures(server));
  }

  private RecordSignatures signatures(KeyRing server) {
    return TestKeys.signatures(engine.deployment, server);
  }

  private static void addOperator(DeploymentStore server, String name) {
    server.update(record -> record.withOperator(name, new Operator(name, Set.of(), Instant.EPOCH)));
  }
}
