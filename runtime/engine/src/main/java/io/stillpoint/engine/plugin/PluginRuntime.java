package io.stillpoint.engine.plugin;

import static io.stillpoint.api.backend.BackendProperties.BACKEND;
import static io.stillpoint.api.backend.BackendProperties.CAPABILITY;

import io.stillpoint.deploy.RefusedJarException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.DetachedTask;
import io.stillpoint.engine.admin.PluginChange;
import io.stillpoint.engine.admin.Plugins;
import io.stillpoint.engine.admin.RefusedFile;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.settings.SettingsSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.wiring.BundleCapability;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The one way by which bundles of backends change, whoever asks. */
@Component(service = Plugins.class, immediate = true)
public final class PluginRuntime implements Plugins {
  private static final Logger LOG = LoggerFactory.getLogger(PluginRuntime.class);

  /** As the shell's commands have it. */
  private static final Logger AUDIT = LoggerFactory.getLogger("stillpoint.audit");

  /** Two looks and an install fit a second (RT-2). */
  private static final long LOOK_MILLIS = 200;

  /** So long a change waits for another one; a mere look at deploy/ has ended by then. */
  private static final long TURN_SECONDS = 5;

  private final BundleContext context;
  private final Jars jars;
  private final BundleChanges changes;
  private final ReentrantLock one = new ReentrantLock();
  private final DeployWatcher watcher;
  private final ScheduledExecutorService looks =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "stillpoint-deploy");
            thread.setDaemon(true);
            return thread;
          });

  @Activate
  public PluginRuntime(
      BundleContext context,
      @Reference BackendDirectory directory,
      @Reference SettingsSource settings) {
    this.context = context;
    jars = new Jars(Folders.of(context));
    Framework framework = new Framework(context);
    changes =
        new BundleChanges(
            framework,
            new BundleSwitch(framework, directory),
            new Needs(context),
            jars,
            () -> settings.current().home());
    try {
      jars.clear();
    } catch (IOException e) {
      LOG.warn("Old copies of jars cannot be deleted: {}", e.getMessage());
    }
    watcher = new DeployWatcher(jars.folders().deploy(), new FromFolder(framework));
    ScheduledFuture<?> unused =
        looks.scheduleWithFixedDelay(this::look, LOOK_MILLIS, LOOK_MILLIS, TimeUnit.MILLISECONDS);
  }

  /** What runs is in line with deploy/ again; while a command changes bundles, a little later. */
  private void look() {
    if (!one.tryLock()) {
      return;
    }
    try {
      watcher.look();
    } catch (IOException | RuntimeException e) {
      // An exception would end the schedule without a word.
      LOG.error("deploy/ cannot be looked at", e);
    } finally {
      one.unlock();
    }
  }

  /** The watcher's changes take the same way as the commands'. */
  private final class FromFolder implements DeployWatcher.Deployer {
    private final Framework framework;

    FromFolder(Framework framework) {
      this.framework = framework;
    }

    @Override
    public String appeared(Path jar) {
      return done(
          "deploy/" + jar.getFileName() + " appeared",
          () -> changes.deploy(jar),
          " While it lies there, the server's next start runs it or fails: take it away.");
    }

    @Override
    public String refusedVanished(String symbolicName) {
      return done(
          "deploy/ has the refused jar of " + symbolicName + " no more",
          () -> changes.putBack(symbolicName),
          " It runs until the server's end.");
    }

    @Override
    public String vanished(String symbolicName) {
      return done(
          "deploy/ has " + symbolicName + " no more",
          () -> changes.withdraw(symbolicName),
          " It runs until the server's end.");
    }

    private String done(String what, Work work, String consequence) {
      try {
        PluginChange change = alone(what, work);
        if (change != null) {
          AUDIT.info(
              "{} | done: {} '{}' to '{}' {} | by the folder's owner",
              what,
              change.bundle(),
              change.before(),
              change.after(),
              change.note());
        }
        return "";
      } catch (AdminException e) {
        AUDIT.info("{} | refused: {} | by the folder's owner", what, e.getMessage());
        return e.getMessage() + consequence;
      }
    }

    @Override
    public boolean isInstalled(String symbolicName) {
      return framework.find(symbolicName) != null;
    }
  }

  @Override
  public List<RefusedFile> refused() {
    return watcher.refused();
  }

  @Deactivate
  public void close() {
    looks.shutdownNow();
  }

  /** What is done with the bundles while nobody else does anything. */
  @FunctionalInterface
  private interface Work {
    PluginChange run()
        throws RefusedJarException, BundleException, InterruptedException, IOException;
  }

  private void takeTurn(String what) {
    try {
      if (one.tryLock(TURN_SECONDS, TimeUnit.SECONDS)) {
        return;
      }
    } catch (InterruptedException e) {
      throw interrupted();
    }
    throw new AdminException(
        "Another bundle is being changed. Nothing was done; " + what + " when that has ended.");
  }

  private static AdminException interrupted() {
    Thread.currentThread().interrupt();
    return new AdminException("Interrupted: the server is being stopped.");
  }

  /** A change that ended halfway would leave instances that answer 503 and nobody starts again. */
  private PluginChange alone(String what, Work work) {
    takeTurn(what);
    try {
      return DetachedTask.run("stillpoint-bundles", () -> done(work));
    } finally {
      one.unlock();
    }
  }

  private static PluginChange done(Work work) {
    try {
      return work.run();
    } catch (RefusedJarException e) {
      throw new AdminException(e.getMessage() + " Nothing was changed.");
    } catch (BundleException e) {
      throw Framework.failed("The framework did not do it", e);
    } catch (IOException e) {
      throw new AdminException("deploy/ cannot be read or written: " + e.getMessage());
    } catch (InterruptedException e) {
      throw interrupted();
    }
  }

  @Override
  public PluginChange install(Path jar) {
    return alone("install " + jar, () -> changes.install(jars.take(jar)));
  }

  @Override
  public PluginChange uninstall(String backend, boolean discard, boolean evenHome) {
    return alone("uninstall " + backend, () -> changes.uninstall(find(backend), discard, evenHome));
  }

  @Override
  public void stop(String backend) {
    PluginChange unused =
        alone(
            "stop " + backend,
            () -> {
              changes.stop(find(backend));
              return null;
            });
  }

  @Override
  public void start(String backend) {
    PluginChange unused =
        alone(
            "start " + backend,
            () -> {
              changes.start(find(backend));
              return null;
            });
  }

  @Override
  public PluginChange update(Path jar, boolean discard) {
    return alone("update " + jar, () -> changes.update(jars.take(jar), discard, null));
  }

  @Override
  public PluginChange updateFromItsPlace(String backend, boolean discard) {
    return alone("update " + backend, () -> changes.updateFromItsPlace(find(backend), discard));
  }

  private Bundle find(String backend) {
    for (Bundle bundle : context.getBundles()) {
      String name = backendOf(bundle);
      if (name != null && (backend.equals(name) || backend.equals(bundle.getSymbolicName()))) {
        return bundle;
      }
    }
    throw new AdminException("No backend '" + backend + "' is installed. Nothing was changed.");
  }

  /** The name of the backend that a bundle provides; null if it provides none. */
  static String backendOf(Bundle bundle) {
    BundleRevision revision = bundle.adapt(BundleRevision.class);
    if (revision == null) {
      return null;
    }
    List<BundleCapability> capabilities = revision.getDeclaredCapabilities(CAPABILITY);
    if (capabilities.isEmpty()) {
      return null;
    }
    Object name = capabilities.get(0).getAttributes().get(BACKEND);
    return name == null ? bundle.getSymbolicName() : name.toString();
  }
}
