package io.stillpoint.engine.warmup;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.EngineAssembly;
import io.stillpoint.engine.EngineService;
import io.stillpoint.engine.audit.RequestAuditor;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.EngineSettings.AuditData;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.RegistryCache;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.dynamodb.auth.TemporaryKey;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.authorization.DefinitionFinder;
import io.stillpoint.engine.dynamodb.dispatch.SlowRequestLog;
import io.stillpoint.engine.dynamodb.explain.RecentDenials;
import io.stillpoint.engine.dynamodb.quota.Quotas;
import io.stillpoint.engine.dynamodb.usage.UsageTracker;
import io.stillpoint.engine.metering.CapacityMeter;
import io.stillpoint.engine.metering.FailingTables;
import io.stillpoint.engine.metering.RequestRecorder;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Role;
import io.stillpoint.engine.request.WarmUp;
import io.stillpoint.engine.request.WarmUp.Sample;
import io.stillpoint.engine.request.WarmUp.Script;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.SystemTables;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * A second request path, which exists during a warm-up. It has the same classes and backends as the
 * clients' path, but its own key, routes, bulkheads, quotas and counters. The clients' path
 * therefore needs no exception for a warm-up, and reports nothing of it.
 */
final class ScratchEngine implements WarmUp {
  /** Outlasts a warm-up, because the name registry could not confirm these routes. */
  private static final Duration ROUTE_AGE = Duration.ofDays(1);

  private final List<Lease<StorageEngine>> leases;
  private final BooleanSupplier mayContinue;
  private final BackendServices services;
  private final JobBudget budget;
  private final TemporaryKey key;
  private final EngineAssembly engine;
  private final List<Script> scripts;

  /**
   * Assembles the path.
   *
   * @param leases of the tables' instances; {@link #close} releases them
   * @param tables at least one
   */
  ScratchEngine(
      EngineClock clock,
      Metadata metadata,
      NameRegistry registry,
      List<Lease<StorageEngine>> leases,
      List<LocatedTable> tables,
      BooleanSupplier mayContinue) {
    this.leases = List.copyOf(leases);
    this.mayContinue = mayContinue;
    services = new BackendServices(true);
    leases.forEach(services::borrowStorage);
    RequestSuspensions suspensions = new RequestSuspensions(services);
    BackendDirectory backends = new BackendDirectory(services, suspensions);
    budget = new JobBudget(backends, services, clock);
    TableLocator locator = TableLocator.forScratchTables(backends, metadata, registry);
    RegistryCache registrations = new RegistryCache(backends, clock, metadata, registry, locator);
    TableDirectory routes =
        new TableDirectory(backends, clock, metadata, registry, locator, registrations, ROUTE_AGE);
    tables.forEach(table -> routes.cache(table, routes.newRouteExpiry()));
    scripts =
        tables.stream().flatMap(table -> WarmUpScripts.of(table.definition()).stream()).toList();
    List<String> names = tables.stream().map(table -> table.definition().name()).toList();
    key = new TemporaryKey(SystemTables.ACCOUNT, "warm-up", Role.READ_WRITE, names);

    UsageTracker usage = new UsageTracker(clock, routes);
    Quotas unlimited =
        new Quotas(clock, metadata, new SettingsSource(EngineSettings.DEFAULT), routes);
    // Audits only denials, which mean that another program has found the warm-up's port.
    RequestAuditor auditor =
        new RequestAuditor(key, () -> AuditData.NONE, new RecentDenials(clock));
    FailingTables unreported = new FailingTables(clock, (account, table) -> Optional.empty());
    // Times requests as usual, but finds none slow.
    SlowRequestLog slowLog = new SlowRequestLog(() -> Duration.ofDays(1));
    engine =
        new EngineAssembly(
            metadata,
            key,
            new Authorizer(routes, DefinitionFinder.NONE, clock, EngineSettings.DEFAULT::region),
            new RequestRecorder(usage, unreported, auditor),
            slowLog,
            new CapacityMeter(unlimited, usage),
            backends,
            suspensions,
            budget,
            routes,
            new WriteNotices(clock),
            metadata::home,
            EngineSettings.DEFAULT::region,
            Map.of(),
            EngineService.TIMEOUT,
            clock,
            MemoryBudget.forRequests().byAccount(),
            MemoryBudget.forResponses().byAccount());
  }

  @Override
  public RequestHandler handler() {
    return engine.handler();
  }

  @Override
  public List<Script> scripts() {
    return scripts;
  }

  @Override
  public Map<String, String> sign(String host, Sample sample) {
    return key.sign(host, sample.operation(), sample.body());
  }

  @Override
  public boolean mayContinue() {
    return mayContinue.getAsBoolean();
  }

  @Override
  public void close() {
    engine.close();
    budget.close();
    services.close();
    leases.forEach(Lease::close);
  }
}
