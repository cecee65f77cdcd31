package io.stillpoint.plugins.config;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.ConfigurationEvents;
import io.stillpoint.plugins.ConfigurationFiles;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.config.ConfigurationPlanner.Step;
import io.stillpoint.plugins.config.Configurations.Running;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.server.config.ConfigurationAudit;
import io.stillpoint.server.config.ConfigurationProperties;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.ConfigurationStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes Config Admin hold what the {@link ConfigurationModel} defines. Each pass builds the model,
 * plans the safe changes, and applies them. Passes repeat while any difference remains.
 *
 * <p>Only this class opens instances. It begins with the server's copy of the deployment record, so
 * it does not need the metadata store. Methods that block throw {@link AdminException}.
 * Thread-safe.
 */
@Component(
    service = {ConfigurationFiles.class, ConfigurationReconciler.class},
    immediate = true)
public final class ConfigurationReconciler implements ConfigurationFiles {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationReconciler.class);
  private static final long POLL_INTERVAL_MILLIS = 250;
  private static final Duration WAIT_INTERVAL = Duration.ofMillis(20);
  private static final Retry PASSES =
      Retry.onResult().withBackoff(new Backoff(WAIT_INTERVAL, WAIT_INTERVAL));

  /** Covers an instance's trial, its restart and a return to the old settings. */
  private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(150);

  /** How long a start waits for instances whose backends report neither success nor failure. */
  private static final Duration OPENING_TIMEOUT = Duration.ofSeconds(10);

  private final Configurations configurations;
  private final ConfigurationWatcher watcher;
  private final InstanceControl engine;
  private final ChangeGuard guard;
  private final SettingsCatalog catalog;
  private final AuditedChanges changes;
  private final PlanExecutor executor;
  private final DeliveryWatch delivery;
  private final ConfigurationStatus startup;
  private final ScheduledExecutorService poller = Threads.scheduler("stillpoint-config", 1);

  /** The declarations that rollouts have brought to this server, by key. */
  private final Map<String, Declaration> declared = new ConcurrentHashMap<>();

  private volatile Map<String, String> problems = Map.of();
  private volatile boolean starting;

  // Guarded by this.
  private LocalSources lastReconciled;
  private boolean converged;

  @Activate
  public ConfigurationReconciler(
      BundleContext context,
      @Reference ConfigurationAdmin admin,
      @Reference InstanceControl engine,
      @Reference ChangeGuard guard,
      @Reference SettingsCatalog catalog,
      @Reference Deployment deployment)
      throws IOException {
    this.engine = engine;
    this.guard = guard;
    this.catalog = catalog;
    configurations = new Configurations(context, admin);
    watcher = new ConfigurationWatcher(Path.of(context.getProperty("stillpoint.etc")), context);
    lastReconciled = watcher.lastRead();
    deployment.lastKnown().current().values().stream()
        .filter(Declaration::isConfiguration)
        .forEach(each -> declared.put(each.key(), catalog.withKnownKeys(each)));
    // Instances keep running while only this bundle or the engine restarts.
    starting = configurations.running().keySet().stream().allMatch(Subject::isSettings);
    changes = new AuditedChanges(configurations);
    executor =
        new PlanExecutor(
            configurations, engine, guard, changes, starting ? model().subjects() : List.of());
    // A change stops an instance's component, and starts another.
    delivery =
        new DeliveryWatch(
            new ConfigurationEvents(context, admin),
            () -> engine.timeLimits().stop().plus(engine.timeLimits().start()));
    startup = new ConfigurationStatus(context, ConfigurationProperties.STARTUP_PID);
    if (starting) {
      startup.publish("the plugins, instances and settings of the deployment", false);
    }
    Future<?> _ =
        poller.scheduleWithFixedDelay(this::poll, 0, POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
  }

  @Deactivate
  void close() throws IOException {
    poller.shutdownNow();
    delivery.close();
    startup.close();
    for (Configuration trial : configurations.list(ConfigurationStatus.TRIAL_FILTER)) {
      trial.delete();
    }
  }

  @Override
  public SortedMap<String, String> problems() {
    SortedMap<String, String> all = new TreeMap<>();
    for (Running each : running().values()) {
      configurations
          .problem(each.pid())
          .ifPresent(text -> all.put(each.definition().toString(), text));
    }
    // A listener also reports the deletion of its file, which leaves no running configuration.
    for (String pid : ServerKeys.LISTENER_PIDS) {
      configurations.problem(pid).ifPresent(text -> all.put("etc/" + pid + ".cfg", text));
    }
    delivery.problem().ifPresent(text -> all.put("Config Admin", text));
    all.putAll(problems);
    return all;
  }

  /** Waits until the components have the changes so far, or returns why they do not get them. */
  public Optional<String> awaitDelivery() {
    return delivery.awaitDelivery();
  }

  /** Returns what Config Admin holds. Does not block. */
  public Map<Subject, Definition> inEffect() {
    return definitionsOf(running());
  }

  /** Returns the settings of a component that Config Admin holds. Does not block. */
  public Map<String, String> settingsInEffect(String pid) {
    return Optional.ofNullable(inEffect().get(Subject.settings(pid)))
        .filter(settings -> !settings.isDisabled())
        .map(Definition::values)
        .orElse(Map.of());
  }

  /** Does not block. */
  public List<Declaration> declarations() {
    return List.copyOf(declared.values());
  }

  /** Returns the model with the files as they were last read. Does not block. */
  public ConfigurationModel model() {
    return modelOf(watcher.lastRead(), declared);
  }

  /** Reads the files, and returns the model. */
  public ConfigurationModel readModel() {
    return modelOf(readFiles(), declared);
  }

  /** Reads the files, and returns the model as it would be with a declaration. */
  public ConfigurationModel readModelWith(Declaration change) {
    Map<String, Declaration> changed = new HashMap<>(declared);
    changed.put(change.key(), change);
    return modelOf(readFiles(), changed);
  }

  /** Adds a declaration to the model and applies it. If that is refused, the earlier one stays. */
  public synchronized void declare(Declaration declaration) {
    Declaration before = declared.put(declaration.key(), declaration);
    try {
      if (declaration.isAbsent()) {
        guard.refresh();
      }
      apply(definitionOf(declaration).subject());
    } catch (AdminException e) {
      declared.compute(declaration.key(), (key, refused) -> before);
      reconcile();
      throw e;
    }
  }

  /**
   * Reads the files, and waits until the server runs a subject as defined. Fails if that is
   * refused.
   */
  public synchronized void apply(Subject subject) {
    Outcome outcome =
        PASSES
            .callUntil(
                Deadline.after(APPLY_TIMEOUT),
                this::reconcile,
                outcomes -> !(outcomes.get(subject) instanceof Outcome.Pending))
            .get(subject);
    if (outcome instanceof Outcome.Pending) {
      throw new AdminException("The change did not take effect in time; see health:check.");
    } else if (outcome instanceof Outcome.Refused refused) {
      throw new AdminException(refused.definition() + ": " + refused.reason());
    }
  }

  /** Waits until an instance serves or has failed, and returns why it does not serve. */
  public Optional<String> awaitServing(String instance, Duration timeout) {
    Supplier<Optional<InstanceControl.Instance>> state =
        () -> changes.currentService(instance).flatMap(service -> service.stateIn(engine));
    Wait.until(
        Deadline.after(timeout),
        WAIT_INTERVAL,
        () -> state.get().filter(each -> each.isServing() || each.failed()).isPresent());
    return state
        .get()
        .map(InstanceControl.Instance::problem)
        .orElse(Optional.of("'" + instance + "' has not started; see the server log."));
  }

  /** Runs a pass, after any that is under way. */
  public void reconcileNow() {
    reconcile();
  }

  /** See {@link DeploymentTarget#finishStart}. */
  public void finishStart(Runnable beforeReady) {
    if (starting) {
      reconcile();
      Wait.until(
          Deadline.after(OPENING_TIMEOUT),
          WAIT_INTERVAL,
          () -> inEffect().values().stream().noneMatch(this::isOpening));
      starting = false;
    }
    beforeReady.run();
    startup.close();
  }

  private boolean isOpening(Definition definition) {
    String name = definition.instance();
    if (name.isEmpty() || !configurations.hasBackend(definition.pid())) {
      return false;
    }
    return changes
        .currentService(name)
        .map(service ->
            service.reason().isEmpty()
                && !service.hasFailed()
                && !service.isServedBy(engine)
                && guard.rejection(name).isEmpty())
        .orElse(true);
  }

  private synchronized void poll() {
    try {
      changes.recordResults();
      if (!converged || !readFiles().equals(lastReconciled)) {
        reconcile();
      }
    } catch (RuntimeException | LinkageError e) {
      // An uncaught exception would silently cancel the schedule.
      converged = false;
      if (!poller.isShutdown()) {
        publish(Map.of("etc/", "Changes cannot be applied: " + e));
      }
    }
  }

  /** Runs one pass, and returns the outcome for each subject that differed from the model. */
  private synchronized Map<Subject, Outcome> reconcile() {
    ConfigurationModel model = readModel();
    if (!model.local().equals(lastReconciled)) {
      guard.refresh();
      lastReconciled = model.local();
    }
    converged = false;
    Map<Subject, Running> running = running();
    ModelProblems mistakes =
        new ModelProblems(
            model,
            configurations.storages().stream()
                .map(StorageService::instance)
                .collect(Collectors.toSet()));
    Map<Subject, Step> plan =
        new ConfigurationPlanner(
                model, mistakes, definitionsOf(running), guard, catalog::findProblem, starting)
            .plan();
    Map<Subject, Outcome> outcomes = execute(plan, running, model.local());
    Map<String, String> found = mistakes.find(starting);
    for (Outcome outcome : outcomes.values()) {
      if (outcome instanceof Outcome.Refused refused) {
        found.put(refused.definition().toString(), refused.reason());
      }
    }
    publish(found);
    converged = !starting && plan.isEmpty() && found.isEmpty();
    return outcomes;
  }

  private Map<Subject, Outcome> execute(
      Map<Subject, Step> plan, Map<Subject, Running> running, LocalSources local) {
    try {
      return executor.execute(plan, running, local);
    } catch (IOException e) {
      throw new AdminException("Config Admin cannot save a change: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AdminException("The change was interrupted; see health:check.");
    }
  }

  private void publish(Map<String, String> found) {
    found.forEach((place, problem) -> {
      if (!problem.equals(problems.get(place))) {
        LOG.warn("{}: {}", place, problem);
        ConfigurationAudit.record(place, AuditEvent.Result.FAILED, problem);
      }
    });
    problems = found;
  }

  private LocalSources readFiles() {
    try {
      return watcher.read();
    } catch (IOException e) {
      throw new AdminException("Cannot read etc/: " + e);
    }
  }

  private Map<Subject, Running> running() {
    try {
      return configurations.running();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<Subject, Definition> definitionsOf(Map<Subject, Running> running) {
    Map<Subject, Definition> definitions = new TreeMap<>();
    running.forEach((subject, each) -> definitions.put(subject, each.definition()));
    return definitions;
  }

  private static ConfigurationModel modelOf(LocalSources local, Map<String, Declaration> declared) {
    return new ConfigurationModel(
        local,
        declared.values().stream()
            .filter(each -> !each.isAbsent())
            .map(ConfigurationReconciler::definitionOf)
            .toList());
  }

  /** Converts the declaration of an instance or of settings. */
  public static Definition definitionOf(Declaration declaration) {
    if (declaration instanceof Declaration.Instance instance) {
      return Definition.ofInstance(
          Owner.DEPLOYMENT, instance.pid(), instance.name(), instance.settings());
    }
    Declaration.Settings settings = (Declaration.Settings) declaration;
    return Definition.ofSettings(Owner.DEPLOYMENT, settings.pid(), settings.values());
  }
}
