package io.stillpoint.plugins;

import io.stillpoint.api.backend.InstanceConfiguration;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.plugins.BackendBundle.ConfiguredInstance;
import io.stillpoint.server.config.ConfigurationProperties;
import io.stillpoint.support.concurrent.Wait;
import io.stillpoint.support.config.ConfigurationStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.service.cm.Configuration;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;

/**
 * Describes the installed backend bundles and their instance configurations. It works even while a
 * backend or the engine is stopped. Thread safe.
 */
@Component(service = BackendBundles.class)
public final class BackendBundles {

  private static final Duration DELIVERY_WAIT = Duration.ofSeconds(2);

  private final BundleContext context;
  private final ConfigurationAdmin configurations;
  private final ServiceComponentRuntime components;

  @Activate
  public BackendBundles(
      BundleContext context,
      @Reference ConfigurationAdmin configurations,
      @Reference ServiceComponentRuntime components) {
    this.context = context;
    this.configurations = configurations;
    this.components = components;
  }

  /** Returns all backend bundles, ordered by backend name. */
  public List<BackendBundle> all() {
    return Arrays.stream(context.getBundles())
        .flatMap(bundle -> BackendBundle.declaredBy(bundle).stream())
        .sorted(Comparator.comparing(BackendBundle::backend))
        .toList();
  }

  /** Returns the names of the installed backends. */
  public List<String> backends() {
    return all().stream().map(BackendBundle::backend).distinct().toList();
  }

  /** Finds a bundle by backend name or symbolic name. */
  public Optional<BackendBundle> find(String backend) {
    return all().stream()
        .filter(candidate ->
            candidate.backend().equals(backend)
                || backend.equals(candidate.bundle().getSymbolicName()))
        .findFirst();
  }

  /** Finds the bundle that reads the configurations of a factory PID. */
  public Optional<BackendBundle> withPid(String pid) {
    return all().stream().filter(each -> each.pid().equals(pid)).findAny();
  }

  /** Returns the names of the configured instances of all backends in a bundle. */
  public List<String> instanceNames(Bundle bundle) {
    return BackendBundle.declaredBy(bundle).stream()
        .flatMap(backend -> configured(backend).stream())
        .map(ConfiguredInstance::instance)
        .distinct()
        .toList();
  }

  /** Returns the configured instances of a backend, whether or not its bundle is active. */
  public List<ConfiguredInstance> configured(BackendBundle backend) {
    return configurations(backend)
        .map(this::describe)
        .sorted(Comparator.comparing(ConfiguredInstance::instance))
        .toList();
  }

  /**
   * Returns the configuration values of an instance. They may contain secrets and must never be
   * displayed.
   */
  public Optional<Map<String, String>> settings(BackendBundle backend, String instance) {
    return configurations(backend)
        .map(Configuration::getProperties)
        .filter(properties -> instance.equals(properties.get(InstanceConfiguration.NAME)))
        .findFirst()
        .map(properties ->
            Collections.list(properties.keys()).stream()
                .filter(key -> !ConfigurationProperties.ADDED_KEYS.contains(key))
                .collect(Collectors.toMap(key -> key, key -> properties.get(key).toString())));
  }

  /** Returns the instance configurations whose factory PID matches no installed backend. */
  public List<ConfiguredInstance> withoutBundle() {
    Set<String> installed = all().stream().map(BackendBundle::pid).collect(Collectors.toSet());
    return configurations("(&(service.factoryPid=*)(instance=*))")
        .filter(candidate -> !installed.contains(candidate.getFactoryPid()))
        .map(this::describe)
        .toList();
  }

  private Stream<Configuration> configurations(BackendBundle backend) {
    return configurations("(service.factoryPid=" + backend.pid() + ")");
  }

  private Stream<Configuration> configurations(String filter) {
    try {
      Configuration[] found =
          configurations.listConfigurations(
              "(&" + filter + "(!" + ConfigurationStatus.TRIAL_FILTER + "))");
      return found == null ? Stream.empty() : Stream.of(found);
    } catch (IOException | InvalidSyntaxException e) {
      throw new IllegalStateException("Config Admin cannot list " + filter, e);
    }
  }

  private ConfiguredInstance describe(Configuration configuration) {
    Dictionary<String, Object> properties = configuration.getProperties();
    Object instance = properties.get(InstanceConfiguration.NAME);
    Optional<Owner> owner = Owner.of(properties);
    return new ConfiguredInstance(
        instance == null ? "" : instance.toString(),
        configuration.getPid(),
        owner,
        owner
            .filter(each -> each.kind() == Owner.Kind.FILE)
            .map(file ->
                Path.of(context.getProperty("stillpoint.etc"))
                    .resolveSibling(file.name())
                    .toString())
            .orElse(""),
        Collections.list(properties.keys()).stream()
            .filter(key -> !ConfigurationProperties.ADDED_KEYS.contains(key))
            .sorted()
            .toList());
  }

  /**
   * Returns the reasons why the components of an instance are inactive; empty if all are active.
   *
   * @param pid the PID of the instance's configuration
   */
  public List<String> unsatisfied(BackendBundle backend, String pid) {
    List<String> problems = new ArrayList<>();
    for (var component : components.getComponentDescriptionDTOs(backend.bundle())) {
      if (Arrays.asList(component.configurationPid).contains(backend.pid())) {
        ComponentDiagnostics.linkageProblem(backend.bundle(), component).ifPresent(problems::add);
        statesOf(component).stream()
            .filter(candidate -> ComponentDiagnostics.usesConfiguration(candidate, pid))
            .forEach(candidate -> problems.addAll(ComponentDiagnostics.problems(candidate)));
      }
    }
    return problems;
  }

  /**
   * Describes a component between two changes of configuration. Felix SCR caches a component's
   * properties without a lock, so a component that is described while it receives them can lose
   * them. If a change hangs, the component has long had its properties, and is described at once.
   */
  private Collection<ComponentConfigurationDTO> statesOf(ComponentDescriptionDTO component) {
    CompletableFuture<Collection<ComponentConfigurationDTO>> states =
        new ConfigurationEvents(context, configurations)
            .submit(() -> components.getComponentConfigurationDTOs(component));
    Wait.until(Deadline.after(DELIVERY_WAIT), Duration.ofMillis(1), states::isDone);
    return states.cancel(false)
        ? components.getComponentConfigurationDTOs(component)
        : states.join();
  }
}
