package io.stillpoint.tck.bundle;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.SchemaConsent;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.tck.harness.ContractAssertions;
import io.stillpoint.tck.harness.Contracts;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.StringJoiner;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkEvent;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.framework.wiring.BundleRevision;
import org.osgi.service.cm.ConfigurationAdmin;
import org.osgi.service.component.runtime.ServiceComponentRuntime;

/**
 * Runs one instance of a backend bundle in Apache Felix, with Declarative Services and Config
 * Admin. The bundle shares only the SPI, SLF4J and the OSGi API with the test, so it cannot load a
 * library that it does not embed. Not thread-safe.
 */
public final class TestFramework {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_INTERVAL_MILLIS = 20;
  private static final String INSTANCE = "test";

  private final Framework framework;
  private @Nullable Bundle backend;

  /** What an instance says of itself. A faulty backend may give any text as its status. */
  private record Report(String status, String reason) {
    static Report of(ServiceReference<?> storage) {
      return new Report(
          Objects.toString(
              storage.getProperty(BackendProperties.STATUS), InstanceStatus.SERVING.name()),
          Objects.toString(storage.getProperty(BackendProperties.STATUS_REASON), ""));
    }

    boolean is(InstanceStatus expected) {
      return status.equals(expected.name());
    }
  }

  TestFramework(Path folder) throws IOException {
    framework =
        ServiceLoader.load(FrameworkFactory.class)
            .findFirst()
            .orElseThrow()
            .newFramework(
                Map.ofEntries(
                    Map.entry(Constants.FRAMEWORK_STORAGE, folder.resolve("cache").toString()),
                    Map.entry(Constants.FRAMEWORK_SYSTEMPACKAGES_EXTRA, sharedPackages()),
                    // Felix would otherwise find some missing classes on the test class path.
                    Map.entry("felix.bootdelegation.implicit", "false"),
                    Map.entry("stillpoint.data", folder.toString())));
  }

  private static String sharedPackages() throws IOException {
    StringJoiner packages =
        new StringJoiner(",")
            .add("org.slf4j;org.slf4j.event;org.slf4j.helpers;org.slf4j.spi;version=2.0")
            .add("org.osgi.service.cm;version=1.6");
    for (String bundle :
        List.of(
            "io.stillpoint.api",
            "org.osgi.service.component",
            "org.osgi.util.promise",
            "org.osgi.util.function")) {
      packages.add(ClassPathBundle.find(bundle).headers().getValue(Constants.EXPORT_PACKAGE));
    }
    return packages.toString();
  }

  void start(Path jar) throws BundleException, IOException {
    start(jar.toUri().toString());
  }

  void start(ClassPathBundle bundle) throws BundleException, IOException {
    start(bundle.location());
  }

  private void start(String location) throws BundleException, IOException {
    framework.start();
    for (String bundle : List.of("org.apache.felix.configadmin", "org.apache.felix.scr")) {
      context().installBundle(ClassPathBundle.find(bundle).location()).start();
    }
    backend = context().installBundle(location);
    backend.start();
  }

  private BundleContext context() {
    return framework.getBundleContext();
  }

  Bundle backend() {
    if (backend == null) {
      throw new IllegalStateException("no backend bundle has been installed");
    }
    return backend;
  }

  /**
   * Configures the instance as a file in {@code etc/} would. The instance starts asynchronously.
   *
   * @param settings the keys and values; {@code instance} is optional
   */
  public void configure(Map<String, String> settings) throws IOException {
    var capabilities =
        backend().adapt(BundleRevision.class).getDeclaredCapabilities(BackendProperties.CAPABILITY);
    ContractAssertions.require(
        "VEND-4/capability",
        "the manifest provides the capability " + BackendProperties.CAPABILITY,
        !capabilities.isEmpty(),
        () -> "no such capability");
    Object pid =
        capabilities
            .get(0)
            .getAttributes()
            .getOrDefault(BackendProperties.CAPABILITY_PID, backend().getSymbolicName());
    Map<String, String> values = new HashMap<>(settings);
    values.putIfAbsent("instance", INSTANCE);
    requireService(ConfigurationAdmin.class)
        .getFactoryConfiguration(pid.toString(), INSTANCE, "?")
        .update(FrameworkUtil.asDictionary(values));
  }

