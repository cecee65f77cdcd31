package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.ExitStatus;
import io.stillpoint.launcher.LaunchException;
import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.data.Room;
import io.stillpoint.launcher.log.FrameworkLog;
import io.stillpoint.launcher.log.OsgiLog;
import io.stillpoint.plugins.jar.BundleFile;
import io.stillpoint.plugins.jar.DeployFolder;
import io.stillpoint.plugins.jar.DeployOverlay;
import io.stillpoint.plugins.jar.RejectedJarException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.felix.framework.FrameworkFactory;
import org.apache.felix.framework.util.FelixConstants;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;
import org.osgi.framework.wiring.BundleRevision;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One Felix framework with the distribution's bundles. {@link #start} and {@link #stop} may come
 * from different threads; the others are for the thread that starts.
 */
public final class ServerFramework {
  private static final Logger LOG = LoggerFactory.getLogger(ServerFramework.class);

  private final Framework framework;
  private final List<BundleFile> bundles;
  private final int startLevel;
  private final FrameworkLife life = new FrameworkLife();
  private volatile boolean stuck;

  private ServerFramework(Framework framework, List<BundleFile> bundles, int startLevel) {
    this.framework = framework;
    this.bundles = bundles;
    this.startLevel = startLevel;
  }

  /**
   * Prepares a framework on a data folder; nothing runs yet.
   *
   * @param settings further framework properties, for the bundles
   * @throws LaunchException if what lies in deploy/ may not be installed
   */
  public static ServerFramework create(
      Distribution distribution, DataFolder folder, Map<String, String> settings)
      throws LaunchException {
    Map<String, Object> properties = new HashMap<>(settings);
    properties.putAll(places(folder));
    properties.put("stillpoint.bundles", distribution.folder().toString());
    properties.put("stillpoint.kit", distribution.folder().resolveSibling("lib/kit").toString());
    List<BundleFile> bundles = bundlesToInstall(distribution, folder);
    try {
      properties.putAll(framework(folder));
      Room.require(folder.cache(), unpacked(bundles));
    } catch (IOException e) {
      throw new LaunchException(
          ExitStatus.STORAGE, folder.cache() + " cannot be cleared: " + e.getMessage());
    }
    properties.putAll(fileInstall(folder));
    int highest =
        distribution.bundles().stream().mapToInt(BundleFile::startLevel).max().orElseThrow();
    return new ServerFramework(new FrameworkFactory().newFramework(properties), bundles, highest);
  }

  /** What they take in the cache: a copy of each, and the jars inside it beside that. */
  private static long unpacked(List<BundleFile> bundles) throws IOException {
    long bytes = 0;
    for (BundleFile bundle : bundles) {
      bytes += 2 * Files.size(bundle.jar());
    }
    return bytes;
  }

  private static List<BundleFile> bundlesToInstall(Distribution distribution, DataFolder folder)
      throws LaunchException {
    try {
      return DeployOverlay.apply(
          distribution.bundles(),
          new DeployFolder(folder.deploy()),
          folder.etc(),
          folder.cache().resolve("plugins"));
    } catch (RejectedJarException e) {
      throw failed(
          e.getMessage() + " The server cannot start while the jar is in " + folder.deploy() + ".");
    } catch (IOException e) {
      throw new LaunchException(
          ExitStatus.STORAGE, folder.deploy() + " cannot be read: " + e.getMessage());
    }
  }

  private static Map<String, String> places(DataFolder folder) {
    return Map.of(
        "stillpoint.data", folder.root().toString(),
        "stillpoint.etc", folder.etc().toString(),
        "stillpoint.deploy", folder.deploy().toString(),
        "stillpoint.run", folder.run().toString(),
        "stillpoint.cache", folder.cache().toString());
  }

  private static Map<String, Object> framework(DataFolder folder) throws IOException {
    // Always made anew: it is quick, and a cache that outlives an update of the bundles would run
    // the old ones.
    Path cache = folder.cache().resolve("framework");
    if (Files.exists(cache)) {
      DataFolder.deleteAll(cache);
    }
    return Map.of(
        Constants.FRAMEWORK_STORAGE,
        cache.toString(),
        // None: start() raises it, with a bound.
        Constants.FRAMEWORK_BEGINNING_STARTLEVEL,
        "0",
        FelixConstants.LOG_LOGGER_PROP,
        new FrameworkLog(),
        // One logging for the whole process: bundles use the launcher's SLF4J, and the Log
        // Service's
        // API is shared so that its entries can be read here.
        Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA,
        String.join(
            ",",
            exported("org.slf4j", Logger.class),
            exported("org.slf4j.event", Logger.class),
            exported("org.slf4j.helpers", Logger.class),
            exported("org.slf4j.spi", Logger.class),
            "org.osgi.service.log;version=\"1.5\""));
  }

