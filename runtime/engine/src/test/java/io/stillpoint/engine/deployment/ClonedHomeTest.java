package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.deployment.ownership.Observation.Activity;
import io.stillpoint.engine.deployment.timeline.InstanceRecord;
import io.stillpoint.engine.deployment.timeline.UnconfirmedMove;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.postgres.database.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts servers on a home at a new address. All of them are given the original's {@code extra}.
 */
@Tag("OPS-23")
@Tag("ci")
class ClonedHomeTest extends TimelineFixture {
  private static final String SUBJECT = "deployment/clone";

  @Test
  void isolatesNewServerOnClone() throws IOException {
    Server staging = startOn("staging", cloneHome());

    assertIsolated(staging);
    assertEquals(
        List.of(SUBJECT + "=move CHOICE", SUBJECT + "=detach CHOICE"),
        Remedies.offered(findings(staging)));
    assertEquals(List.of(), staging.recovery.findings());
  }

  @Test
  void staysIsolatedAfterRestart() throws IOException {
    Address clone = cloneHome();
    startOn("staging", clone).close();

    assertIsolated(startOn("staging", clone));
  }

  @Test
  void isolatesSecondServerOnCloneUnderAnotherHostName() throws IOException {
    Address clone = cloneHome();
    startOn("staging", clone);

    assertIsolated(startOn("second", new Address("alias", clone.database)));
  }

  @Test
  void isolatesCloneWithCopyOfDataFolder() throws IOException {
    first.close();
    copyDataFolder();

    assertIsolated(startOn("staging", cloneHome()));
  }

  @Test
  void isolatesFormerServerOnCloneThatOthersHaveUsedSince() throws IOException {
    start("former", extra).awaitServing().close();
    first.stamp(HOME);
    first.stamp(HOME);

    assertIsolated(startOn("former", cloneHome()));
  }

  @Test
  void staysIsolatedAfterOutdatedCloneIsAccepted() throws IOException {
    Address clone = new Address("clone", outdatedCopy(home, HOME));
    copyDataFolder();
    Server staging = new Server("staging", clone, extra, UpdateMode.OVERLAPPING);
    staging.awaitRefusal(HOME, "is an outdated copy");
    assertTrue(staging.deployment.guard.opening(EXTRA).problem().isPresent());

    Remedies.apply(staging.recovery, "instance/local", "accept");

    assertIsolated(staging);
  }

  @Test
  void needsNoOperatorWhenServerFollowsItsHome() throws IOException {
    first.close();

    assertNotIsolated(startOn("first", cloneHome()));
  }

  @Test
  void needsNoOperatorForAnotherHostNameOfLiveHome() {
    assertNotIsolated(startOn("second", new Address("alias", home.database)));
  }

  @Test
  void endsIsolationWhenLastUserOfTheHomeArrives() throws IOException {
    first.close();
    Address moved = cloneHome();
    Server early = startOn("early", moved);
    assertIsolated(early);

    startOn("first", moved);

    assertNotIsolated(early.awaitServing());
  }

  @Test
  void endsIsolationWhenServerFindsTheDatabaseAtItsOldAddress() {
    first.close();
    Server early = startOn("early", new Address("alias", home.database));
    assertIsolated(early);

    startOn("late", home);

    assertNotIsolated(early.awaitServing());
  }

  @Test
  void confirmedMoveEndsIsolationOfAllServers() throws IOException {
    first.close();
    Address moved = cloneHome();
    Server one = startOn("one", moved);
    Server other = startOn("other", moved);

    Remedies.apply(findings(one), SUBJECT, "move");

    assertNotIsolated(one);
    assertNotIsolated(other.awaitServing());
  }

  @Test
  void detachesOnceOtherServerHasStoppedAndLetsItRejoin() throws IOException {
    Address clone = cloneHome();
    Server staging = startOn("staging", clone);
    Server second = startOn("second", clone);
    assertThrows(AdminException.class, () -> Remedies.apply(findings(staging), SUBJECT, "detach"));
    second.close();

    Remedies.apply(findings(staging), SUBJECT, "detach");

    assertDetached(staging);
    assertDetached(startOn("second", clone));
  }

  @Test
  void canOnlyFinishInterruptedDetachment() throws IOException {
    Address clone = cloneHome();
    Server staging = startOn("staging", clone);
    CloneFindings crashing =
        findings(
            staging,
            () -> {
              throw new AdminException("Crashed");
            });
    assertThrows(AdminException.class, () -> Remedies.apply(crashing, SUBJECT, "detach"));
    staging.close();

    Server restarted = startOn("staging", clone);

    assertIsolated(restarted);
    assertEquals(List.of(SUBJECT + "=detach CHOICE"), Remedies.offered(findings(restarted)));
    Remedies.apply(findings(restarted), SUBJECT, "detach");
    assertDetached(restarted);
  }

