package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Instance;
import io.stillpoint.engine.admin.Declaration.Settings;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.SharedSettings;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.config.ConfigurationModel;
import io.stillpoint.plugins.config.ConfigurationReconciler;
import io.stillpoint.plugins.config.Definition;
import io.stillpoint.plugins.config.SettingsCatalog;
import io.stillpoint.plugins.config.Subject;
import io.stillpoint.server.config.ServerKeys;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Checks and applies the declarations of instances and settings on this server. Methods block, and
 * throw {@link AdminException}. Thread-safe.
 */
@Component(service = DeclaredConfiguration.class)
public final class DeclaredConfiguration {
  private static final Duration SERVING_TIMEOUT = Duration.ofSeconds(60);

  @Reference ConfigurationReconciler reconciler;
  @Reference SettingsCatalog catalog;
  @Reference BackendBundles bundles;
  @Reference InstanceChecks checks;
  @Reference ChangeGuard guard;
  @Reference HomeFiles homeFiles;

  /** Applies an operator's change, which must prove to work. */
  void change(Declaration declaration) {
    check(declaration);
    catchUp(declaration);
    if (declaration instanceof Instance instance && !instance.isAbsent()) {
      failOn(
          reconciler
              .awaitServing(instance.name(), SERVING_TIMEOUT)
              .or(() -> checks.check(instance.name()).problem(instance.name())));
    }
  }

  /** Applies what the deployment has decided already. A second owner then only causes a warning. */
  void catchUp(Declaration declaration) {
    if (declaration instanceof Settings settings) {
      requireShareable(settings);
    } else if (declaration instanceof Instance instance) {
      if (!instance.isAbsent()) {
        requireBackend(instance);
      } else if (guard.isHome(instance.name()) && !isDefinedLocally(instance)) {
        // This is how home:move ends, also on a server that was stopped for it.
        homeFiles.adopt(instance.name());
      }
    }
    reconciler.declare(declaration);
  }

  /** Fails unless this server could use a change. Saves nothing. */
  void check(Declaration declaration) {
    // An instance that hangs at every start must remain removable.
    if (!(declaration instanceof Instance && declaration.isAbsent())) {
      failOn(reconciler.awaitDelivery());
    }
    if (declaration instanceof Settings settings) {
      checkSettings(settings);
    } else if (declaration instanceof Instance instance) {
      if (!instance.isAbsent()) {
        requireNoLocalOwner(instance.name());
      } else if (!guard.isHome(instance.name()) && !isDefinedLocally(instance)) {
        checkRemoval(instance.name());
      }
    }
  }

  private boolean isDefinedLocally(Instance instance) {
    return reconciler.readModel().localDefinition(Subject.instance(instance.name())).isPresent();
  }

  private void checkRemoval(String name) {
    failOn(guard.removalProblem(name));
    reconciler
        .settingsInEffect(ServerKeys.PID)
        .forEach((key, value) -> {
          if (ServerKeys.placesTables(key) && value.equals(name)) {
            throw new AdminException(
                "The setting " + key + " places new tables on '" + name + "'. Change it first.");
          }
        });
  }

  private void checkSettings(Settings settings) {
    SharedSettings component = requireShareable(settings);
    Subject subject = Subject.settings(settings.pid());
    Map<String, String> changed = new TreeMap<>(settings.values());
    reconciler.model().definitionsOf(subject).stream()
        .filter(each -> !each.owner().isLocal())
        .forEach(before -> changed.entrySet().removeAll(before.values().entrySet()));
    requireNoLocalOwner(component, changed.keySet());
    Optional<Definition> whole =
        reconciler
            .readModelWith(settings)
            .resolve(subject, Optional.ofNullable(reconciler.inEffect().get(subject)));
    failOn(whole.flatMap(catalog::findProblem));
    whole.ifPresent(
        after -> component.probe(reconciler.settingsInEffect(settings.pid()), after.values()));
  }

  /** Names the file or option that defines an instance, if one does. */
  void requireNoLocalOwner(String instance) {
    failOn(
        reconciler
            .readModel()
            .localDefinition(Subject.instance(instance))
            .map(local -> ownedBy("The instance '" + instance + "'", local.owner())));
  }

  /** Names the file or option that owns one of some keys, which lack the component's prefix. */
  void requireNoLocalOwner(SharedSettings component, Collection<String> keys) {
    ConfigurationModel model = reconciler.readModel();
    for (String key : keys) {
      failOn(
          model.ownersOf(component.pid(), key).stream()
              .filter(Owner::isLocal)
              .findFirst()
              .map(owner -> ownedBy(component.prefix() + key, owner)));
    }
  }

  private static String ownedBy(String thing, Owner owner) {
    String remedy =
        owner.kind() == Owner.Kind.FILE
            ? "Change or remove it there."
            : "Change that option, and restart the server.";
    return thing + " is owned by " + owner + ". " + remedy;
  }

  private SharedSettings requireShareable(Settings settings) {
    SharedSettings component =
        catalog
            .find(settings.pid())
            .orElseThrow(
                () -> new AdminException("This server does not know " + settings.title() + "."));
    for (String key : SettingsCatalog.withPrefix(component, settings.values()).keySet()) {
      if (!catalog.isShareable(component, key)) {
        throw new AdminException(key + " is not a setting that servers share; see setting:help.");
      }
    }
    return component;
  }

  private void requireBackend(Instance instance) {
    if (bundles.withPid(instance.pid()).isEmpty()) {
      throw new AdminException(
          "No backend for "
              + instance.pid()
              + " is installed. Run backend:install, or instance:remove.");
    }
  }

  static void failOn(Optional<String> problem) {
    if (problem.isPresent()) {
      throw new AdminException(problem.get());
    }
  }
}
