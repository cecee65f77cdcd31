package io.stillpoint.plugins.shared;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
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
import io.stillpoint.plugins.SettingDescription;
import io.stillpoint.plugins.SharedConfiguration;
import io.stillpoint.plugins.config.ConfigurationWatcher;
import io.stillpoint.plugins.lifecycle.PluginManager;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.server.config.ServerKeys;
import io.stillpoint.support.config.InstanceKeys;
import java.io.IOException;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link SharedConfiguration}. */
@Component
public final class ConfigurationAdministrator implements SharedConfiguration {
  private static final Terms TERMS = new Terms(Occasion.CHANGE, false);

  /** Excludes the keys with which Config Admin and Declarative Services are steered. */
  private static final Pattern KEY =
      Pattern.compile(
          "(?i)(?!instance$|service\\.|component\\.|osgi\\.|felix\\.|stillpoint\\.)\\w[\\w.*-]{0,299}");

  private static final Pattern VALUE = Pattern.compile("\\P{Cntrl}{0,2000}");
  private static final Pattern SECRET_KEY =
      Pattern.compile("(?i).*(password|secret|secretKey|encryptionKey|token)");
  private static final Pattern EMBEDDED_SECRET = Pattern.compile("(?i)://[^/]*@|password=");

  @Reference Deployment deployment;
  @Reference PluginManager plugins;
  @Reference BackendBundles bundles;
  @Reference ConfigurationWatcher watcher;
  @Reference SettingsCatalog catalog;
  @Reference ChangeGuard guard;
  @Reference InstanceChecks checks;

  @Override
  public List<SharedInstance> instances() {
    return deployment.lastKnown().current().values().stream()
        .filter(each -> each instanceof Instance && !each.isAbsent())
        .map(Instance.class::cast)
        .map(
            each ->
                new SharedInstance(
                    each.name(),
                    backendOf(each).map(BackendBundle::backend).orElse(each.pid()),
                    new TreeMap<>(each.settings())))
        .sorted(Comparator.comparing(SharedInstance::name))
        .toList();
  }

  @Override
  public String addInstance(String name, String backend, Edit edit) {
    Declarations basis = deployment.readForChange();
    if (find(basis, name).isPresent()) {
      throw new AdminException("The instance '" + name + "' exists; use instance:change.");
    }
    return deployment.rollOut(basis, tested(blank(name, backend), edit), TERMS, null);
  }

  @Override
  public String changeInstance(String name, Edit edit) {
    Declarations basis = deployment.readForChange();
    return deployment.rollOut(basis, tested(require(basis, name), edit), TERMS, null);
  }

  @Override
  public void testInstance(String name, Optional<String> backend, Edit edit) {
    if (backend.isPresent()) {
      tested(blank(name, backend.get()), edit);
    } else if (!edit.set().isEmpty() || !edit.unset().isEmpty()) {
      tested(require(deployment.lastKnown(), name), edit);
    } else {
      checks
          .probe(name)
          .ifPresent(
              problem -> {
                throw new AdminException(problem);
              });
    }
  }

  @Override
  public String removeInstance(String name) {
    Declarations basis = deployment.readForChange();
    require(basis, name);
    guard
        .removalProblem(name)
        .ifPresent(
            problem -> {
              throw new AdminException(problem);
            });
    watcher
        .values(ServerKeys.PID)
        .forEach(
            (key, value) -> {
              if (ServerKeys.placesTables(key) && value.equals(name)) {
                throw new AdminException(
                    "The setting "
                        + key
                        + " places new tables on '"
                        + name
                        + "'. Change it first.");
              }
            });
    return deployment.rollOut(basis, Instance.absent(name), TERMS, null);
  }

  private Instance blank(String name, String backend) {
    if (InstanceKeys.NAME.parse(name).isEmpty()) {
      throw new AdminException(
          "For the name of an instance, use " + InstanceKeys.NAME.allowed() + ".");
    }
    String pid = plugins.find(backend).pid();
    if (!pid.matches("\\w[\\w.]*")) {
      throw new AdminException(
          "No file can be named after the PID of the backend " + backend + ".");
    }
    return new Instance(name, pid, Map.of());
  }

  /** Returns an instance with changed settings, which have been tried. */
  private Instance tested(Instance before, Edit edit) {
    BackendBundle backend =
        backendOf(before)
            .filter(BackendBundle::isActive)
            .orElseThrow(
                () ->
                    new AdminException(
                        "The backend of '"
                            + before.name()
                            + "' is not running; see backend:list."));
    List<SettingDescription> declared = backend.settings();
    Instance after =
        new Instance(before.name(), before.pid(), edited(before.settings(), edit, declared));
    // The test would already send the secrets.
    if (edit.remote()) {
      policy().checkInstance(declared, before.settings(), after.settings());
    }
    String file =
        watcher.folders().sharedInstance(after.pid(), after.name()).getFileName().toString();
    try {
      Optional<String> problem =
          watcher.test(new ConfigurationFile(file, ServerTarget.valuesOf(after)));
      if (problem.isPresent()) {
        throw new AdminException(
            "The test of '" + after.name() + "' failed, and nothing was saved: " + problem.get());
      }
      return after;
    } catch (IOException e) {
      throw new AdminException("Cannot test '" + after.name() + "': " + e.getMessage());
    }
  }

