package check;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.EngineService;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.BackendVersions;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.backend.SnapshotDirectory;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CatalogContents;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.catalog.RegistryCache;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.deployment.DeletionClock;
import io.stillpoint.engine.deployment.DeploymentId;
import io.stillpoint.engine.deployment.HomeLocator;
import io.stillpoint.engine.deployment.HomeName;
import io.stillpoint.engine.deployment.InstanceProbes;
import io.stillpoint.engine.deployment.InstanceVerifier;
import io.stillpoint.engine.deployment.KnownDatabases;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.deployment.LocalState;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.OwnershipGuard;
import io.stillpoint.engine.deployment.RollbackWait;
import io.stillpoint.engine.deployment.ServerFolder;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.engine.deployment.Timelines;
import io.stillpoint.engine.deployment.VersionGate;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.dynamodb.table.AccountOperations;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.TableWatcher;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.table.backfill.BackfillJobs;
import io.stillpoint.engine.table.lifecycle.ControlPlane;
import io.stillpoint.engine.table.lifecycle.TableFinder;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TransitionScheduler;
import io.stillpoint.engine.table.recovery.Inventory;
import io.stillpoint.engine.table.recovery.RestoreMonitor;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteInstance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Creates a table, puts an item, reads it back, and reads it again from a snapshot. */
public final class Check {
  private static final Map<String, Object> PROPERTIES =
      Map.of(
          BackendProperties.INSTANCE, "local",
          BackendProperties.BACKEND, "sqlite",
          BackendProperties.CONTRACT, BackendProperties.CONTRACT_VERSION);

  private Check() {}

  public static void main(String[] arguments) throws Exception {
    for (Class<?> type :
        new Class<?>[] {Check.class, Bytes.class, EngineService.class, SqliteInstance.class}) {
      require(!type.getModule().getDescriptor().isAutomatic(), type + " has no module descriptor");
      System.out.println("module " + type.getModule().getName());
    }
    require(
        ModuleLayer.boot().modules().stream()
            .noneMatch(module -> module.getPackages().contains("org.osgi.framework")),
        "an OSGi framework was loaded");
    CompletableFuture<String> started = new CompletableFuture<>();
    try (SqliteInstance instance =
        SqliteInstance.start(
            Settings.file("local", Path.of(arguments[0])),
            (status, reason) -> {
              if (status != InstanceStatus.CONNECTING) {
                started.complete(status + (reason == null ? "" : " " + reason));
              }
            })) {
      require(started.get(20, TimeUnit.SECONDS).equals("SERVING"), started.get());
      use(instance);
    }
    System.exit(0);
  }

