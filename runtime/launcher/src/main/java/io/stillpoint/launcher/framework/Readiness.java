package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.log.Terminal;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.server.config.ConfigurationProperties;
import io.stillpoint.server.config.Development;
import io.stillpoint.server.config.EndpointStatus;
import io.stillpoint.server.config.NpmPackage;
import io.stillpoint.server.config.SuppliedKey;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.config.ConfigurationStatus;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.SynchronousBundleListener;

/**
 * Waits until the home instance is serving, the engine has admitted it, any seed is loaded, and the
 * HTTP endpoint is listening.
 *
 * <p>The launcher cannot load bundle classes, so it reads service properties only. They are
 * documented in {@code BackendProperties}, {@code ServingInstances}, {@code SignaturePolicy} and
 * {@code Endpoint}.
 */
public final class Readiness implements AllServiceListener, SynchronousBundleListener {
  /** The framework property that is true with {@code --no-auth}. */
  public static final String NO_AUTH = "stillpoint.noAuth";

  private static final String SIGNATURE_POLICY = "io.stillpoint.engine.request.SignaturePolicy";
  private static final String STORAGE_ENGINE = "io.stillpoint.api.storage.StorageEngine";
  static final String ENDPOINT = "io.stillpoint.http.Endpoint";
  private static final String REQUEST_HANDLER = "io.stillpoint.engine.request.RequestHandler";
  private static final String SERVING_INSTANCES = "io.stillpoint.engine.admin.ServingInstances";

  /** Selects the status that the plugins bundle publishes while the server catches up. */
  private static final String CATCHING_UP =
      "(" + ConfigurationStatus.PID + "=" + ConfigurationProperties.STARTUP_PID + ")";

  /** The engine's property that names the instance on which this server last had its home. */
  private static final String LAST_HOME = "stillpoint.engine.lastHome";

  private final BundleContext context;
  private final Bundle framework;
  private final String home;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private long changes;

  private Readiness(BundleContext context, String home) {
    this.context = context;
    this.framework = context.getBundle();
    this.home = home;
  }

  /**
   * Waits until the server is ready.
   *
   * @param context the system bundle's context
   * @param home the name of the home instance
   * @return the endpoint address, such as {@code http://127.0.0.1:8000}
   * @throws LaunchException if a component fails or cannot appear, the time limit passes or the
   *     framework stops
   */
  public static String await(BundleContext context, String home, StartupProgress progress)
      throws LaunchException, InterruptedException {
    Readiness readiness = new Readiness(context, home);
    String filter =
        Stream.of(STORAGE_ENGINE, REQUEST_HANDLER, SERVING_INSTANCES, SIGNATURE_POLICY, ENDPOINT)
            .collect(
                Collectors.joining(")(objectClass=", "(|" + CATCHING_UP + "(objectClass=", "))"));
    try {
      context.addBundleListener(readiness);
      context.addServiceListener(readiness, filter);
      return readiness.await(progress);
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    } catch (IllegalStateException e) {
      // The context becomes invalid if the framework stops in the middle of a check.
      readiness.requireActive();
      throw e;
    } finally {
      readiness.removeListeners();
    }
  }

  /**
   * Returns the admin listener's address, or empty if its bundle is not running. Call this after
   * the bundles have started.
   *
   * @throws LaunchException if the listener cannot start
   */
  public static Optional<String> adminAddress(BundleContext context) throws LaunchException {
    ServiceReference<?> reference =
        new Readiness(context, "")
            .find(null, "(|(stillpoint.admin.address=*)(stillpoint.admin.problem=*))");
    if (reference != null && reference.getProperty("stillpoint.admin.address") == null) {
      throw new LaunchException(
          ExitStatus.ENDPOINT,
          "the admin listener cannot start: " + text(reference, "stillpoint.admin.problem"));
    }
    return Optional.ofNullable(reference)
        .map(listener -> text(listener, "stillpoint.admin.address"));
  }

  /** Returns the endpoint's current address, or empty if it does not listen. */
  public static Optional<String> endpointAddress(BundleContext context) {
    return Optional.ofNullable(
            new Readiness(context, "").find(ENDPOINT, "(stillpoint.http.address=*)"))
        .map(endpoint -> text(endpoint, "stillpoint.http.address"));
  }

  private void removeListeners() {
    try {
      context.removeServiceListener(this);
      context.removeBundleListener(this);
    } catch (IllegalStateException e) {
      // The framework has stopped and already dropped its listeners.
    }
  }

  @Override
  public void serviceChanged(ServiceEvent event) {
    signalChange();
  }

  @Override
  public void bundleChanged(BundleEvent event) {
    signalChange();
  }

