package io.stillpoint.plugins.config;

import static io.stillpoint.server.config.ConfigurationFile.ANY_BUNDLE;
import static io.stillpoint.server.config.ConfigurationFile.URI_PROPERTY;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.support.config.ConfigurationStatus;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/**
 * Reads and changes the running configuration, which Config Admin holds. Components receive a
 * change asynchronously, in order. Thread safe.
 */
record Configurations(BundleContext context, ConfigurationAdmin admin, Path etc) {
  /** A configuration, and the contents of the file when it was applied. */
  record Running(Configuration configuration, String pid, ConfigurationFile file) {}

  /** Returns the configurations that came from files. */
  List<Running> running() throws IOException {
    List<Running> all = new ArrayList<>();
    for (Configuration configuration : list("(" + URI_PROPERTY + "=*)")) {
      try {
        all.add(describe(configuration));
      } catch (IllegalStateException e) {
        // Another thread has just deleted it.
      }
    }
    return all;
  }

  private static Running describe(Configuration configuration) {
    Dictionary<String, Object> properties = configuration.getProperties();
    Map<String, String> values = new HashMap<>();
    Collections.list(properties.keys())
        .forEach(key -> values.put(key, properties.get(key).toString().strip()));
    String name = Path.of(URI.create(values.remove(URI_PROPERTY))).getFileName().toString();
    values.remove(ConfigurationAdmin.SERVICE_FACTORYPID);
    values.remove(Constants.SERVICE_PID);
    return new Running(configuration, configuration.getPid(), new ConfigurationFile(name, values));
  }

  /** Applies a file, and returns its configuration. */
  Running add(ConfigurationFile file) throws IOException {
    Configuration configuration =
        file.hasLabel()
            ? admin.createFactoryConfiguration(file.pid(), ANY_BUNDLE)
            : admin.getConfiguration(file.pid(), ANY_BUNDLE);
    configuration.update(FrameworkUtil.asDictionary(file.properties(etc)));
    return new Running(configuration, configuration.getPid(), file);
  }

  /** Applies a file in place of another. An instance's component always restarts. */
  Running replace(Running old, ConfigurationFile file) throws IOException {
    if (old.file().hasLabel() || !old.pid().equals(file.pid())) {
      old.configuration().delete();
    }
    return add(file);
  }

  /** Starts a {@linkplain ConfigurationStatus#TRIAL_FILTER trial}, which the caller must delete. */
  Configuration startTrial(ConfigurationFile file, boolean validateOnly) throws IOException {
    Configuration trial =
        admin.getFactoryConfiguration(file.pid(), ".trial." + System.nanoTime(), ANY_BUNDLE);
    Map<String, Object> properties = new HashMap<>(file.values());
    if (validateOnly) {
      properties.put(ConfigurationStatus.VALIDATE_ONLY, true);
    }
    trial.update(FrameworkUtil.asDictionary(properties));
    return trial;
  }

  List<Configuration> list(String filter) throws IOException {
    try {
      Configuration[] found = admin.listConfigurations(filter);
      return found == null ? List.of() : List.of(found);
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the {@link ConfigurationStatus} of a configuration, if it reports a problem. */
  Optional<ServiceReference<Object>> status(String pid) {
    return services(Object.class, "(" + ConfigurationStatus.PID + "=*)").stream()
        .filter(status -> pid.equals(status.getProperty(ConfigurationStatus.PID)))
        .findAny();
  }

  /** Returns the problem that a configuration's component reports, if any. */
  Optional<String> problem(String pid) {
    return status(pid).map(status -> (String) status.getProperty(ConfigurationStatus.PROBLEM));
  }

  /** Returns whether a configuration's component reports that it has no valid settings. */
  boolean isUnusable(Running running) {
    return status(running.pid())
        .filter(status -> Boolean.FALSE.equals(status.getProperty(ConfigurationStatus.USABLE)))
        .isPresent();
  }

  /** Returns the storage service of an instance, whatever its status. A trial does not count. */
  Optional<ServiceReference<StorageEngine>> storage(String instance) {
    return services(StorageEngine.class, "(!" + ConfigurationStatus.TRIAL_FILTER + ")").stream()
        .filter(service -> instance.equals(service.getProperty(BackendProperties.INSTANCE)))
        .findAny();
  }

  <S> List<ServiceReference<S>> services(Class<S> type, @Nullable String filter) {
    try {
      return List.copyOf(context.getServiceReferences(type, filter));
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
