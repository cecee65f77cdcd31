package io.stillpoint.plugins.shared;

import io.stillpoint.api.backend.SettingDescription;
import io.stillpoint.api.storage.Change;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Instance;
import io.stillpoint.engine.admin.Declaration.Settings;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.Deployment.Declarations;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.SharedSettings;
import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.BackendBundles;
import io.stillpoint.plugins.Owner;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.plugins.config.ConfigurationModel;
import io.stillpoint.plugins.config.ConfigurationReconciler;
import io.stillpoint.plugins.config.Definition;
import io.stillpoint.plugins.config.InstanceTester;
import io.stillpoint.plugins.config.SettingsCatalog;
import io.stillpoint.plugins.config.Subject;
import io.stillpoint.plugins.lifecycle.PluginManager;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.InstanceKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link SharedConfiguration}. */
@Component
public final class ConfigurationAdministrator implements SharedConfiguration {
  private static final Terms TERMS = new Terms(Occasion.CHANGE, false);

  @Reference Deployment deployment;
  @Reference PluginManager plugins;
  @Reference BackendBundles bundles;
  @Reference ConfigurationReconciler reconciler;
  @Reference DeclaredConfiguration declared;
  @Reference ConfigurationListing listing;
  @Reference InstanceTester tester;
  @Reference HomeFiles homeFiles;
  @Reference SettingsCatalog catalog;
  @Reference ChangeGuard guard;
  @Reference InstanceChecks checks;

  @Override
  public List<InstanceSummary> instances() {
    return listing.instances();
  }

  @Override
  public String addInstance(String name, String backend, Edit edit) {
    declared.requireNoLocalOwner(name);
    requireNotHome(name);
    Declarations basis = deployment.readForChange();
    if (find(basis, name).isPresent()) {
      throw new AdminException("The instance '" + name + "' exists; use instance:change.");
    }
    return rollOut(basis, tested(blank(name, backend), edit));
  }

  @Override
  public Change changeInstance(String name, Edit edit) {
    Optional<Definition> home = homeFile(name, edit);
    if (home.isPresent()) {
      tested(home.get(), edit);
      homeFiles.change(home.get(), edit);
      return new Change.Written(home.get().owner());
    }
    declared.requireNoLocalOwner(name);
    requireNotHome(name);
    Declarations basis = deployment.readForChange();
    return new Change.RolledOut(rollOut(basis, tested(require(basis, name), edit)));
  }

  /** Returns the definition of an instance if it is the home, and one file owns it. */
  private Optional<Definition> homeFile(String name, Edit edit) {
    ConfigurationModel model = reconciler.readModel();
    Subject subject = Subject.instance(name);
    Optional<Definition> file =
        model
            .localDefinition(subject)
            .filter(local -> guard.isHome(name) && local.owner().kind() == Owner.Kind.FILE);
    if (file.isPresent()) {
      if (edit.remote()) {
        throw new AdminException(
            "The home's connection is in "
                + file.get()
                + ", which only a shell on the server's machine may change.");
      }
      model.conflicts().stream()
          .filter(
              conflict -> conflict.subject().equals(subject) && conflict.owners().get(1).isLocal())
          .findAny()
          .ifPresent(conflict -> {
            throw new AdminException(conflict.describe() + " Keep only one.");
          });
    }
    return file;
  }

  private void requireNotHome(String name) {
    if (guard.isHome(name)) {
      throw new AdminException(
          "'%s' is the home, whose connection must be local. Run home:move --to %<s, which writes its file."
              .formatted(name));
    }
  }

  private String rollOut(Declarations basis, Definition instance) {
    return deployment.rollOut(
        basis, new Instance(instance.instance(), instance.pid(), instance.settings()), TERMS);
  }

  @Override
  public void testInstance(String name, Optional<String> backend, Edit edit) {
    if (backend.isPresent()) {
      tested(blank(name, backend.get()), edit);
    } else if (!edit.set().isEmpty() || !edit.unset().isEmpty()) {
      tested(homeFile(name, edit).orElseGet(() -> require(deployment.lastKnown(), name)), edit);
    } else {
      DeclaredConfiguration.failOn(checks.check(name).problem(name));
    }
  }

  @Override
  public String removeInstance(String name) {
    Declarations basis = deployment.readForChange();
    require(basis, name);
    requireNotHome(name);
    declared.check(Instance.absent(name));
    return deployment.rollOut(basis, Instance.absent(name), TERMS);
  }

  @Override
  public Optional<String> adoptHome(String name) {
    keepFormerHome(name);
    if (find(deployment.lastKnown(), name).isEmpty()) {
      writeHomeFiles(name);
      return Optional.empty();
    }
    // Each server writes the instance's file when it applies this.
    String job = deployment.rollOut(deployment.readForChange(), Instance.absent(name), TERMS);
    writeHomeFiles(name);
    return Optional.of(job);
  }

  /**
   * Declares the instance of {@code --database}, because that option must now name the new home.
   */
  private void keepFormerHome(String home) {
    ConfigurationModel model = reconciler.readModel();
    String former = model.home();
    Optional<Definition> option =
        model
            .localDefinition(Subject.instance(former))
            .filter(local -> local.owner().kind() == Owner.Kind.OPTION);
    if (option.isPresent()
        && !former.equals(home)
        && find(deployment.lastKnown(), former).isEmpty()) {
      // Unlike a change, this allows the option to stay a second owner until the restart.
      deployment.rollOut(
          deployment.readForChange(),
          new Instance(former, option.get().pid(), option.get().settings()),
          new Terms(Occasion.CATCH_UP, false, false));
    }
  }

  private void writeHomeFiles(String name) {
    homeFiles.adopt(name);
    reconciler.apply(Subject.settings(ServerKeys.PID));
  }

