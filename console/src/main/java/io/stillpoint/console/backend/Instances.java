package io.stillpoint.console.backend;

import static io.stillpoint.console.command.Services.Provider.PLUGIN_MANAGER;
import static io.stillpoint.console.command.Services.require;

import io.stillpoint.console.command.CommandException;
import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.BackendDetails;
import io.stillpoint.engine.admin.BackendSummary;
import io.stillpoint.engine.admin.Backends;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundle.ConfiguredInstance;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.BundleState;
import io.stillpoint.plugins.Owner;
import io.stillpoint.server.config.NpmPackage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Combines the engine's view of backend instances with the installed bundles and configurations.
 * Thread-safe.
 */
@Component(service = Instances.class)
public final class Instances {
  @Reference volatile Optional<Backends> backendService;
  @Reference volatile Optional<BackendBundles> bundleService;

  /** Returns all registered or configured instances, ordered by name. */
  public List<BackendSummary> list() {
    List<BackendSummary> registered = require(backendService).list();
    BackendBundles bundles = require(bundleService, PLUGIN_MANAGER);
    List<BackendSummary> rows = new ArrayList<>();
    for (BackendBundle backend : bundles.all()) {
      for (ConfiguredInstance configured : bundles.configured(backend)) {
        rows.add(
            absent(
                configured,
                backend.backend(),
                backend.title(),
                absenceReason(backend, configured)));
      }
    }
    for (ConfiguredInstance configured : bundles.withoutBundle()) {
      rows.add(absent(configured, "", "", missingBackendMessage(configured)));
    }
    List<String> registeredNames = names(registered);
    rows.removeIf(row -> registeredNames.contains(row.instance()));
    rows.addAll(registered);
    rows.sort(Comparator.comparing(BackendSummary::instance));
    return rows;
  }

  /** Returns the limits and load of a listed instance, or empty if it is not registered. */
  public Optional<BackendDetails> describe(BackendSummary row) {
    try {
      return Optional.of(require(backendService).describe(row.instance()));
    } catch (AdminException e) {
      return Optional.empty();
    }
  }

  /** Returns whether the instance is serving and reports no problem. */
  public static boolean isHealthy(BackendSummary instance) {
    return instance.status() == BackendSummary.Status.SERVING && instance.reason().isEmpty();
  }

  /** Returns a backend's bundle, or fails the command with the list of installed backends. */
  public static BackendBundle requireBundle(BackendBundles bundles, String name) {
    return bundles.find(name).orElseThrow(() -> unknownBackend(bundles, name));
  }

  private static CommandException unknownBackend(BackendBundles bundles, String name) {
    // Passing an instance name instead of a backend name is a common mistake.
    String hint =
        bundles.all().stream()
            .filter(backend -> configuredNames(bundles, backend).contains(name))
            .findFirst()
            .map(backend -> " '" + name + "' is an instance of " + backend.backend() + ".")
            .orElse("");
    return CommandException.failed(
        "Unknown backend '%s'. Installed: %s.%s"
            .formatted(name, Formats.names(bundles.backends()), hint));
  }

  static List<String> configuredNames(BackendBundles bundles, BackendBundle backend) {
    return bundles.configured(backend).stream().map(ConfiguredInstance::instance).toList();
  }

  static List<String> names(List<BackendSummary> instances) {
    return instances.stream().map(BackendSummary::instance).toList();
  }

  static String missingBackendMessage(ConfiguredInstance configured) {
    Owner owner = configured.owner().orElse(null);
    if (owner == null) {
      return "No installed backend reads " + configured.pid() + "; run backend:install.";
    }
    return switch (owner.kind()) {
      case FILE ->
          "No installed backend reads %s%s; correct the file's name, or run backend:install."
              .formatted(configured.file(), NpmPackage.leavesOutBackends());
      case OPTION ->
          "The backend that %s needs is not installed; run backend:install.".formatted(owner);
      case DEPLOYMENT ->
          "The deployment declares this instance, but its backend is not installed; run backend:install, or instance:remove %s."
              .formatted(configured.instance());
    };
  }

  private static String absenceReason(BackendBundle backend, ConfiguredInstance configured) {
    if (configured.instance().isEmpty()) {
      return configured.file() + " does not name its instance. Add the line instance=NAME.";
    }
    if (backend.state() == BundleState.STARTING || backend.state() == BundleState.STOPPING) {
      return "The bundle is " + backend.state() + ". If that lasts, run health:check.";
    }
    return backend.isActive()
        ? "Configured but not running. Run instance:diag " + configured.instance() + "."
        : "The bundle is " + backend.state() + ". Run backend:start " + backend.backend() + ".";
  }

  private static BackendSummary absent(
      ConfiguredInstance configured, String backend, String bundle, String reason) {
    return new BackendSummary(
        configured.instance(),
        backend,
        bundle,
        BackendSummary.Status.ABSENT,
        Optional.of(reason),
        false,
        false,
        "");
  }
}