  private void signalChange() {
    lock.lock();
    try {
      changes++;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  private void requireActive() throws LaunchException {
    if (framework.getState() != Bundle.ACTIVE) {
      throw LaunchException.stoppedEarly();
    }
  }

  private String await(StartupProgress progress) throws LaunchException, InterruptedException {
    List<Path> seed = Development.seed(context::getProperty);
    SeedClient seeds = new SeedClient(context);
    while (true) {
      long seen = changes();
      requireActive();
      requireValidSettings();
      State storage = storage();
      State engine = engine();
      State endpoint = endpoint();
      // Throws if the listener has failed. The probes of a waiting server depend on it.
      adminAddress(context);
      if (!seed.isEmpty() && storage.ready() && engine.ready() && seeds.isAvailable()) {
        loadSeed(seeds, seed, progress).forEach(progress::report);
        seeds.announceLoaded();
        seed = List.of();
      }
      if (storage.ready() && engine.ready() && endpoint.ready()) {
        return endpoint.text();
      }
      // Report the first that is missing, because the later ones may only be waiting for it.
      State missing =
          Stream.of(storage, engine, endpoint)
              .filter(state -> !state.ready())
              .findFirst()
              .orElseThrow();
      progress.waitingFor(missing.text(), missing.status());
      awaitChange(seen, StartupProgress.POLL_INTERVAL.toNanos());
    }
  }

  /** Loads on another thread, so that this one can report the wait and enforce its limit. */
  private List<Terminal.Line> loadSeed(SeedClient seeds, List<Path> paths, StartupProgress progress)
      throws LaunchException, InterruptedException {
    FutureTask<List<Terminal.Line>> loading = new FutureTask<>(() -> seeds.load(paths));
    Thread loader = Threads.start("stillpoint-seed", loading);
    try {
      while (!loading.isDone()) {
        requireActive();
        progress.waitingFor("the seed", ExitStatus.FAILED);
        loader.join(StartupProgress.POLL_INTERVAL.toMillis());
      }
      return loading.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof LaunchException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    }
  }

  private long changes() {
    lock.lock();
    try {
      return changes;
    } finally {
      lock.unlock();
    }
  }

  private void awaitChange(long seen, long nanos) throws InterruptedException {
    long remaining = nanos;
    lock.lock();
    try {
      while (changes == seen && remaining > 0) {
        remaining = changed.awaitNanos(remaining);
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * The readiness of one component.
   *
   * @param status the exit status if it never becomes ready
   * @param text the address for a ready endpoint; otherwise a description of what is missing
   */
  private record State(ExitStatus status, boolean ready, String text) {}

  /**
   * The values of {@code stillpoint.status}. The launcher cannot load the type that defines them.
   */
  private enum InstanceStatus {
    CONNECTING,
    SERVING,
    FAILED,
    UNKNOWN;

    /** An instance without the property is serving. */
    static InstanceStatus of(ServiceReference<?> instance) {
      Object value = instance.getProperty("stillpoint.status");
      return value == null
          ? SERVING
          : Stream.of(values())
              .filter(each -> each.name().equals(value.toString()))
              .findAny()
              .orElse(UNKNOWN);
    }
  }

  private State storage() throws LaunchException {
    ServiceReference<?> reference =
        find(STORAGE_ENGINE, "(stillpoint.instance=" + escaped(home) + ")");
    String name = "the home instance '" + home + "'";
    if (reference == null) {
      if (!isHomeDefined()) {
        throw new LaunchException(
            ExitStatus.STORAGE,
            name
                + " is not defined for any installed backend"
                + NpmPackage.leavesOutBackends()
                + ". "
                + missingHomeAdvice());
      }
      return new State(
          ExitStatus.STORAGE,
          false,
          name + ", which no backend has registered. " + missingHomeAdvice());
    }
    InstanceStatus status = InstanceStatus.of(reference);
    Optional<String> reason = reason(reference, "stillpoint.status.reason");
    if (status == InstanceStatus.FAILED && reference.getProperty("stillpoint.objection") == null) {
      throw new LaunchException(ExitStatus.STORAGE, name + " has failed: " + reason.orElse(""));
    }
    return new State(
        ExitStatus.STORAGE,
        status == InstanceStatus.SERVING,
        name + ", which is " + status + withReason(reason));
  }

  /** Returns whether an installed backend will read a file that defines the home instance. */
  private boolean isHomeDefined() throws LaunchException {
    String etc = context.getProperty("stillpoint.etc");
    if (etc == null) {
      return true;
    }
    Set<String> pids = BackendBundle.installedPids(context);
    return StartupSettings.pidOf(home, Path.of(etc), context).stream().anyMatch(pids::contains);
  }

  private String missingHomeAdvice() {
    String plugins = context.getProperty(StartupPlugins.PROBLEMS);
    String configured =
        "If this server was started with --database before, give that option again. Otherwise the home"
            + " is named by home= in etc/stillpoint.cfg and configured by a file in etc/, such as"
            + " io.stillpoint.sqlite-"
            + home
            + ".cfg"
            + previousHome();
    return plugins == null
        ? configured
        : configured + ". " + plugins + " " + StartupPlugins.PIN_ADVICE;
  }

  /** Names the instance that holds the metadata store, if it is not the configured one. */
  private String previousHome() {
    return Optional.ofNullable(find(null, "(" + LAST_HOME + "=*)"))
        .map(service -> text(service, LAST_HOME))
        .filter(last -> !last.equals(home))
        .map(last -> ". This server's metadata store is on another instance: set home=" + last)
        .orElse("");
  }

  /** The engine would otherwise run on its defaults, with another home instance or region. */
  private void requireValidSettings() throws LaunchException {
    ServiceReference<?> invalid =
        find(
            null,
            "(&(%s=stillpoint)(%s=false))"
                .formatted(ConfigurationStatus.PID, ConfigurationStatus.USABLE));
    if (invalid != null) {
      throw new LaunchException(
          ExitStatus.STORAGE,
          "etc/stillpoint.cfg is invalid: " + text(invalid, ConfigurationStatus.PROBLEM));
    }
  }

  private State engine() throws LaunchException {
    ServiceReference<?> instances = find(SERVING_INSTANCES, null);
    Optional<String> rejection = aboutHome(instances, "stillpoint.engine.rejections");
    if (rejection.isPresent()) {
      throw new LaunchException(
          ExitStatus.STORAGE, "refusing the home instance " + home + ": " + rejection.get());
    }
    if (find(REQUEST_HANDLER, null) == null) {
      return new State(
          ExitStatus.FAILED, false, "the engine, which has not registered its RequestHandler");
    }
    if (find(SERVING_INSTANCES, "(stillpoint.engine.serving=" + escaped(home) + ")") == null) {
      return new State(
          ExitStatus.FAILED,
          false,
          "the engine, which has not admitted the home instance '"
              + home
              + "' yet"
              + withReason(aboutHome(instances, "stillpoint.engine.problems")));
    }
    State keys = keys();
    ServiceReference<?> catchingUp = find(null, CATCHING_UP);
    return keys.ready() && catchingUp != null
        ? new State(ExitStatus.STORAGE, false, text(catchingUp, ConfigurationStatus.PROBLEM))
        : keys;
  }

  /** Returns the home instance's reason in a property that lists {@code NAME: REASON}. */
  private Optional<String> aboutHome(@Nullable ServiceReference<?> instances, String property) {
    String prefix = home + ": ";
    return instances != null && instances.getProperty(property) instanceof String[] entries
        ? Stream.of(entries)
            .filter(entry -> entry.startsWith(prefix))
            .map(entry -> entry.substring(prefix.length()))
            .findFirst()
        : Optional.empty();
  }

  /** Waits for the engine's verdict on {@code --no-auth} or a supplied key, if there is either. */
  private State keys() throws LaunchException {
    ServiceReference<?> policy = find(SIGNATURE_POLICY, null);
    if (policy != null && policy.getProperty("stillpoint.refusal") instanceof String refusal) {
      throw new LaunchException(ExitStatus.USAGE, refusal);
    }
    boolean asked = Boolean.parseBoolean(context.getProperty(NO_AUTH)) || SuppliedKey.isPresent();
    return new State(
        ExitStatus.STORAGE, policy != null || !asked, "the access keys in the metadata store");
  }

  private State endpoint() throws LaunchException {
    ServiceReference<?> reference = find(ENDPOINT, null);
    if (reference == null) {
      return new State(
          ExitStatus.ENDPOINT, false, "the HTTP endpoint, which is not registered yet");
    }
    EndpointStatus status = EndpointStatus.of(reference::getProperty);
    Optional<String> reason = reason(reference, "stillpoint.http.reason");
    if (status == EndpointStatus.FAILED) {
      throw new LaunchException(
          ExitStatus.ENDPOINT, "the endpoint cannot listen: " + reason.orElse(""));
    }
    return status == EndpointStatus.LISTENING
        ? new State(ExitStatus.ENDPOINT, true, text(reference, "stillpoint.http.address"))
        : new State(
            ExitStatus.ENDPOINT,
            false,
            "the HTTP endpoint, which is " + status + withReason(reason));
  }

  private @Nullable ServiceReference<?> find(@Nullable String type, @Nullable String filter) {
    try {
      ServiceReference<?>[] references = context.getAllServiceReferences(type, filter);
      return references == null ? null : references[0];
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  private static String text(ServiceReference<?> reference, String property) {
    return Objects.toString(reference.getProperty(property), "");
  }

  /** Reads a property that a service may leave out or leave blank. */
  private static Optional<String> reason(ServiceReference<?> reference, String property) {
    return Optional.of(text(reference, property)).filter(declared -> !declared.isEmpty());
  }

  private static String withReason(Optional<String> reason) {
    return reason.map(text -> " (" + text + ")").orElse("");
  }

  /** Escapes a value for an OSGi filter (RFC 4515). */
  private static String escaped(String value) {
    return value.replaceAll("[\\\\*()]", "\\\\$0");
  }
}
