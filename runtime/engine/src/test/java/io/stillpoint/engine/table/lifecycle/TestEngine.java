package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.testing.Waits.await;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.deployment.TestDeployment;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.engine.testing.TestClock;
import io.stillpoint.engine.testing.TestDirectory;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.Parsed;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.ListTables;
import io.stillpoint.protocol.model.TableRequest;
import io.stillpoint.protocol.model.UpdateTable;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/** Runs the control plane and table operations without OSGi, on backends that the test owns. */
public final class TestEngine implements AutoCloseable {
  public static final String ACCOUNT = "000000000000";
  public static final Duration TAKEOVER_DELAY = IntentTakeoverPolicy.DEFAULT_DELAY;

  /** Tables whose name begins with Far are on the instance 'far'. */
  public static final EngineSettings SETTINGS = EngineSettings.of(Map.of("place.Far*", "far"));

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  public final TestClock clock;
  public final TestDirectory backends;
  public final TestDeployment deployment;
  public final NameRegistry registry;
  public final TableDirectory tables;
  public final JobMonitor jobs;
  public final ControlPlane control;
  public final TableOperations operations;

  /** Whether instances are registered as shared with other servers. */
  private final boolean shared;

  /** A step listener throws this to simulate a crash. */
  static final class Killed extends Error {
    private static final long serialVersionUID = 1L;
  }

  public TestEngine(Consumer<TableLifecycle.Step> onStep) {
    this(onStep, BackfillJobs.LEASE);
  }

  /** Creates an engine with the given job lease. */
  public TestEngine(Consumer<TableLifecycle.Step> onStep, Duration lease) {
    this(new TestClock(), onStep, lease, IntentTakeoverPolicy.DEFAULT_DELAY, false, SETTINGS);
  }

  private TestEngine(
      TestClock clock,
      Consumer<TableLifecycle.Step> onStep,
      Duration lease,
      Duration takeoverDelay,
      boolean shared,
      EngineSettings engineSettings) {
    this.clock = clock;
    this.shared = shared;
    backends = new TestDirectory(false, clock);
    deployment = TestDeployment.on(backends, () -> "local");
    deployment.put(SettingsSource.class, new SettingsSource(engineSettings));
    registry = deployment.registry;
    tables = deployment.get(TableDirectory.class);
    jobs = deployment.get(JobMonitor.class);
    deployment.create(
        TableLifecycle.class,
        StepListeners.<TableLifecycle.Step>of(step -> report(step, onStep)),
        takeoverDelay);
    deployment.create(BackfillJobs.class, lease);
    control = deployment.startBackgroundWork();
    operations = deployment.get(TableOperations.class);
  }

  /** Returns one of the engine's components. */
  public <T> T get(Class<T> component) {
    return deployment.get(component);
  }

  /** A killed engine must not resume its own operation before the test has closed it. */
  private void report(TableLifecycle.Step step, Consumer<TableLifecycle.Step> onStep) {
    try {
      onStep.accept(step);
    } catch (Killed killed) {
      control.close();
      throw killed;
    }
  }

  /** Starts an engine with the backend as its home instance, and waits for admission. */
  public static TestEngine on(TestBackend backend) {
    return on(backend, step -> {});
  }

  /** Starts an engine at the time that the given clock shows. */
  public static TestEngine startingAt(TestClock clock, TestBackend backend) {
    return startingAt(clock, backend, SETTINGS);
  }

  public static TestEngine startingAt(
      TestClock clock, TestBackend backend, EngineSettings settings) {
    TestEngine engine =
        new TestEngine(clock, step -> {}, BackfillJobs.LEASE, TAKEOVER_DELAY, false, settings);
    engine.serve(backend.storage(), backend.coordination());
    return engine;
  }

  public static TestEngine on(TestBackend backend, Consumer<TableLifecycle.Step> onStep) {
    return on(backend.storage(), backend.coordination(), onStep);
  }

  public static TestEngine on(
      StorageEngine storage, CoordinationStore coordination, Consumer<TableLifecycle.Step> onStep) {
    TestEngine engine = new TestEngine(onStep);
    engine.serve(storage, coordination);
    return engine;
  }

  /**
   * Starts one of several engines that share a backend, as servers share a PostgreSQL database.
   *
   * @param takeoverDelay how long to wait before resuming another engine's intent
   */
  public static TestEngine sharing(
      StorageEngine storage,
      CoordinationStore coordination,
      Consumer<TableLifecycle.Step> onStep,
      Duration takeoverDelay) {
    TestEngine engine =
        new TestEngine(new TestClock(), onStep, BackfillJobs.LEASE, takeoverDelay, true, SETTINGS);
    engine.serve(storage, coordination);
    return engine;
  }

