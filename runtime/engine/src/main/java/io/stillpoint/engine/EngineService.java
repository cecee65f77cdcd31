package io.stillpoint.engine;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AccessDecisions.Denial;
import io.stillpoint.engine.admin.AccessDecisions.Explanation;
import io.stillpoint.engine.admin.AccessDecisions.Question;
import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import io.stillpoint.engine.admin.RequestCounts;
import io.stillpoint.engine.admin.RequestStatistics;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.engine.audit.RequestAuditor;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.RegistryCache;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.WriteNotices;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.dispatch.SlowRequestLog;
import io.stillpoint.engine.dynamodb.explain.RecentDenials;
import io.stillpoint.engine.dynamodb.explain.RequestExplainer;
import io.stillpoint.engine.dynamodb.quota.Quotas;
import io.stillpoint.engine.dynamodb.sts.SecurityTokenService;
import io.stillpoint.engine.dynamodb.table.AccountOperations;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.dynamodb.usage.UsageTracker;
import io.stillpoint.engine.feature.DevelopmentInstance;
import io.stillpoint.engine.feature.Features;
import io.stillpoint.engine.metering.CapacityMeter;
import io.stillpoint.engine.metering.FailingTables;
import io.stillpoint.engine.metering.RequestRecorder;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.table.lifecycle.TableListeners;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.memory.MemoryBudget;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the engine as the {@link RequestHandler} service and schedules the upkeep of
 * idempotency tokens, quotas and usage rates. Activation does not wait for backends: a request for
 * an unavailable instance gets 503.
 */
@Component(
    service = {
      RequestHandler.class,
      RequestStatistics.class,
      MetricSource.class,
      EngineService.class
    })
public final class EngineService implements RequestHandler, RequestStatistics, MetricSource {
  private static final Logger LOG = LoggerFactory.getLogger(EngineService.class);

  /** The time allowed for a call. */
  public static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration PRUNE_INTERVAL = Duration.ofSeconds(1);
  private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

  private final Authenticator authenticator;
  private final EngineClock clock;
  private final NameRegistry registry;
  private final EngineAssembly engine;
  private final TableListeners tableListeners;
  private final RequestRecorder recorder;
  private final RecentDenials denials;
  private final RequestExplainer explainer;
  private final UsageTracker usage;
  private final FailingTables failingTables;
  private final RegistryCache registrations;
  private final Scheduler scheduler;
  private volatile @Nullable SecurityTokenService tokenService;
  private volatile PeerReadiness readyAmongPeers = () -> true;

  /**
   * Whether the sweeper knows the existing tables, which may hold tokens from before this start.
   */
  private boolean existingTablesTracked;

  @Activate
  public EngineService(
      @Reference Metadata metadata,
      @Reference Authenticator authenticator,
      @Reference BackendDirectory backends,
      @Reference RequestSuspensions suspensions,
      @Reference JobBudget budget,
      @Reference EngineClock clock,
      @Reference TableDirectory tables,
      @Reference RegistryCache registrations,
      @Reference WriteNotices notices,
      @Reference NameRegistry registry,
      @Reference TableOperations tableOperations,
      @Reference AccountOperations accountOperations,
      @Reference SettingsSource settings) {
    ClassPreloader.load();
    this.clock = clock;
    this.registry = registry;
    tableListeners = tableOperations.listeners();
    usage = new UsageTracker(clock, tables);
    Quotas quotas = new Quotas(clock, metadata, settings, tables);
    failingTables =
        new FailingTables(
            clock,
            (account, table) ->
                Optional.ofNullable(tables.expectedInstance(account, table))
                    .filter(backends::isHealthy));
    denials = new RecentDenials(clock);
    recorder =
        new RequestRecorder(
            usage,
            failingTables,
            new RequestAuditor(authenticator, () -> settings.current().auditData(), denials));
    this.authenticator = authenticator;
    this.registrations = registrations;
    Authorizer authorizer =
        new Authorizer(
            tables, tableOperations::findDefinition, clock, () -> settings.current().region());
    Function<String, MemoryBudget> requestBudgets = MemoryBudget.forRequests().byAccount();
    engine =
        new EngineAssembly(
            metadata,
            authenticator,
            authorizer,
            recorder,
            new SlowRequestLog(() -> settings.current().slowRequest()),
            new CapacityMeter(quotas, usage),
            backends,
            suspensions,
            budget,
            tables,
            notices,
            () -> settings.current().home(),
            () -> settings.current().region(),
            ControlOperations.of(tableOperations, accountOperations, authorizer),
            TIMEOUT,
            clock,
            requestBudgets,
            MemoryBudget.forResponses().byAccount());
    explainer = new RequestExplainer(engine.operations(), authorizer, requestBudgets);
    // Three of the tasks can wait for a database, so each of those needs a thread.
    scheduler = new Scheduler(clock, "request-upkeep", 4);
    scheduler.repeat(quotas::rebalance, Quotas.INTERVAL, Quotas.INTERVAL);
    scheduler.repeat(quotas::reloadThrottled, Quotas.INTERVAL, Quotas.INTERVAL);
    scheduler.repeat(usage::rotate, UsageTracker.INTERVAL, UsageTracker.INTERVAL);
    scheduler.repeat(failingTables::prune, PRUNE_INTERVAL, PRUNE_INTERVAL);
    scheduler.repeat(this::sweep, SWEEP_INTERVAL, SWEEP_INTERVAL);
  }

