package io.stillpoint.plugins.shared;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Instance;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.Declaration.Settings;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.InstanceControl;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.config.ConfigurationWatcher;
import io.stillpoint.plugins.lifecycle.PluginManager;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ConfigurationFolders;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.InstanceKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements {@link DeploymentTarget}. Instances and settings become files, which the {@link
 * ConfigurationWatcher} applies with the same checks as those in {@code etc/}.
 */
@Component
public final class ServerTarget implements DeploymentTarget {
  private static final Duration SERVING_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  @Reference PluginManager plugins;
  @Reference ConfigurationWatcher watcher;
  @Reference SettingsCatalog catalog;
  @Reference BackendBundles bundles;
  @Reference InstanceControl engine;
  @Reference InstanceChecks checks;
  @Reference ChangeGuard guard;

  @Override
  public Declaration capture(Declaration subject, Consumer<Path> jars) {
    // Only declarations write shared files, so there is none before the first.
    if (subject instanceof Instance instance) {
      return Instance.absent(instance.name());
    } else if (subject instanceof Settings settings) {
      return new Settings(settings.pid(), Map.of());
    }
    return plugins.declared().capture(((Plugin) subject).bundle(), jars);
  }

  @Override
  public void apply(Declaration declaration, Terms terms, @Nullable Path jar) {
    boolean strict = terms.occasion() != Occasion.CATCH_UP;
    try {
      if (declaration instanceof Plugin plugin) {
        plugins.declared().apply(plugin, terms, jar);
        return;
      }
      if (strict) {
        failOn(conflict(declaration));
      }
      if (declaration instanceof Instance instance) {
        applyInstance(instance, strict);
      } else if (declaration instanceof Settings settings) {
        catalog.validate(settings);
        write(watcher.folders().sharedSettings(settings.pid()), settings.values());
      }
    } catch (IOException e) {
      throw new AdminException("Cannot save " + declaration.title() + ": " + e);
    }
  }

  private void applyInstance(Instance instance, boolean strict) throws IOException {
    if (strict && instance.isAbsent()) {
      failOn(guard.removalProblem(instance.name()));
      failOn(
          watcher
              .folders()
              .ownInstance(instance.name())
              .map(
                  own ->
                      own
                          + " would keep '"
                          + instance.name()
                          + "' running. Delete that file first."));
    }
    for (Path path : watcher.folders().listShared()) {
      ConfigurationFile file = ConfigurationFolders.readShared(path);
      if (file.instance().equals(instance.name()) && !file.pid().equals(instance.pid())) {
        write(path, Map.of());
      }
    }
    if (instance.isAbsent()) {
      return;
    }
    Optional<BackendBundle> backend =
        bundles.all().stream().filter(each -> each.pid().equals(instance.pid())).findAny();
    if (backend.isEmpty()) {
      throw new AdminException(
          "No backend for "
              + instance.pid()
              + " is installed. Run backend:install, or instance:remove.");
    }
    Path file = watcher.folders().sharedInstance(instance.pid(), instance.name());
    if (guard.isHome(instance.name()) && watcher.folders().ownInstance(instance.name()).isEmpty()) {
      // After a crash, the server could not start with a bad file, and so never learn of the
      // revert.
      failOn(
          watcher.test(new ConfigurationFile(file.getFileName().toString(), valuesOf(instance))));
    }
    write(file, valuesOf(instance));
    Optional<String> problem =
        backend.flatMap(
            found ->
                awaitServing(found, instance.name(), strict ? SERVING_TIMEOUT : CATCH_UP_TIMEOUT));
    if (strict) {
      failOn(problem.or(() -> checks.probe(instance.name())));
    }
  }

  /** Returns why an instance does not serve in time. */
  private Optional<String> awaitServing(BackendBundle backend, String name, Duration timeout) {
    Supplier<Optional<InstanceControl.Instance>> state =
        () ->
            engine.instances(backend.bundle().getBundleId()).stream()
                .filter(each -> each.name().equals(name))
                .findAny();
    Wait.until(
        Deadline.after(timeout),
        POLL_INTERVAL,
        () -> state.get().filter(each -> each.isServing() || each.failed()).isPresent());
    return state
        .get()
        .map(InstanceControl.Instance::problem)
        .orElse(Optional.of("'" + name + "' has not started; see the server log."));
  }

  /** Replaces a shared file. A refused one does not stay, because the next start would load it. */
  private void write(Path file, Map<String, String> values) throws IOException {
    Map<String, String> before = ConfigurationFolders.readShared(file).values();
    Optional<String> refusal = watcher.applyShared(file, values);
    if (refusal.isPresent()) {
      watcher.applyShared(file, before);
      throw new AdminException(refusal.get());
    }
  }

  static Map<String, String> valuesOf(Instance instance) {
    Map<String, String> values = new HashMap<>(instance.settings());
    values.put(InstanceKeys.INSTANCE.key(), instance.name());
    return values;
  }

  private static void failOn(Optional<String> problem) {
    if (problem.isPresent()) {
      throw new AdminException(problem.get());
    }
  }

  @Override
  public Optional<String> conflict(Declaration applied) {
    try {
      if (applied instanceof Instance instance) {
        return watcher
            .folders()
            .ownInstance(instance.name())
            .filter(
                own ->
                    !instance.isAbsent()
                        && !(own.pid().equals(instance.pid())
                            && own.values().equals(valuesOf(instance))))
            .map(
                own ->
                    own
                        + " overrides the shared instance '"
                        + instance.name()
                        + "' with other settings. Correct or delete the file.");
      } else if (applied instanceof Settings settings) {
        Map<String, String> own = watcher.folders().ownSettings(settings.pid());
        List<String> keys =
            own.keySet().stream()
                .filter(
                    key ->
                        settings.values().containsKey(key)
                            && !Objects.equals(own.get(key), settings.values().get(key)))
                .sorted()
                .toList();
        return keys.isEmpty()
            ? Optional.empty()
            : Optional.of(
                "etc/%s.cfg overrides the shared value of %s. Correct or delete that line."
                    .formatted(settings.pid(), String.join(", ", keys)));
      }
      return plugins.declared().conflict((Plugin) applied);
    } catch (IOException e) {
      return Optional.of(
          "Cannot compare " + applied.title() + " with this server's files: " + e.getMessage());
    }
  }

  @Override
  public Optional<String> withdrawal(Declaration applied) {
    return applied instanceof Plugin plugin
        ? plugins.declared().withdrawal(plugin)
        : Optional.empty();
  }

  @Override
  public Map<String, String> settingDigests() {
    return catalog.digests();
  }
}