  private static String exported(String name, Class<?> sample) {
    return name + ";version=\"" + sample.getPackage().getImplementationVersion() + "\"";
  }

  /** Config Admin reads etc/; nothing else is watched, and nothing is written back. */
  private static Map<String, String> fileInstall(DataFolder folder) {
    return Map.of(
        "felix.fileinstall.dir", folder.etc().toString(),
        "felix.fileinstall.filter", ".*\\.(cfg|config)",
        "felix.fileinstall.tmpdir", folder.cache().resolve("fileinstall").toString(),
        "felix.fileinstall.enableConfigSave", "false",
        "felix.fileinstall.noInitialDelay", "true",
        "felix.fileinstall.poll", "500");
  }

  /**
   * Installs and starts every bundle; returns when all are started, or somebody stops it. What they
   * offer may take longer: {@link Readiness}.
   *
   * @throws LaunchException if a bundle cannot be installed or started, or its start does not end
   *     within the bound; naming it
   */
  public void start(Bound bound) throws LaunchException, InterruptedException {
    try {
      framework.init();
      BundleContext context = framework.getBundleContext();
      context.addBundleListener(life);
      new OsgiLog(context).open();
      for (BundleFile file : bundles) {
        install(context, file);
      }
      framework.start();
      // Goes on by itself, one bundle after the other.
      framework
          .adapt(FrameworkStartLevel.class)
          .setStartLevel(startLevel, event -> life.hasStarted());
    } catch (BundleException e) {
      throw failed(oneLine(e));
    }
    if (!life.awaitStart(bound.left())) {
      stuck = true;
      throw new NotReadyException(
          ExitStatus.FAILED, "not ready after " + bound + ": waiting for " + life.latestStart());
    }
    if (!isStopping()) {
      checkStarted();
    }
  }

  /** Events tell of a bundle that did not start, but at a time of their own. */
  private void checkStarted() throws LaunchException {
    for (Bundle bundle : framework.getBundleContext().getBundles()) {
      boolean fragment =
          (bundle.adapt(BundleRevision.class).getTypes() & BundleRevision.TYPE_FRAGMENT) != 0;
      if (!fragment && (bundle.getState() & (Bundle.INSTALLED | Bundle.RESOLVED)) != 0) {
        try {
          // Fails again, and says why.
          bundle.start(Bundle.START_TRANSIENT);
        } catch (BundleException e) {
          throw failed("the bundle " + bundle.getSymbolicName() + " does not start: " + oneLine(e));
        }
      }
    }
  }

  private static void install(BundleContext context, BundleFile file) throws LaunchException {
    try {
      Bundle bundle = context.installBundle(file.jar().toUri().toString());
      bundle.adapt(BundleStartLevel.class).setStartLevel(file.startLevel());
      if ((bundle.adapt(BundleRevision.class).getTypes() & BundleRevision.TYPE_FRAGMENT) == 0) {
        // The framework is not at its start level yet, so this only marks the bundle.
        bundle.start(Bundle.START_ACTIVATION_POLICY);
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

  /** What {@link Readiness} watches; not null once {@link #start} has begun to install. */
  public BundleContext context() {
    return framework.getBundleContext();
  }

  /** Whether somebody stops it, or has stopped it. */
  public boolean isStopping() {
    // The state changes before the event comes.
    return framework.getState() == Bundle.STOPPING || life.hasBegunToStop();
  }

  /**
   * Waits, without a bound, until somebody stops the framework, and then for its end.
   *
   * @param bound how long its stop may take
   * @return whether all bundles have stopped within that
   */
  public boolean awaitStop(Duration bound) throws InterruptedException {
    life.awaitStopping();
    return hasStopped(bound);
  }

  private boolean hasStopped(Duration bound) throws InterruptedException {
    return framework.waitForStop(bound.toMillis()).getType() != FrameworkEvent.WAIT_TIMEDOUT;
  }

  /**
   * Stops the bundles, from the highest start level down.
   *
   * @return whether all have stopped within the bound
   */
  public boolean stop(Duration bound) {
    if (stuck) {
      // It would begin when the start has ended.
      return false;
    }
    try {
      framework.stop();
      return hasStopped(bound);
    } catch (BundleException e) {
      LOG.error("the framework does not stop", e);
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