  private static void use(SqliteInstance instance) throws Exception {
    BackendServices services = new BackendServices(true);
    services.addStorage(instance.storage(), PROPERTIES);
    services.addCoordination(instance.coordination(), PROPERTIES);
    EngineClock clock = new EngineClock();
    SettingsSource settings = new SettingsSource(EngineSettings.DEFAULT);
    ServerFolder noFolder = ServerFolder.none();
    InstanceAdmission admission = new InstanceAdmission(services);
    RequestSuspensions suspensions = new RequestSuspensions(services);
    BackendDirectory backends = new BackendDirectory(services, suspensions);
    JobBudget budget = new JobBudget(backends, services, clock);
    HomeName homeName = new HomeName(settings);
    LocalState state = new LocalState(noFolder);
    KnownDatabases databases = new KnownDatabases(state);
    HomeLocator homeLocator =
        new HomeLocator(backends, services, admission, clock, homeName, databases, noFolder);
    Metadata metadata = new Metadata(backends, admission, homeName, homeLocator);
    ServerRegistry servers =
        new ServerRegistry(services, clock, metadata, noFolder, state, databases);
    NameRegistry registry = new NameRegistry(metadata, databases);
    CatalogContents contents = new CatalogContents(metadata, registry);
    OwnershipGuard guard = new OwnershipGuard(admission, homeName, state, databases);
    Timelines timelines =
        new Timelines(
            backends, admission, clock, metadata, servers, contents, noFolder, state, guard);
    KnownTimelines knownTimelines = new KnownTimelines(backends, clock, timelines);
    SnapshotDirectory snapshots = new SnapshotDirectory(backends, services);
    InstanceProbes probes = new InstanceProbes(clock, snapshots, metadata);
    VersionGate gate = new VersionGate(admission, BackendVersions.NONE, probes, state);
    RollbackWait wait = new RollbackWait(backends, metadata, databases, timelines, guard);
    InstanceVerifier verifier =
        new InstanceVerifier(
            backends,
            admission,
            metadata,
            databases,
            homeLocator,
            timelines,
            contents,
            guard,
            gate,
            servers,
            wait);
    DefinitionCache definitions = new DefinitionCache();
    PlacementRules placementRules = new PlacementRules(backends, metadata, servers, timelines);
    Inventory inventory = new Inventory(backends, metadata, registry, definitions);
    DeletionClock deletions = new DeletionClock(clock, metadata, servers, timelines, state);
    JobMonitor jobs = new JobMonitor(budget, clock, deletions, metadata);
    TableLocator locator = new TableLocator(backends, metadata, registry, wait);
    RegistryCache registrations = new RegistryCache(backends, clock, metadata, registry, locator);
    WriteNotices notices = new WriteNotices(clock);
    TableDirectory tables =
        new TableDirectory(backends, clock, metadata, registry, locator, registrations);
    TableLifecycle lifecycle =
        new TableLifecycle(
            backends,
            budget,
            clock,
            deletions,
            metadata,
            knownTimelines,
            registry,
            placementRules,
            tables,
            locator);
    TableSizes sizes = new TableSizes(backends, clock);
    BackfillJobs backfills =
        new BackfillJobs(backends, budget, clock, metadata, tables, sizes, jobs, settings);
    TableWatcher watcher = new TableWatcher(backends, clock, knownTimelines, definitions, notices);
    TransitionScheduler transitions =
        new TransitionScheduler(
            backends, clock, definitions, tables, backfills, watcher, lifecycle);
    ChangeLogs changeLogs =
        new ChangeLogs(
            backends, clock, deletions, tables, locator, registrations, notices, watcher);
    RestoreMonitor restores =
        new RestoreMonitor(backends, clock, metadata, registry, inventory, tables, wait);
    ControlPlane control =
        new ControlPlane(
            backends,
            services,
            admission,
            clock,
            verifier,
            lifecycle,
            transitions,
            backfills,
            restores);
    TableFinder finder = new TableFinder(registry, tables, locator, registrations, lifecycle);
    TableOperations operations =
        new TableOperations(
            backends,
            clock,
            deletions,
            metadata,
            registry,
            placementRules,
            finder,
            lifecycle,
            sizes,
            changeLogs,
            settings);
    EngineService engine =
        new EngineService(
            metadata,
            Authenticator.NONE,
            backends,
            suspensions,
            budget,
            clock,
            tables,
            registrations,
            notices,
            registry,
            operations,
            new AccountOperations(settings),
            settings);
    call(
        engine,
        "CreateTable",
        "{'TableName':'Music','BillingMode':'PAY_PER_REQUEST',"
            + "'AttributeDefinitions':[{'AttributeName':'Artist','AttributeType':'S'}],"
            + "'KeySchema':[{'AttributeName':'Artist','KeyType':'HASH'}]}");
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (!call(engine, "DescribeTable", "{'TableName':'Music'}")
        .contains("\"TableStatus\":\"ACTIVE\"")) {
      require(System.nanoTime() < end, "after 20 s the table is not ACTIVE");
      Thread.onSpinWait();
    }
    call(
        engine,
        "PutItem",
        "{'TableName':'Music','Item':{'Artist':{'S':'Nina'},'Year':{'N':'1965'}}}");
    System.out.println(
        call(engine, "GetItem", "{'TableName':'Music','Key':{'Artist':{'S':'Nina'}}}"));
    try (TableSnapshot snapshot =
        instance
            .snapshots()
            .openTableSnapshot(
                Caller.DEFAULT_ACCOUNT, "Music", Deadline.after(Duration.ofSeconds(30)))) {
      require(snapshot.items().next() != null, "the snapshot has no item");
      System.out.println("snapshot " + snapshot.table().name());
    }
    engine.close();
    control.close();
    jobs.close();
  }

  private static String call(RequestHandler engine, String operation, String body)
      throws Exception {
    CompletableFuture<Response> reply = new CompletableFuture<>();
    engine.handle(
        new Request(
            new Caller(Caller.DEFAULT_ACCOUNT, "localhost"),
            operation,
            Bytes.utf8(body.replace('\'', '"')),
            "check"),
        reply::complete);
    Response response = reply.get(20, TimeUnit.SECONDS);
    String text = response.body().utf8();
    require(response.status() == 200, operation + ": " + text);
    return text;
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new IllegalStateException(message);
    }
  }
}
