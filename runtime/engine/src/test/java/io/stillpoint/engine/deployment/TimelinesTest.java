package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.NewTable;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.deployment.timeline.History;
import io.stillpoint.engine.deployment.timeline.Timeline;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.table.lifecycle.ControlPlane;
import io.stillpoint.engine.testing.Remedies;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.testing.Waits;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Copies and rolls back the databases of running servers. SQLite files stand in for shared
 * databases, and the instance {@code extra} holds a table unless a test says otherwise.
 */
@Tag("OPS-17")
@Tag("ci")
class TimelinesTest {
  private static final String HOME = "local";
  private static final String EXTRA = "extra";
  private static final TableRegistration TABLE =
      new TableRegistration("000000000000", "Orders", new TableId(UUID.randomUUID()), EXTRA);

  @TempDir Path folder;

  private final TestClock clock = new TestClock();
  private final List<TestBackend> databases = new ArrayList<>();
  private final List<Server> running = new CopyOnWriteArrayList<>();
  private volatile boolean storeIsDown;
  private Address home;
  private Address extra;
  private Server first;

  /** A place at which servers find a database. Tests replace the database behind their backs. */
  private final class Address {
    final String name;
    volatile TestBackend database;

    Address(String name, TestBackend database) {
      this.name = name;
      this.database = database;
    }
  }

  private final class Server implements AutoCloseable {
    final BackendDirectory backends = new BackendDirectory(false, clock);
    final TestDeployment deployment;
    final NameRegistry registry;
    final InstanceFindings recovery;
    final JobMonitor jobs;
    final ControlPlane control;

    Server(String dataFolder, Address homeAt, Address extraAt, UpdateMode extraMode) {
      running.add(this);
      deployment =
          TestDeployment.on(
              backends, new SettingsSource(Map.of("home", HOME)), folder.resolve(dataFolder));
      registry = deployment.registry;
      TableDirectory tables =
          TableDirectory.of(backends, deployment.metadata, registry, Duration.ofSeconds(5));
      jobs = new JobMonitor(backends, deployment.metadata);
      control =
          new ControlPlane(
              backends,
              deployment.metadata,
              deployment.verifier,
              deployment.servers,
              deployment.timelines,
              deployment.knownTimelines,
              registry,
              deployment.definitions,
              deployment.placementRules,
              deployment.inventory,
              tables,
              jobs);
      recovery =
          new InstanceFindings(
              backends, deployment.metadata, deployment.servers, deployment.timelines);
      TestBackend homeView = TestBackend.forwardingTo(() -> homeAt.database);
      Map<String, Object> homeProperties = properties(HOME, homeAt, UpdateMode.OVERLAPPING);
      backends.services().addCoordination(shared(homeView.coordination()), homeProperties);
      backends.services().addStorage(homeView.storage(), homeProperties);
      backends
          .services()
          .addStorage(
              TestBackend.forwardingTo(() -> extraAt.database).storage(),
              properties(EXTRA, extraAt, extraMode));
    }

    History history(String instance) {
      return deployment.timelines.history(instance).orElseThrow();
    }

    boolean warns(String instance) {
      return deployment.timelines.unacknowledgedRollback(instance).isPresent();
    }

    Server awaitServing() {
      await("both instances serve", () -> backends.isServing(HOME) && backends.isServing(EXTRA));
      return this;
    }

    void awaitRefusal(String instance, String reason) {
      await(
          "[OPS-17/refused] " + instance + " " + reason,
          () -> backends.admission().refusal(instance).orElse("").contains(reason));
      assertFalse(backends.isServing(instance));
    }

    void stamp(String instance) {
      deployment.timelines.review(instance, deadline());
    }

    @Override
    public void close() {
      control.close();
      jobs.close();
      backends.close();
      running.remove(this);
    }
  }

  @BeforeEach
  void startWithTable() {
    home = new Address("home", empty());
    extra = new Address("extra", empty());
    first = start("first", extra).awaitServing();
    first.registry.add(TABLE, deadline());
  }

  @AfterEach
  void stop() {
    running.forEach(Server::close);
    databases.forEach(TestBackend::close);
  }

  @Test
  void admitsSecondServerThatKnowsTheDatabaseByAnotherAddress() {
    Server second = start("second", new Address("alias", extra.database)).awaitServing();

    assertEquals(first.history(EXTRA).current(), second.history(EXTRA).current());
    assertTrue(first.backends.isServing(EXTRA));
    assertFalse(first.warns(EXTRA));
  }

