package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ConfigurationFolders;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.Dictionary;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.AllServiceListener;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads {@code etc/} into Config Admin once, at startup. The plugins bundle checks and applies
 * later changes.
 *
 * <p>It is an activator of the system bundle, and works while Config Admin registers its service.
 * Bundles start one at a time, so no component of a later bundle ever runs on its defaults first.
 * It calls the service by reflection, because only bundles can load its interface.
 */
public final class ConfigurationLoader implements BundleActivator {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationLoader.class);
  private static final String ADMIN = "org.osgi.service.cm.ConfigurationAdmin";
  private static final String CONFIGURATION = "org.osgi.service.cm.Configuration";

  private final Path etc;

  /** Why loading was abandoned, or null. The framework only logs what a listener throws. */
  private volatile @Nullable IOException failure;

  public ConfigurationLoader(Path etc) {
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

  /** Throws if a file other than an instance's was not loaded. Call it once the bundles run. */
  void requireLoaded() throws LaunchException {
    if (failure != null) {
      throw new LaunchException(ExitStatus.STORAGE, Failures.message(failure));
    }
  }

  /** Loads the instances last, so that none opens its database unless all other files are in. */
  private void loadAll(BundleContext context, ServiceReference<?> admin) throws IOException {
    List<Path> files = new ConfigurationFolders(etc, context::getProperty).list();
    for (Path file : files) {
      if (!ConfigurationFile.hasLabel(file)) {
        load(file, context, admin);
      }
    }
    for (Path file : files) {
      if (ConfigurationFile.hasLabel(file)) {
        try {
          load(file, context, admin);
        } catch (IOException e) {
          // The other instances can serve, and the plugins bundle keeps trying this file.
          LOG.warn("{}", e.getMessage());
        }
      }
    }
  }

  private void load(Path path, BundleContext context, ServiceReference<?> admin)
      throws IOException {
    try {
      ConfigurationFile file = new ConfigurationFolders(etc, context::getProperty).read(path);
      Object configuration = getConfiguration(file, context, admin);
      admin
          .getBundle()
          .loadClass(CONFIGURATION)
          .getMethod("update", Dictionary.class)
          .invoke(configuration, FrameworkUtil.asDictionary(file.properties(etc)));
    } catch (IOException | ReflectiveOperationException | RuntimeException e) {
      Throwable cause = e instanceof InvocationTargetException ? Failures.cause(e) : e;
      throw new IOException(path + " cannot be loaded: " + cause.getMessage(), cause);
    }
  }

  private static Object getConfiguration(
      ConfigurationFile file, BundleContext context, ServiceReference<?> admin)
      throws ReflectiveOperationException {
    Class<?> type = admin.getBundle().loadClass(ADMIN);
    Object service = context.getService(admin);
    if (file.hasLabel()) {
      return type.getMethod("getFactoryConfiguration", String.class, String.class, String.class)
          .invoke(service, file.pid(), file.label(), ConfigurationFile.ANY_BUNDLE);
    }
    return type.getMethod("getConfiguration", String.class, String.class)
        .invoke(service, file.pid(), ConfigurationFile.ANY_BUNDLE);
  }
}