  private Optional<BackendBundle> backendOf(Instance instance) {
    return bundles.all().stream().filter(each -> each.pid().equals(instance.pid())).findAny();
  }

  private static Optional<Instance> find(Declarations declarations, String name) {
    return Optional.ofNullable((Instance) declarations.current().get(Instance.keyOf(name)))
        .filter(each -> !each.isAbsent());
  }

  private static Instance require(Declarations declarations, String name) {
    return find(declarations, name)
        .orElseThrow(
            () ->
                new AdminException(
                    "There is no shared instance '"
                        + name
                        + "'; see instance:list. If a file in etc/ defines it, change that file."));
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> all = new TreeMap<>();
    catalog.all().forEach(owner -> all.putAll(valuesOf(deployment.lastKnown(), owner)));
    return all;
  }

  @Override
  public List<SettingDescription> describeSettings() {
    return catalog.all().stream()
        .flatMap(owner -> catalog.describe(owner).stream())
        .filter(each -> each.role() != SettingDescription.Role.PER_SERVER)
        .toList();
  }

  @Override
  public String changeSettings(Edit edit) {
    List<SharedSettings> owners =
        Stream.concat(edit.set().keySet().stream(), edit.unset().stream())
            .map(catalog::ownerOf)
            .distinct()
            .toList();
    if (owners.size() != 1) {
      throw new AdminException("Change the backup settings and the others with separate commands.");
    }
    SharedSettings owner = owners.get(0);
    Declarations basis = deployment.readForChange();
    Map<String, String> before = valuesOf(basis, owner);
    Map<String, String> after = edited(before, edit, describeSettings());
    if (edit.remote()) {
      policy().checkChange(catalog.describe(owner), before, after);
    }
    Map<String, String> values = new HashMap<>();
    after.forEach((key, value) -> values.put(key.substring(owner.prefix().length()), value));
    Settings settings = new Settings(owner.pid(), values);
    catalog.validate(settings);
    return deployment.rollOut(basis, settings, TERMS, null);
  }

  private static Map<String, String> valuesOf(Declarations declarations, SharedSettings owner) {
    return declarations.current().get(Settings.keyOf(owner.pid())) instanceof Settings settings
        ? SettingsCatalog.withPrefix(owner, settings.values())
        : Map.of();
  }

  private static Map<String, String> edited(
      Map<String, String> before, Edit edit, List<SettingDescription> declared) {
    Map<String, String> after = new HashMap<>(before);
    for (String key : edit.unset()) {
      if (after.remove(key) == null) {
        throw new AdminException(key + " is not set. Nothing was changed.");
      }
    }
    edit.set()
        .forEach(
            (key, value) -> {
              requireStorable(key, value.strip(), declared);
              after.put(key, value.strip());
            });
    return after;
  }

  /** The errors omit the value, which may be a secret. */
  private static void requireStorable(String key, String value, List<SettingDescription> declared) {
    if (!KEY.matcher(key).matches() || !VALUE.matcher(value).matches()) {
      throw new AdminException(
          "A setting has a reserved or malformed key, or a value that is not one short line.");
    }
    Optional<SettingDescription> description =
        declared.stream().filter(each -> each.covers(key)).findAny();
    if (description.isEmpty() && !declared.isEmpty()) {
      throw new AdminException(
          key
              + " cannot be set here. The keys are "
              + declared.stream()
                  .map(SettingDescription::key)
                  .sorted()
                  .collect(Collectors.joining(", "))
              + ".");
    }
    boolean secret =
        description
            .map(each -> each.role() == SettingDescription.Role.SECRET)
            .orElseGet(() -> SECRET_KEY.matcher(key).matches());
    if ((secret && !RemotePolicy.isReference(value)) || EMBEDDED_SECRET.matcher(value).find()) {
      throw new AdminException(
          key + " must not contain a secret. Refer to secrets as file:PATH or env:NAME.");
    } else if (value.contains("${")) {
      throw new AdminException(key + " contains a variable, which only a file in etc/ can have.");
    }
  }

  @Override
  public void requireAllowedRemotely(Map<String, String> pairs) {
    policy().require(pairs);
  }

  private RemotePolicy policy() {
    try {
      return new RemotePolicy(
          ServerKeys.SCHEMA
              .read(watcher.folders().ownSettings(ServerKeys.PID))
              .byName(ServerKeys.REMOTE)
              .values());
    } catch (IOException e) {
      throw new AdminException("Cannot read etc/stillpoint.cfg: " + e.getMessage());
    }
  }
}