  /**
   * Waits up to 30 seconds for the instance to have a status, and fails the test otherwise.
   *
   * @return the reason that an operator would see; empty if there is none
   */
  public String awaitStatus(InstanceStatus expected) throws InterruptedException {
    Optional<Report> last = awaitReport(report -> report.is(expected));
    if (last.isPresent() && last.get().is(expected)) {
      return last.get().reason();
    }
    // Not while waiting: a component that Felix is asked to describe while it receives its
    // configuration can keep the earlier, empty one.
    requireNoFailedComponent();
    throw ContractAssertions.violation(
        "VEND-1/status", "the instance becomes " + expected, describe(last), null);
  }

  /** Configures the instance, and requires that it asks to upgrade its schema and then waits. */
  void refuseUpgrade(Map<String, String> settings) throws IOException, InterruptedException {
    String refusal = "The TCK has not confirmed the upgrade.";
    SchemaConsent consent = (location, stored, target) -> Optional.of(refusal);
    context().registerService(SchemaConsent.class, consent, null);
    configure(settings);
    Predicate<Report> waits =
        report -> report.is(InstanceStatus.CONNECTING) && report.reason().contains(refusal);
    Optional<Report> last = awaitReport(waits.or(report -> report.is(InstanceStatus.SERVING)));
    ContractAssertions.require(
        "VEND-2/consent",
        "the instance is CONNECTING, with the refusal as its reason",
        last.filter(waits).isPresent(),
        () -> describe(last));
  }

  /** Returns the first report that matches, or else the last one within the time limit. */
  private Optional<Report> awaitReport(Predicate<Report> awaited) throws InterruptedException {
    Deadline deadline = Deadline.after(Contracts.timeLimit(TIMEOUT));
    Optional<Report> last = Optional.empty();
    while (!deadline.hasPassed()) {
      ServiceReference<?> storage = context().getServiceReference(StorageEngine.class);
      if (storage != null) {
        last = Optional.of(Report.of(storage));
        if (awaited.test(last.get())) {
          break;
        }
      }
      Thread.sleep(POLL_INTERVAL_MILLIS);
    }
    return last;
  }

  private static String describe(Optional<Report> last) {
    return last.map(report -> report.status() + " " + report.reason())
        .orElse("no StorageEngine service; check the pid in bnd.bnd");
  }

  <S> S requireService(Class<S> type) {
    return ContractAssertions.present(service(type), "the service " + type.getSimpleName());
  }

  private void requireNoFailedComponent() {
    ServiceComponentRuntime runtime = requireService(ServiceComponentRuntime.class);
    for (var description : runtime.getComponentDescriptionDTOs(backend())) {
      for (var component : runtime.getComponentConfigurationDTOs(description)) {
        ContractAssertions.require(
            "VEND-1/activates",
            description.name + " activates",
            component.failure == null,
            () -> component.failure);
      }
    }
  }

  Object property(String key) {
    return context().getServiceReference(StorageEngine.class).getProperty(key);
  }

  /** Returns a registered service, or null if there is none. */
  public <S> @Nullable S service(Class<S> type) {
    ServiceReference<S> reference = context().getServiceReference(type);
    return reference == null ? null : context().getService(reference);
  }

  void stop() throws BundleException, InterruptedException {
    framework.stop();
    ContractAssertions.require(
        "VEND-1/stops",
        "the bundle stops",
        framework.waitForStop(TIMEOUT.toMillis()).getType() != FrameworkEvent.WAIT_TIMEDOUT,
        () -> "still stopping after " + TIMEOUT.toSeconds() + " s");
  }
}
