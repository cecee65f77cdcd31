package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.plugins.config.ConfigurationModel;
import io.stillpoint.plugins.config.Definition;
import io.stillpoint.plugins.config.LocalSources;
import io.stillpoint.plugins.config.Subject;
import io.stillpoint.server.config.ConfigurationProperties;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;

/**
 * Gives Config Admin the server's own settings, such as {@code home=} and those of the listeners.
 * The plugins bundle adds the deployment's, opens the instances, and applies all changes.
 *
 * <p>It is an activator of the system bundle, and works while Config Admin registers its service.
 * Bundles start one at a time, so no component of a later bundle ever runs on its defaults first.
 * It calls the service by reflection, because only bundles can load its interface.
 */
public final class StartupSettings implements BundleActivator {

  private static final String ADMIN = "org.osgi.service.cm.ConfigurationAdmin";
  private static final String CONFIGURATION = "org.osgi.service.cm.Configuration";

  private final Path etc;

  /** Why loading was abandoned, or null. The framework only logs what a listener throws. */
  private volatile @Nullable IOException failure;

  public StartupSettings(Path etc) {
    this.etc = etc;
  }

  @Override
  public void start(BundleContext context) throws InvalidSyntaxException {
    AllServiceListener listener =
        new AllServiceListener() {
          @Override
          public void serviceChanged(ServiceEvent event) {
            // If Config Admin restarts, it still has the configurations.
            context.removeServiceListener(this);
            try {
              loadAll(context, event.getServiceReference());
            } catch (IOException e) {
              failure = e;
            }
          }
        };
    context.addServiceListener(listener, "(objectClass=" + ADMIN + ")");
  }

  @Override
  public void stop(BundleContext context) {
    // The framework removes the listener and releases the service.
  }

  /** Throws if the settings were not loaded. Call it once the bundles run. */
  void requireLoaded() throws LaunchException {
    if (failure != null) {
      throw new LaunchException(ExitStatus.STORAGE, Failures.message(failure));
    }
  }

  private void loadAll(BundleContext context, ServiceReference<?> admin) throws IOException {
    ConfigurationModel model = new ConfigurationModel(LocalSources.read(etc, context), List.of());
    for (Subject subject : model.subjects()) {
      if (subject.isSettings()) {
        load(model.resolve(subject, Optional.empty()).orElseThrow(), context, admin);
      }
    }
  }

  /**
   * Fails if the server would have to guess its own settings or its home. Call it before any bundle
   * starts.
   */
  void requireUnambiguous(BundleContext context) throws LaunchException {
    ConfigurationModel model = readModel(etc, context);
    for (ConfigurationModel.Conflict conflict : model.conflicts()) {
      boolean essential =
          conflict.subject().isSettings() || conflict.subject().name().equals(model.home());
      if (essential && conflict.contested()) {
        throw new LaunchException(ExitStatus.STORAGE, conflict.describe() + " Keep only one.");
      }
    }
    for (Definition definition : model.local().definitions()) {
      if (definition.subject().isSettings()) {
        requireReadable(etc, model, definition);
      }
    }
  }

  /**
   * Returns the factory PID of the file or option that defines an instance.
   *
   * @throws LaunchException if there is none, and a file that might define it is unreadable
   */
  static Optional<String> pidOf(String instance, Path etc, BundleContext context)
      throws LaunchException {
    ConfigurationModel model = readModel(etc, context);
    Optional<Definition> found = model.localDefinition(Subject.instance(instance));
    if (found.isEmpty()) {
      for (Definition definition : model.local().definitions()) {
        requireReadable(etc, model, definition);
      }
    }
    return found.map(Definition::pid);
  }

  private static void requireReadable(Path etc, ConfigurationModel model, Definition definition)
      throws LaunchException {
    String reason = model.local().unreadable().get(definition.owner());
    if (reason != null) {
      throw new LaunchException(
          ExitStatus.STORAGE,
          etc.resolveSibling(definition.owner().name()) + " cannot be read: " + reason);
    }
  }

  private static ConfigurationModel readModel(Path etc, BundleContext context)
      throws LaunchException {
    try {
      return new ConfigurationModel(LocalSources.read(etc, context), List.of());
    } catch (IOException e) {
      throw new LaunchException(ExitStatus.STORAGE, etc + " cannot be read: " + e.getMessage());
    }
  }

  private static void load(Definition settings, BundleContext context, ServiceReference<?> admin)
      throws IOException {
    try {
      Object configuration =
          admin
              .getBundle()
              .loadClass(ADMIN)
              .getMethod("getConfiguration", String.class, String.class)
              .invoke(
                  context.getService(admin), settings.pid(), ConfigurationProperties.ANY_BUNDLE);
      admin
          .getBundle()
          .loadClass(CONFIGURATION)
          .getMethod("update", Dictionary.class)
          .invoke(configuration, FrameworkUtil.asDictionary(settings.properties()));
    } catch (ReflectiveOperationException | RuntimeException e) {
      Throwable cause = e instanceof InvocationTargetException ? Failures.cause(e) : e;
      throw new IOException(settings + " cannot be loaded: " + cause.getMessage(), cause);
    }
  }
}