  /** A vendor's backend opens such a database, because only the table documents have changed. */
  @ParameterizedTest
  @CsvSource({"local, stamps", "local, Orders", "extra, stamps", "extra, Orders"})
  @Tag("RT-12")
  void rejectsDatabaseOfEarlierBuildBeforeAnyWrite(String instance, String name) {
    Address earlier = new Address("earlier", empty());
    StorageEngine storage = earlier.database.storage();
    TableDefinition table = SystemTables.define(name, clock.instant());
    Bytes document = Bytes.utf8("{\"format\":{\"N\":\"6\"}}");
    StoredTable stored =
        storage.create(
            new NewTable(table.id(), table.account(), name, table.spaces(), document), deadline());
    Address fresh = new Address("fresh", empty());

    Server server =
        instance.equals(HOME)
            ? new Server("new", earlier, fresh, UpdateMode.OVERLAPPING)
            : new Server("new", fresh, earlier, UpdateMode.OVERLAPPING);

    await(
        "the server has decided",
        () ->
            server.backends.isServing(instance)
                || server.backends.admission().rejection(instance).isPresent());
    String reason = server.backends.admission().rejection(instance).orElse("admitted");
    assertTrue(reason.contains("earlier build of Stillpoint (format 6)"), reason);
    assertEquals(List.of(stored), storage.tables(deadline()));
    assertEquals(0, storage.measure(stored.at(), Spaces.ITEMS, deadline()).entries());
    assertEquals("unjoined", storage.join("unjoined", deadline()));
  }

  @Test
  void refusesCopyThatHasTheLatestStamp() throws IOException {
    Address copy = new Address("copy", null);
    // The first server cannot stamp again until the second has seen the copy.
    TestBackend original = extra.database;
    extra.database = readOnly(original);
    first.stamp(EXTRA);
    copy.database = copyOf(original);
    Server second = start("second", copy);
    await(
        "the second server has seen the copy",
        () -> second.backends.isServing(EXTRA) || problem(second).contains("address is new"));
    assertFalse(second.backends.isServing(EXTRA), "[OPS-17/fresh-copy] the copy serves");

    extra.database = original;

    second.awaitRefusal(EXTRA, "is not the database that another server has been using");
    assertTrue(first.backends.isServing(EXTRA));
  }

  @Test
  void keepsRefusingCopyAtTheSameAddressWhileTheOtherServerRestarts() throws IOException {
    Address sameName = new Address(extra.name, outdatedCopy(extra, EXTRA));
    Timeline original = first.history(EXTRA).current();
    Server second = start("second", sameName);
    second.awaitRefusal(EXTRA, "is not the database that another server has been using");

    first.close();
    long stamp = second.history(HOME).stamp().number();
    await("time has passed", () -> second.history(HOME).stamp().number() > stamp + 10);

    assertFalse(second.backends.isServing(EXTRA), "[OPS-17/restart] the copy took over");
    assertEquals(original, start("first", extra).awaitServing().history(EXTRA).current());
  }

  @Test
  void refusesCopyWhileTheOriginalIsReadOnly() throws IOException {
    Address sameName = new Address(extra.name, outdatedCopy(extra, EXTRA));
    extra.database = readOnly(extra.database);

    start("second", sameName).awaitRefusal(EXTRA, "another server has been using");

    assertTrue(first.backends.isServing(EXTRA));
  }

  @Test
  void startsOneTimelineAfterLossyFailoverAndWarnsAllServersUntilAcknowledged() throws IOException {
    Server second = start("second", extra).awaitServing();
    Timeline parent = first.history(EXTRA).current();

    extra.database = outdatedCopy(extra, EXTRA);

    await("[OPS-17/warned] both servers warn", () -> first.warns(EXTRA) && second.warns(EXTRA));
    first.awaitServing();
    second.awaitServing();
    assertEquals(2, second.history(EXTRA).timelines().size());
    assertEquals(parent.id(), second.history(EXTRA).current().parent());
    Remedies.applyRoutine(second.recovery);
    await("the warning ends everywhere", () -> !first.warns(EXTRA));
    assertEquals(List.of(), first.recovery.findings());
  }

  @Test
  void needsNoOperatorAfterLosslessFailoverOrMove() throws IOException {
    first.close();
    extra.database = copyOf(extra.database);
    start("first", extra).awaitServing().close();

    Server moved = start("first", new Address("new", copyOf(extra.database))).awaitServing();

    assertEquals(1, moved.history(EXTRA).timelines().size());
    assertFalse(moved.warns(EXTRA));
    moved.close();
    start("first", extra).awaitRefusal(EXTRA, "is an outdated copy");
  }

  @Test
  void refusesCopyMadeJustBeforeShutdownAtAnotherAddress() throws IOException {
    Address copy = new Address("copy", copyOf(extra.database));
    first.close();

    start("first", copy).awaitRefusal(EXTRA, "is an outdated copy");
  }