  /**
   * Plugs in the features. The framework calls this before any request, and stops the engine when
   * one of them stops. An embedded engine may omit the call.
   */
  @Reference
  public void setFeatures(Features features) {
    tableListeners.set(features.all());
    features.all().forEach(feature -> engine.operations().addAll(feature.operations()));
  }

  /** Makes readiness depend on the other servers. An embedded engine may omit the call. */
  @Reference
  public void setPeerReadiness(PeerReadiness peers) {
    readyAmongPeers = peers;
  }

  /** Keeps a development server's latest requests. An embedded engine may omit the call. */
  @Reference
  public void setDevelopment(DevelopmentInstance development) {
    if (development.isEnabled()) {
      recorder.keepRecent(clock);
    }
  }

  /** Makes the engine answer STS too. An embedded engine may omit the call. */
  @Reference
  public void setTokenService(SecurityTokenService service) {
    tokenService = service;
  }

  @Override
  public void handle(Request request, Consumer<Response> reply) {
    SecurityTokenService sts = tokenService;
    if (sts != null && request.isForm()) {
      sts.handle(request, denials, reply);
    } else {
      engine.handler().handle(request, reply);
    }
  }

  @Override
  public @Nullable Response checkHeaders(Request request) {
    // A form is small, and only its body tells whether it needs a signature.
    return request.isForm() ? null : engine.handler().checkHeaders(request);
  }

  @Override
  public boolean isReady() {
    return registrations.isReady() && authenticator.isReady() && readyAmongPeers.isReady();
  }

  @Override
  public List<RequestCounts> counts() {
    return recorder.counts();
  }

  @Override
  public List<Recent> recent() {
    return recorder.recent();
  }

  @Override
  public Usage usage() {
    return usage;
  }

  @Override
  public List<Metric> metrics() {
    Metric tokenLag =
        new Metric(
            "token_lag_seconds",
            "Time since the last finished sweep of expired request tokens began",
            Map.of(),
            Math.max(0, engine.tokenSweeper().lag().toMillis()) / 1e3);
    return Stream.of(usage.metrics(), failingTables.metrics(), List.of(tokenLag))
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public List<String> describeFailingTables() {
    return failingTables.describe();
  }

  Explanation explain(Caller caller, Question question) {
    return explainer.explain(
        caller, question.operation(), question.body(), Deadline.after(TIMEOUT));
  }

  List<Denial> recentDenials() {
    return denials.list();
  }

  private void sweep() {
    try {
      if (!existingTablesTracked) {
        trackExistingTables();
        existingTablesTracked = true;
      }
      engine.tokenSweeper().sweep();
    } catch (ServiceException | StorageException e) {
      LOG.debug("Postponed the removal of expired client request tokens: {}", e.getMessage());
    }
  }

  private void trackExistingTables() {
    registry
        .listAll(Deadline.after(TIMEOUT))
        .forEach(row -> engine.tokenSweeper().track(row.account(), row.name()));
  }

  /** Rejects new requests and waits briefly for those in flight. */
  @Deactivate
  public void close() {
    scheduler.close();
    engine.close();
  }
}