  private Definition blank(String name, String backend) {
    if (InstanceKeys.NAME.parse(name).isEmpty()) {
      throw new AdminException(
          "For the name of an instance, use " + InstanceKeys.NAME.allowed() + ".");
    }
    String pid = plugins.find(backend).pid();
    return Definition.ofInstance(Owner.DEPLOYMENT, pid, name, Map.of());
  }

  /** Returns an instance with changed settings, which have been tried. */
  private Definition tested(Definition before, Edit edit) {
    String name = before.instance();
    List<SettingDescription> keys =
        bundles
            .withPid(before.pid())
            .filter(BackendBundle::isActive)
            .orElseThrow(() ->
                new AdminException(
                    "The backend of '" + name + "' is not running; see backend:list."))
            .settings();
    Definition after =
        Definition.ofInstance(
            before.owner(), before.pid(), name, SettingTexts.edited(before.settings(), edit, keys));
    // The test would already send the secrets.
    if (edit.remote()) {
      policy().checkInstance(keys, before.settings(), after.settings());
    }
    DeclaredConfiguration.failOn(reconciler.awaitDelivery());
    DeclaredConfiguration.failOn(
        tester
            .findProblem(after)
            .map(
                problem -> "The test of '" + name + "' failed, and nothing was saved: " + problem));
    return after;
  }

  private static Optional<Instance> find(Declarations declarations, String name) {
    return Optional.ofNullable((Instance) declarations.current().get(Instance.keyOf(name)))
        .filter(each -> !each.isAbsent());
  }

  private Definition require(Declarations declarations, String name) {
    Optional<Instance> found = find(declarations, name);
    if (found.isEmpty()) {
      declared.requireNoLocalOwner(name);
      throw new AdminException("There is no instance '" + name + "'; see instance:list.");
    }
    return ConfigurationReconciler.definitionOf(found.get());
  }

  @Override
  public List<SettingSummary> settings() {
    return listing.settings();
  }

  @Override
  public List<SettingDescription> describeSettings() {
    return catalog.all().stream()
        .flatMap(component -> catalog.describe(component).stream())
        .filter(each -> each.role() != SettingDescription.Role.PER_SERVER)
        .toList();
  }

  @Override
  public String changeSettings(Edit edit) {
    List<SharedSettings> components =
        Stream.concat(edit.set().keySet().stream(), edit.unset().stream())
            .map(catalog::componentOf)
            .distinct()
            .toList();
    if (components.size() != 1) {
      throw new AdminException("Change the backup settings and the others with separate commands.");
    }
    SharedSettings component = components.get(0);
    Declarations basis = deployment.readForChange();
    Map<String, String> before = valuesOf(basis, component);
    // Unsetting the deployment's value is how an operator leaves a key to a file.
    Stream<String> claimed =
        Stream.concat(
            edit.set().keySet().stream(),
            edit.unset().stream().filter(key -> !before.containsKey(key)));
    declared.requireNoLocalOwner(
        component, claimed.map(key -> key.substring(component.prefix().length())).toList());
    for (String key : edit.unset()) {
      if (!before.containsKey(key)) {
        throw new AdminException(
            key + " is not set by the deployment or by this server's files. Nothing was changed.");
      }
    }
    Map<String, String> after = SettingTexts.edited(before, edit, describeSettings());
    if (edit.remote()) {
      policy().checkChange(catalog.describe(component), before, after);
    }
    Map<String, String> values = new HashMap<>();
    after.forEach((key, value) -> values.put(key.substring(component.prefix().length()), value));
    Settings settings = new Settings(component.pid(), values);
    declared.check(settings);
    return deployment.rollOut(basis, settings, TERMS);
  }

  private static Map<String, String> valuesOf(Declarations declarations, SharedSettings component) {
    return declarations.current().get(Settings.keyOf(component.pid())) instanceof Settings settings
        ? SettingsCatalog.withPrefix(component, settings.values())
        : Map.of();
  }

  @Override
  public Optional<Declaration> missingPart(Declaration saved) {
    if (saved instanceof Settings settings) {
      Map<String, String> values = new HashMap<>(settings.values());
      values.keySet().removeAll(reconciler.settingsInEffect(settings.pid()).keySet());
      return values.isEmpty()
          ? Optional.empty()
          : Optional.of(new Settings(settings.pid(), values));
    }
    boolean present =
        saved instanceof Instance instance
            ? instances().stream().anyMatch(each -> each.name().equals(instance.name()))
            : deployment.lastKnown().current().containsKey(saved.key());
    return present ? Optional.empty() : Optional.of(saved);
  }

  @Override
  public String restore(Declaration saved) {
    if (saved instanceof Instance instance) {
      BackendBundle bundle =
          bundles
              .withPid(instance.pid())
              .orElseThrow(
                  () -> new AdminException("Its backend is not installed; see backend:install."));
      return addInstance(
          instance.name(), bundle.backend(), new Edit(instance.settings(), List.of(), false));
    } else if (saved instanceof Settings settings) {
      SharedSettings component =
          catalog
              .find(settings.pid())
              .orElseThrow(() -> new AdminException("This server has no such settings."));
      return changeSettings(
          new Edit(SettingsCatalog.withPrefix(component, settings.values()), List.of(), false));
    }
    throw new IllegalArgumentException("A plugin cannot be restored without its jar");
  }

  @Override
  public void requireAllowedRemotely(Map<String, String> pairs) {
    policy().require(pairs);
  }

  private RemotePolicy policy() {
    return new RemotePolicy(
        ServerKeys.SCHEMA
            .read(reconciler.readModel().settings(ServerKeys.PID))
            .byName(ServerKeys.REMOTE)
            .values());
  }
}