  /** Adds the home instance and waits until it serves. */
  public void serve(StorageEngine storage, CoordinationStore coordination) {
    add("local", storage, coordination);
    await(
        "the home instance serves",
        () -> backends.instances().stream().allMatch(state -> state.isServing()));
  }

  /** Adds another instance and waits until it serves. */
  public void addAndAwait(String instance, TestBackend backend) {
    add(instance, backend.storage(), backend.coordination());
    await(
        "'" + instance + "' serves",
        () -> backends.instances().stream().allMatch(state -> state.isServing()));
  }

  public void add(String instance, StorageEngine storage, CoordinationStore coordination) {
    Map<String, Object> properties = properties(instance);
    if (shared) {
      properties.put(BackendProperties.UPDATE_MODE, UpdateMode.OVERLAPPING.name());
    }
    backends.services().addCoordination(coordination, properties(instance));
    backends.services().addStorage(storage, properties);
  }

  /** Reports what a backend does when it follows a failover. */
  public static void reconnect(TestDirectory backends, String instance) {
    Map<String, Object> connecting = properties(instance);
    connecting.put(BackendProperties.STATUS, "CONNECTING");
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      backends.services().updateStorage(lease.unguarded(), connecting);
      backends.services().updateStorage(lease.unguarded(), properties(instance));
    }
  }

  public static Map<String, Object> properties(String instance) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(BackendProperties.INSTANCE, instance);
    properties.put(BackendProperties.BACKEND, "test");
    properties.put(BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.STATUS, "SERVING");
    properties.put(BackendProperties.CONCURRENCY, 8);
    properties.put(BackendProperties.SCAN_ORDER, "KEY");
    properties.put(BackendProperties.DURABLE, true);
    properties.put(BackendProperties.CONTROL_PLANE_DELAY, 20L);
    return properties;
  }

  TableOperations operationsWith(SettingsSource settings) {
    return deployment.create(TableOperations.class, settings);
  }

  /** Returns the operator's view of the poller, on a server without snapshots. */
  public PollerAdmin poller() {
    return deployment.get(PollerAdmin.class);
  }

  /** Sets the duration of future table status transitions. */
  public void setTransitionDelay(StorageEngine backend, Duration delay) {
    Map<String, Object> properties = properties("local");
    properties.put(BackendProperties.CONTROL_PLANE_DELAY, delay.toMillis());
    backends.services().updateStorage(backend, properties);
  }

  public static CallContext context() {
    return CallContext.forBackground(ACCOUNT, deadline());
  }

  public Json.Obj create(String request) {
    return parseResponse(operations.createTable(CreateTable.from(parse(request)), context()));
  }

  public Json.Obj update(String request) {
    return parseResponse(operations.updateTable(UpdateTable.from(parse(request)), context()));
  }

  public Json.Obj describe(String table) {
    return (Json.Obj)
        parseResponse(
                operations.describeTable(
                    TableRequest.from(parse("{\"TableName\":\"" + table + "\"}")), context()))
            .get("Table");
  }

  /** Returns the handle that item operations would use. */
  public TableHandle open(String table) {
    return tables.resolve(table, context());
  }

  public Json.Obj delete(String table) {
    return parseResponse(
        operations.deleteTable(
            TableRequest.from(parse("{\"TableName\":\"" + table + "\"}")), context()));
  }

  public String list(String request) {
    return operations
        .listTables(new Caller(ACCOUNT, "localhost"), ListTables.from(parse(request)), context())
        .utf8();
  }

  void awaitSettled() {
    clock.advanceUntil("no table intent is active", this::isSettled);
  }

  boolean isSettled() {
    return new TableIntents(deployment.metadata).active(deadline()).isEmpty();
  }

  public void awaitStatus(String table, String status) {
    clock.advanceUntil(
        table + " is " + status, () -> text(describe(table), "TableStatus").equals(status));
  }

  public static String text(Json.Obj object, String name) {
    return object.get(name) instanceof Json.Str text ? text.value() : null;
  }

  public static Json.Obj parse(String json) {
    return Parsed.json(Bytes.utf8(json));
  }

  private static Json.Obj parseResponse(Bytes json) {
    return Parsed.json(json);
  }

  public static Deadline deadline() {
    return Deadline.after(TIMEOUT);
  }

  /** Stops the engine without finishing its work. */
  @Override
  public void close() {
    deployment.close();
    backends.close();
  }
}
