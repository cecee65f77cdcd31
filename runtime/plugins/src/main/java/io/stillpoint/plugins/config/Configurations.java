package io.stillpoint.plugins.config;

import static io.stillpoint.server.config.ConfigurationProperties.ANY_BUNDLE;

import io.stillpoint.api.backend.InstanceConfiguration;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.Owner;
import io.stillpoint.server.config.ConfigurationProperties;
import io.stillpoint.support.config.ConfigurationStatus;
import io.stillpoint.support.config.InstanceKeys;
import java.io.IOException;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;

/**
 * Reads and changes the running configuration, which Config Admin holds. Components receive a
 * change asynchronously, in order. Thread safe.
 */
record Configurations(BundleContext context, ConfigurationAdmin admin) {
  /** A configuration, and the definition that it holds. */
  record Running(Configuration configuration, String pid, Definition definition) {}

  /** Returns the configurations that have an owner, which a trial has not. */
  Map<Subject, Running> running() throws IOException {
    Map<Subject, Running> all = new TreeMap<>();
    for (Configuration configuration : list("(" + ConfigurationProperties.OWNER + "=*)")) {
      try {
        Running running = describe(configuration);
        all.put(running.definition().subject(), running);
      } catch (IllegalStateException e) {
        // Another thread has just deleted it.
      }
    }
    return all;
  }

  private static Running describe(Configuration configuration) {
    Dictionary<String, Object> properties = configuration.getProperties();
    Owner owner = Owner.of(properties).orElseThrow();
    String pid = configuration.getPid();
    String factoryPid = configuration.getFactoryPid();
    Map<String, String> values = ConfigurationProperties.decode(FrameworkUtil.asMap(properties));
    return new Running(
        configuration,
        pid,
        new Definition(owner, factoryPid == null ? pid : factoryPid, factoryPid != null, values));
  }

  /** Applies a definition. An instance gets a PID that no earlier configuration has had. */
  Running add(Definition definition) throws IOException {
    return update(
        definition.factory()
            ? admin.createFactoryConfiguration(definition.pid(), ANY_BUNDLE)
            : admin.getConfiguration(definition.pid(), ANY_BUNDLE),
        definition);
  }

  /** Applies a definition at a start, when an instance's PID can still be named after it. */
  void addFirst(Definition definition) throws IOException {
    if (definition.factory() && InstanceKeys.NAME.parse(definition.instance()).isPresent()) {
      update(
          admin.getFactoryConfiguration(definition.pid(), definition.instance(), ANY_BUNDLE),
          definition);
    } else {
      add(definition);
    }
  }

  private static Running update(Configuration configuration, Definition definition)
      throws IOException {
    configuration.update(FrameworkUtil.asDictionary(definition.properties()));
    return new Running(configuration, configuration.getPid(), definition);
  }

  /** Applies a definition in place of another. An instance's component always restarts. */
  Running replace(Running old, Definition definition) throws IOException {
    if (definition.factory() || !old.pid().equals(definition.pid())) {
      old.configuration().delete();
    }
    return add(definition);
  }

  /** Starts a {@linkplain ConfigurationStatus#TRIAL_FILTER trial}, which the caller must delete. */
  Configuration startTrial(Definition definition, boolean validateOnly) throws IOException {
    Configuration trial =
        admin.getFactoryConfiguration(definition.pid(), ".trial." + System.nanoTime(), ANY_BUNDLE);
    Map<String, Object> properties = ConfigurationProperties.encode(definition.values());
    if (validateOnly) {
      properties.put(InstanceConfiguration.VALIDATE_ONLY, true);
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
  Optional<StorageService> storage(String instance) {
    return storages().stream().filter(service -> service.instance().equals(instance)).findAny();
  }

  /** Returns whether an active bundle reads the configurations of a factory PID. */
  boolean hasBackend(String pid) {
    return Stream.of(context.getBundles())
        .flatMap(bundle -> BackendBundle.declaredBy(bundle).stream())
        .anyMatch(backend -> backend.isActive() && backend.pid().equals(pid));
  }

  List<StorageService> storages() {
    return services(StorageEngine.class, "(!" + ConfigurationStatus.TRIAL_FILTER + ")").stream()
        .map(StorageService::new)
        .toList();
  }

  <S> List<ServiceReference<S>> services(Class<S> type, @Nullable String filter) {
    try {
      return List.copyOf(context.getServiceReferences(type, filter));
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
  }
}
