package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.log.FrameworkLog;
import io.stillpoint.launcher.log.OsgiLog;
import io.stillpoint.plugins.jar.BundleFile;
import io.stillpoint.plugins.jar.StartupBundles;
import io.stillpoint.server.config.Development;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.felix.framework.FrameworkFactory;
import org.apache.felix.framework.util.FelixConstants;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Configures, starts and stops the Felix framework. {@link #stop} may be called from any thread;
 * the other methods belong to the starting thread.
 */
public final class ServerFramework {
  private static final Logger LOG = LoggerFactory.getLogger(ServerFramework.class);
  private static final String CONSOLE = "io.stillpoint.console";

  private final Framework framework;
  private final StartupSettings startupSettings;
  private final List<BundleFile> bundles;
  private final List<BundleFile> shipped;
  private final int startLevel;
  private final FrameworkMonitor monitor = new FrameworkMonitor();
  private final List<Bundle> started = new ArrayList<>();

  /**
   * Held until Felix is active. Felix ignores a stop before its initialization, and its start
   * undoes a later one. Either way, it would go on writing to a data folder that has been closed.
   */
  private final Lock launch = new ReentrantLock();

  private volatile boolean startTimedOut;

  private ServerFramework(
      Framework framework,
      StartupSettings startupSettings,
      List<BundleFile> bundles,
      List<BundleFile> shipped,
      int startLevel) {
    this.shipped = shipped;
    this.framework = framework;
    this.startupSettings = startupSettings;
    this.bundles = bundles;
    this.startLevel = startLevel;
  }

  /**
   * Configures a framework for a data folder without starting it.
   *
   * @param settings additional framework properties
   * @throws LaunchException if a jar in {@code deploy/} is rejected or the cache is unusable
   */
  public static ServerFramework create(
      Distribution distribution, DataFolder folder, Map<String, String> settings)
      throws LaunchException {
    Map<String, Object> properties = new HashMap<>(settings);
    properties.putAll(folderProperties(folder));
    properties.put("stillpoint.bundles", distribution.folder().toString());
    properties.put("stillpoint.kit", distribution.folder().resolveSibling("lib/kit").toString());
    StartupBundles.Selection selection = new StartupPlugins(distribution, folder).select();
    selection.notes().forEach(note -> LOG.warn("{}", note));
    if (!selection.problems().isEmpty()) {
      selection.problems().forEach(problem -> LOG.warn("{}", problem));
      properties.put(StartupPlugins.PROBLEMS, String.join(" ", selection.problems()));
    }
    List<BundleFile> bundles = selection.bundles();
    try {
      properties.putAll(felixProperties(FrameworkCache.prepare(folder, bundles)));
    } catch (IOException e) {
      throw new LaunchException(
          ExitStatus.STORAGE, folder.cache() + " cannot be cleared: " + e.getMessage());
    }
    StartupSettings startupSettings = new StartupSettings(folder.etc());
    properties.put(FelixConstants.SYSTEMBUNDLE_ACTIVATORS_PROP, List.of(startupSettings));
    int highest =
        distribution.bundles().stream().mapToInt(BundleFile::startLevel).max().orElseThrow();
    return new ServerFramework(
        new FrameworkFactory().newFramework(properties),
        startupSettings,
        bundles,
        distribution.bundles(),
        highest);
  }

  private static Map<String, String> folderProperties(DataFolder folder) {
    return Map.of(
        "stillpoint.data", folder.root().toString(),
        "stillpoint.etc", folder.etc().toString(),
        "stillpoint.deploy", folder.deploy().toString(),
        "stillpoint.run", folder.run().toString(),
        "stillpoint.cache", folder.cache().toString());
  }

  private static Map<String, Object> felixProperties(Path cache) {
    return Map.of(
        Constants.FRAMEWORK_STORAGE,
        cache.toString(),
        // Felix copies tens of megabytes at each start, by default 4 KiB at a time.
        "felix.cache.bufsize",
        "131072",
        // Resolving takes less time than handing it to other threads.
        FelixConstants.RESOLVER_PARALLELISM,
        "1",
        // start() raises the level asynchronously, so that it can report progress.
        Constants.FRAMEWORK_BEGINNING_STARTLEVEL,
        "0",
        FelixConstants.LOG_LOGGER_PROP,
        new FrameworkLog(),
        // Share the launcher's SLF4J and Log Service API with the bundles, so that there is one
        // log.
        Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
        String.join(
            ",",
            exported("org.slf4j", Logger.class),
            exported("org.slf4j.event", Logger.class),
            exported("org.slf4j.helpers", Logger.class),
            exported("org.slf4j.spi", Logger.class),
            // For the Health Check API. SLF4J 2 makes the same compatibility export as a bundle.
            "org.slf4j;org.slf4j.helpers;version=1.7.36",
            "org.osgi.service.log;version=\"1.5\""));
  }

  private static String exported(String name, Class<?> sample) {
    return name + ";version=\"" + sample.getPackage().getImplementationVersion() + "\"";
  }

  /**
   * Installs all bundles and starts the shipped ones. Their services may appear later; see {@link
   * Readiness}.
   *
   * @throws LaunchException if a bundle fails to install or start, the configuration cannot be
   *     loaded, the time limit passes, or shutdown begins
   */
  public void start(StartupProgress progress) throws LaunchException, InterruptedException {
    launch.lock();
    try {
      requireNotStopping();
      framework.init();
      BundleContext context = framework.getBundleContext();
      context.addBundleListener(monitor);
      context.addBundleListener((SynchronousBundleListener) FrameworkCache::deleteTemporaryFiles);
      new OsgiLog(context).open();
      progress.publish(context);
      startupSettings.requireUnambiguous(context);
      for (BundleFile file : bundles) {
        progress.waitingFor("the installation of " + file.jar().getFileName(), ExitStatus.FAILED);
        requireNotStopping();
        install(context, file);
      }
      framework.start();
    } catch (BundleException e) {
      throw failed(oneLine(e));
    } finally {
      launch.unlock();
    }
    raiseStartLevel(startLevel, progress);
  }

  /**
   * Starts the console of a development server, which {@link #start} leaves out so that the
   * endpoint answers sooner. Other servers need their shell and probes while they wait for a
   * database.
   */
  public void startDeferredConsole(StartupProgress progress)
      throws LaunchException, InterruptedException {
    if (defersConsole()) {
      raiseStartLevel(startLevel + 1, progress);
    }
  }

  private boolean defersConsole() {
    return Development.isEnabled(context()::getProperty);
  }

  private void raiseStartLevel(int level, StartupProgress progress)
      throws LaunchException, InterruptedException {
    // The framework starts the bundles sequentially on its own thread.
    framework.adapt(FrameworkStartLevel.class).setStartLevel(level, event -> monitor.markStarted());
    try {
      while (!monitor.awaitStart(StartupProgress.POLL_INTERVAL.toNanos())) {
        progress.waitingFor(monitor.describeStart(), ExitStatus.FAILED);
      }
    } catch (NotReadyException e) {
      startTimedOut = true;
      monitor.logBlockedStart();
      throw e;
    }
    requireNotStopping();
    startupSettings.requireLoaded();
    checkStarted(level);
  }

  /** Checks the bundle states directly, because error events arrive asynchronously. */
  private void checkStarted(int level) throws LaunchException {
    for (Bundle bundle : started) {
      if (bundle.adapt(BundleStartLevel.class).getStartLevel() <= level
          && (bundle.getState() & (Bundle.INSTALLED | Bundle.RESOLVED)) != 0) {
        try {
          // Retry to obtain the exception.
          bundle.start(Bundle.START_TRANSIENT);
        } catch (BundleException e) {
          throw failed(
              "the bundle " + bundle.getSymbolicName() + " failed to start: " + oneLine(e));
        }
      }
    }
  }

  private void install(BundleContext context, BundleFile file) throws LaunchException {
    try {
      Bundle bundle = context.installBundle(file.jar().toUri().toString());
      boolean deferred = defersConsole() && CONSOLE.equals(bundle.getSymbolicName());
      bundle
          .adapt(BundleStartLevel.class)
          .setStartLevel(deferred ? startLevel + 1 : file.startLevel());
      // The plugins bundle starts added backends, so that one that hangs cannot block the shell.
      if (shipped.contains(file)
          && (bundle.adapt(BundleRevision.class).getTypes() & BundleRevision.TYPE_FRAGMENT) == 0) {
        // The start level is still 0, so this only marks the bundle for starting.
        bundle.start(Bundle.START_ACTIVATION_POLICY);
        started.add(bundle);
      }
    } catch (BundleException e) {
      throw failed(file.jar() + " cannot be installed: " + oneLine(e));
    }
  }

  private static LaunchException failed(String reason) {
    return new LaunchException(ExitStatus.FAILED, reason);
  }

  private static String oneLine(Throwable thrown) {
    Throwable cause = thrown;
    while (cause.getCause() != null) {
      cause = cause.getCause();
    }
    String text = cause.getMessage() == null ? cause.toString() : cause.getMessage();
    return text.replaceAll("\\s*[\\r\\n]+\\s*", " ");
  }

  /** Returns the system bundle's context; null before {@link #start}. */
  public BundleContext context() {
    return framework.getBundleContext();
  }

  /** Returns whether shutdown has begun or finished. */
  public boolean isStopping() {
    // The state changes before the event is delivered.
    return framework.getState() == Bundle.STOPPING || monitor.isStopping();
  }

  /**
   * Ends a start that shutdown has overtaken.
   *
   * @throws LaunchException if shutdown has begun
   */
  public void requireNotStopping() throws LaunchException {
    if (isStopping()) {
      throw LaunchException.stoppedEarly();
    }
  }

  /**
   * Waits indefinitely for shutdown to begin, and then up to the timeout for it to finish.
   *
   * @return false on timeout
   */
  public boolean awaitStop(Duration timeout) throws InterruptedException {
    monitor.awaitStopping();
    return waitForStop(timeout);
  }

  private boolean waitForStop(Duration timeout) throws InterruptedException {
    return framework.waitForStop(timeout.toMillis()).getType() != FrameworkEvent.WAIT_TIMEDOUT;
  }

  /**
   * Stops the bundles in descending start level order. A {@link #start} in progress, or a later
   * one, fails.
   *
   * @param timeout limits the wait for a bundle's installation, and then the wait for the bundles
   * @return whether all stopped within the timeout
   */
  public boolean stop(Duration timeout) {
    if (startTimedOut) {
      // Shutdown would queue behind the blocked start.
      return false;
    }
    monitor.markStopping();
    try {
      if (!launch.tryLock(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
        return false;
      }
      try {
        framework.stop();
      } finally {
        launch.unlock();
      }
      return waitForStop(timeout);
    } catch (BundleException e) {
      LOG.error("Cannot stop the OSGi framework", e);
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