  @Test
  void refusesAbandonedTimelineUntilItIsChosen() throws IOException {
    TestBackend right = extra.database;
    Timeline original = first.history(EXTRA).current();
    extra.database = outdatedCopy(extra, EXTRA);
    await("a new timeline has begun", () -> first.warns(EXTRA));
    Timeline stray = first.history(EXTRA).current();

    extra.database = right;

    first.awaitRefusal(EXTRA, "is on a timeline that was abandoned");
    assertEquals(
        List.of("instance/extra=accept DISCARDS_WRITES"), Remedies.offered(first.recovery));
    Remedies.apply(first.recovery, "instance/extra", "accept");
    assertEquals(original.id(), first.history(EXTRA).current().parent());
    assertTrue(first.history(EXTRA).knows(stray.id()));
    assertFalse(first.warns(EXTRA));
  }

  @Test
  void acceptsSameBackupTwiceAndBackupThatFollowsEmptyDatabase() throws IOException {
    TestBackend backup = outdatedCopy(extra, EXTRA);
    for (TestBackend restored : List.of(copyOf(backup), copyOf(backup), empty(), copyOf(backup))) {
      Timeline before = first.history(EXTRA).current();

      extra.database = restored;

      await("a new timeline has begun", () -> !first.history(EXTRA).current().equals(before));
      first.awaitServing();
    }
  }

  @Test
  void detectsRollbackOfHomeByItsOwnMarkAfterRestart() throws IOException {
    TestBackend backup = outdatedCopy(home, HOME);
    Timeline ofExtra = first.history(EXTRA).current();
    first.close();
    TestBackend right = home.database;
    home.database = backup;

    Server restored = start("first", extra).awaitServing();

    assertTrue(restored.warns(HOME), "[OPS-17/home] the rollback went unnoticed");
    assertFalse(restored.warns(EXTRA));
    assertEquals(ofExtra, restored.history(EXTRA).current());

    restored.close();
    home.database = right;
    Server returned = start("first", extra);
    returned.awaitRefusal(HOME, "is on a timeline that was abandoned");
    Remedies.apply(returned.recovery, "instance/local", "accept");
    returned.awaitServing();
  }

  @Test
  void detectsRollbackOfHomeThatAnotherServerHasStampedPastItsEnd() throws IOException {
    TestBackend backup = outdatedCopy(home, HOME);
    first.deployment.verifier.refresh(deadline());
    first.close();
    long lost = first.history(HOME).stamp().number();
    home.database = backup;
    Server unaware = start("second", extra).awaitServing();
    await("it has passed the lost stamp", () -> unaware.history(HOME).stamp().number() > lost);

    assertTrue(start("first", extra).awaitServing().warns(HOME));
  }

  @Test
  void remembersInstanceThatTheRestoredMetadataStoreHasNeverKnown() throws IOException {
    Address copy = new Address("copy", outdatedCopy(extra, EXTRA));
    first.deployment.verifier.refresh(deadline());
    first.close();
    VersionedKeyValueStore rows = home.database.coordination().keyValues();
    long revision =
        rows.get(Timelines.COLLECTION.name(), EXTRA, deadline()).orElseThrow().revision();
    rows.delete(Timelines.COLLECTION.name(), EXTRA, revision, deadline());

    start("first", copy).awaitRefusal(EXTRA, "is an outdated copy");
  }

  @Test
  void reportsDatabaseThatCannotBeStamped() {
    TestBackend writable = extra.database;
    extra.database = readOnly(writable);
    first.stamp(EXTRA);

    clock.advance(Duration.ofMinutes(2));
    first.stamp(EXTRA);

    assertTrue(first.deployment.timelines.isStampOverdue(EXTRA));
    extra.database = writable;
    first.stamp(EXTRA);
    assertFalse(first.deployment.timelines.isStampOverdue(EXTRA));
  }

  @Test
  void detectsRollbackOfHomeAndInstanceTogetherOnTwoServers() throws IOException {
    Server second = start("second", extra).awaitServing();
    TestBackend homeBackup = copyOf(home.database);
    TestBackend extraBackup = copyOf(extra.database);
    for (Server server : List.of(first, second, first, second)) {
      server.stamp(HOME);
      server.stamp(EXTRA);
    }

    storeIsDown = true;
    extra.database = extraBackup;
    home.database = homeBackup;
    storeIsDown = false;

    for (Server server : List.of(first, second)) {
      await("both rollbacks are reported", () -> server.warns(HOME) && server.warns(EXTRA));
      server.awaitServing();
    }
  }

