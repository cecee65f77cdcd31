package io.stillpoint.engine.backend;

import io.stillpoint.engine.admin.ServingInstances;
import java.util.Dictionary;
import java.util.Map;
import java.util.function.Consumer;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Registers {@link ServingInstances} and keeps its service properties up to date. */
@Component(
    service = {},
    immediate = true)
public final class ServingInstancesPublisher implements ServingInstances {
  private final BackendDirectory directory;
  private final BackendServices services;
  private final InstanceAdmission admission;
  private final ServiceRegistration<ServingInstances> registration;
  private final Consumer<String> listener = this::onChange;

  @Activate
  public ServingInstancesPublisher(
      BundleContext context,
      @Reference BackendDirectory directory,
      @Reference BackendServices services,
      @Reference InstanceAdmission admission) {
    this.directory = directory;
    this.services = services;
    this.admission = admission;
    registration = context.registerService(ServingInstances.class, this, properties());
    services.addListener(listener);
    update();
  }

  private void onChange(String instance) {
    update();
  }

  /**
   * Publishes the current state. Synchronized, so that an older state cannot overwrite a newer one.
   */
  private synchronized void update() {
    registration.setProperties(properties());
  }

  private Dictionary<String, Object> properties() {
    String[] names =
        directory.instances().stream()
            .filter(InstanceState::isServing)
            .map(InstanceState::name)
            .toArray(String[]::new);
    String[] rejections =
        directory.instances().stream()
            .map(InstanceState::name)
            .filter(name -> !admission.awaitsRecovery(name))
            .flatMap(name -> admission.rejection(name).map(why -> name + ": " + why).stream())
            .toArray(String[]::new);
    String[] problems =
        directory.instances().stream()
            .filter(instance -> !instance.isServing())
            .map(instance -> instance.name() + ": " + instance.problem().orElseThrow())
            .toArray(String[]::new);
    return FrameworkUtil.asDictionary(
        Map.of(INSTANCES, names, REJECTIONS, rejections, PROBLEMS, problems));
  }

  @Deactivate
  void close() {
    services.removeListener(listener);
    synchronized (this) {
      registration.unregister();
    }
  }
}