  @Test
  void isolatesDetachedCloneThatIsRefreshedFromTheOriginal() throws IOException {
    Address clone = cloneHome();
    Server staging = startOn("staging", clone);
    Remedies.apply(findings(staging), SUBJECT, "detach");

    clone.database = copyOf(home.database);
    staging.stamp(HOME);

    assertTrue(staging.deployment.guard.outside().problem().isPresent());
  }

  @Test
  void keepsFolderOutOfTheOriginalBeforeItHasStampedTheClone() throws IOException {
    Address clone = cloneHome();
    clone.database = readOnly(clone.database);
    startOn("staging", clone).close();

    new Server("staging", home, extra, UpdateMode.OVERLAPPING)
        .awaitRefusal(HOME, "new data folder");
  }

  /** The folder would revoke in production the keys that staging has revoked. */
  @Test
  void neverLetsFolderOfDetachedCloneJoinTheOriginal() throws IOException {
    Server staging = startOn("staging", cloneHome());
    Remedies.apply(findings(staging), SUBJECT, "detach");
    staging.close();

    Server returned = new Server("staging", home, extra, UpdateMode.OVERLAPPING);

    await("a rejection", () -> returned.backends.admission().rejection(HOME).isPresent());
    String reason = returned.backends.admission().rejection(HOME).orElseThrow();
    assertEquals(List.of(), Remedies.offered(returned.deployment.identityFindings));
    assertTrue(reason.contains("new data folder"), reason);
  }

  @Test
  @Tag("OPS-27")
  void staysIsolatedOnEmptyDatabaseThatReplacesTheClone() throws IOException {
    Address clone = cloneHome();
    Server staging = abandonForEmptyDatabase(clone);

    assertTrue(staging.deployment.guard.outside().problem().isPresent(), "[OPS-27/sticky]");
    assertIsolated(staging);
    assertIsolated(startOn("second", clone));
  }

  @Test
  @Tag("OPS-27")
  void isolatesCopyOfDataFolderOnEmptyDatabase() throws IOException {
    copyDataFolder();
    Server staging =
        new Server("staging", new Address("clone", empty()), extra, UpdateMode.OVERLAPPING);
    await("a rejection", () -> staging.backends.admission().rejection(HOME).isPresent());

    Remedies.apply(staging.deployment.identityFindings, "home/local", "abandon");

    assertIsolated(staging);
  }

  @Test
  @Tag("OPS-27")
  void doesNotTakeAnOutageForTheSilenceOfAStranger() {
    PeerWatch watch = new PeerWatch(first.deployment.state, "logs", clock);
    watch.observeStrangers("logs", 1, 9);

    clock.advance(Duration.ofMinutes(1));

    assertEquals(Activity.UNKNOWN, watch.observeStrangers("logs", 1, 9));
  }

  @Test
  @Tag("OPS-27")
  void detachesEmptyDatabaseThatReplacesTheClone() throws IOException {
    Server staging = abandonForEmptyDatabase(cloneHome());

    Remedies.apply(findings(staging), SUBJECT, "detach");

    assertEquals(Optional.empty(), staging.deployment.guard.outside().problem());
    await("a rejection", () -> staging.backends.admission().rejection(EXTRA).isPresent());
  }

  @ParameterizedTest(name = "on an empty database: {0}")
  @ValueSource(booleans = {false, true})
  @Tag("OPS-27")
  void noChoiceTakesDatabaseThatTheOriginalStillStamps(boolean emptied) throws IOException {
    Address clone = cloneHome();
    Server staging = emptied ? abandonForEmptyDatabase(clone) : startOn("staging", clone);
    first.stamp(EXTRA);
    first.stamp(EXTRA);

    // The remedy "move" does this, and then waits for the instance.
    Timelines timelines = staging.deployment.timelines;
    timelines.amendHome(
        timelines.unconfirmedMove().orElseThrow(), record -> record.withMove(null), deadline());

    await(
        "staging has decided",
        () ->
            staging.backends.isServing(EXTRA) || refusalOfExtra(staging).contains("another home"));
    assertFalse(staging.backends.isServing(EXTRA), "[OPS-27/stranger]");
    assertEquals(List.of(), Remedies.offered(staging.recovery));

    staging.close();
    first.close();
    Server restarted = startOn("staging", clone);
    restarted.awaitRefusal(EXTRA, "may only be restarting");
    Remedies.apply(restarted.recovery, "instance/extra", "accept");
    restarted.awaitServing();
  }

  @Test
  @Tag("OPS-27")
  void neverLetsFolderOfPossibleCloneJoinTheOriginal() throws IOException {
    startOn("staging", cloneHome()).close();

    Server returned = new Server("staging", home, extra, UpdateMode.OVERLAPPING);

    returned.awaitRefusal(HOME, "new data folder");
    assertEquals(List.of(), Remedies.offered(returned.recovery));
  }