  @Test
  void servesDuringMetadataOutageUnlessTheDatabaseIsRolledBack() throws IOException {
    TestBackend backup = outdatedCopy(extra, EXTRA);
    storeIsDown = true;
    first.stamp(EXTRA);
    assertTrue(first.backends.isServing(EXTRA));

    extra.database = backup;

    await("the instance stops serving", () -> !first.backends.isServing(EXTRA));
    storeIsDown = false;
    assertTrue(first.awaitServing().warns(EXTRA));
  }

  @Test
  void replacesDatabaseOfInstanceWithoutTablesOnlyIfNoOtherServerUsesIt() {
    first.registry.remove(TABLE.account(), TABLE.name(), TABLE.table(), deadline());
    Timeline original = first.history(EXTRA).current();
    Server second = start("second", new Address("other", empty()));
    second.awaitRefusal(EXTRA, "another server has been using");

    first.close();

    assertFalse(second.awaitServing().warns(EXTRA));
    assertNotEquals(original, second.history(EXTRA).current());
  }

  @Test
  void servesEachServersOwnPrivateDatabaseOnlyWhileItHoldsNoTables() {
    first.registry.remove(TABLE.account(), TABLE.name(), TABLE.table(), deadline());
    first.close();
    Server owner = new Server("first", home, extra, UpdateMode.EXCLUSIVE).awaitServing();
    Address own = new Address(extra.name, empty());
    new Server("second", home, own, UpdateMode.EXCLUSIVE).awaitServing().close();
    assertEquals(
        Optional.empty(), owner.deployment.placementRules.placementProblem(EXTRA, deadline()));
    owner.deployment.placementRules.prepareForTable(EXTRA, deadline());
    owner.registry.add(TABLE, deadline());
    owner.close();

    new Server("second", home, own, UpdateMode.EXCLUSIVE).awaitRefusal(EXTRA, "another database");
  }

  private Server start(String dataFolder, Address extraAt) {
    return new Server(dataFolder, home, extraAt, UpdateMode.OVERLAPPING);
  }

  /** Skips ahead only while the condition is unmet, and slowly enough for every server to act. */
  private void await(String what, BooleanSupplier condition) {
    Waits.await(
        what,
        () -> {
          if (condition.getAsBoolean()) {
            return true;
          }
          running.forEach(TimelinesTest::stampServingInstances);
          clock.advance(Duration.ofMillis(200));
          return false;
        });
  }

  private static void stampServingInstances(Server server) {
    for (String instance : List.of(HOME, EXTRA)) {
      try {
        server.stamp(instance);
      } catch (ServiceException | TransientException e) {
        // The instance is not serving.
      }
    }
  }

  private static String problem(Server server) {
    return server.backends.instances().get(0).problem().orElse("");
  }

  private TestBackend empty() {
    return open(folder.resolve(UUID.randomUUID() + ".db"));
  }

  private TestBackend copyOf(TestBackend database) throws IOException {
    Path file = folder.resolve(UUID.randomUUID() + ".db");
    database.copies().copyTo(file, bytes -> {});
    return open(file);
  }

  /** Copies a database, and then stamps the original twice, since a stamp may be under way. */
  private TestBackend outdatedCopy(Address address, String instance) throws IOException {
    TestBackend copy = copyOf(address.database);
    first.stamp(instance);
    first.stamp(instance);
    return copy;
  }

  private TestBackend open(Path file) {
    databases.add(TestBackend.inFile(file));
    return databases.get(databases.size() - 1);
  }

  private static TestBackend readOnly(TestBackend database) {
    return database.before(
        "commit",
        deadline -> {
          throw new TransientException("The database is read-only.");
        });
  }

  /** Makes a SQLite store know of the other servers, and fail on demand. */
  private CoordinationStore shared(CoordinationStore store) {
    return (CoordinationStore)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {CoordinationStore.class},
            (self, method, arguments) -> {
              if (storeIsDown) {
                throw new TransientException("The metadata store is down.");
              } else if (method.getName().equals("hasOtherServers")) {
                return running.size() > 1;
              }
              try {
                return method.invoke(store, arguments);
              } catch (InvocationTargetException e) {
                throw e.getCause();
              }
            });
  }

  private static Map<String, Object> properties(String instance, Address at, UpdateMode mode) {
    return Map.of(
        BackendProperties.INSTANCE,
        instance,
        BackendProperties.CONTRACT,
        BackendProperties.CONTRACT_VERSION,
        BackendProperties.DURABLE,
        true,
        BackendProperties.UPDATE_MODE,
        mode.name(),
        BackendProperties.LOCATION,
        at.name);
  }

  private static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(30));
  }
}