  private Server abandonForEmptyDatabase(Address clone) {
    startOn("staging", clone).close();
    clone.database = empty();
    Server staging = new Server("staging", clone, extra, UpdateMode.OVERLAPPING);
    await("a rejection", () -> staging.backends.admission().rejection(HOME).isPresent());
    String problem = staging.deployment.identityFindings.findings().get(0).problem();
    assertTrue(problem.contains("may have been a clone"), problem);
    Remedies.apply(staging.deployment.identityFindings, "home/local", "abandon");
    await("the home serves", () -> staging.backends.isServing(HOME));
    return staging;
  }

  private static String refusalOfExtra(Server server) {
    return server.backends.admission().refusal(EXTRA).orElse("");
  }

  @Test
  void keepsTwoLiveBranchesApart() throws IOException {
    Address clone = cloneHome();
    Server second = start("second", extra).awaitServing();
    Server staging = startOn("staging", clone);
    second.close();
    long known = second.history(HOME).stamp().number();
    await("the clone is ahead", () -> staging.history(HOME).stamp().number() > known + 10);

    new Server("second", clone, extra, UpdateMode.OVERLAPPING).awaitRefusal(HOME, "outdated copy");

    assertIsolated(staging);
    assertNotIsolated(first);
    assertFalse(first.warns(HOME) || first.warns(EXTRA));
  }

  /** Back under its first ID, the server would accept any record that was ever signed under it. */
  @Test
  void refusesForgedDetachmentThatLeadsBackToFormerId() {
    Metadata metadata = first.deployment.metadata;
    String original = first.deployment.id.get(deadline());
    InstanceRecord home = metadata.call(Timelines::readAll).get(HOME);
    metadata.put(
        Timelines.COLLECTION, HOME, home.withMove(new UnconfirmedMove(Set.of(), 0, true)).encode());
    first.stamp(HOME);
    forgeDetachmentAs("forged");

    forgeDetachmentAs(original);

    assertFalse(first.backends.isServing(HOME));
  }

  private void forgeDetachmentAs(String id) {
    StoreIdentity.update(
        home.database.coordination(),
        old ->
            new StoreIdentity(
                old.format(), id, old.moves(), Set.of(), Map.of(HOME, old.deployment())),
        deadline());
    await(
        "the server has judged the ID",
        () ->
            first.backends.admission().rejection(HOME).isPresent()
                || (first.deployment.id.get(deadline()).equals(id)
                    && first.backends.isServing(HOME)));
  }

  private Address cloneHome() throws IOException {
    return new Address("clone", copyOf(home.database));
  }

  private void copyDataFolder() throws IOException {
    Files.copy(
        folder.resolve("first/data/state.json"),
        Files.createDirectories(folder.resolve("staging/data")).resolve("state.json"));
  }

  private Server startOn(String dataFolder, Address homeAt) {
    Server server = new Server(dataFolder, homeAt, extra, UpdateMode.OVERLAPPING);
    await("the home serves", () -> server.backends.isServing(HOME));
    return server;
  }

  private static CloneFindings findings(Server server) {
    return findings(server, () -> {});
  }

  private static CloneFindings findings(Server server, Runnable onDetach) {
    OriginalsDeclarations declarations =
        new OriginalsDeclarations() {
          @Override
          public Unverifiable unverifiable() {
            return Unverifiable.NOTHING;
          }

          @Override
          public void prepare(Unverifiable confirmed) {}

          @Override
          public void detach(Set<String> keptInstances) {
            onDetach.run();
          }
        };
    return new CloneFindings(
        server.backends,
        server.deployment.metadata,
        server.deployment.timelines,
        server.deployment.guard,
        server.deployment.contents,
        server.deployment.id,
        declarations);
  }

  private void assertIsolated(Server server) {
    assertTrue(server.deployment.guard.outside().problem().isPresent(), "[OPS-23/isolated]");
    assertLeavesExtraAlone(server, "may be a clone");
  }

  private void assertDetached(Server server) {
    assertEquals(Optional.empty(), server.deployment.guard.outside().problem());
    assertNotEquals(first.deployment.id.get(deadline()), server.deployment.id.get(deadline()));
    assertLeavesExtraAlone(server, "from which this one was cloned");
  }

  private static void assertLeavesExtraAlone(Server server, String reason) {
    assertTrue(server.deployment.guard.opening(EXTRA).problem().isPresent());
    server.awaitRefusal(EXTRA, reason);
  }

  private static void assertNotIsolated(Server server) {
    assertEquals(Optional.empty(), server.deployment.guard.outside().problem());
    assertEquals(List.of(), findings(server.awaitServing()).findings());
  }
}
