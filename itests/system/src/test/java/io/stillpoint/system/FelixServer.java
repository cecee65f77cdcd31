package io.stillpoint.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.ops4j.pax.exam.CoreOptions.bundle;
import static org.ops4j.pax.exam.CoreOptions.cleanCaches;
import static org.ops4j.pax.exam.CoreOptions.composite;
import static org.ops4j.pax.exam.CoreOptions.frameworkProperty;
import static org.ops4j.pax.exam.CoreOptions.systemPackages;

import io.stillpoint.launcher.framework.StartupSettings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.felix.framework.Felix;
import org.apache.felix.framework.util.FelixConstants;
import org.ops4j.pax.exam.ExamSystem;
import org.ops4j.pax.exam.Option;
import org.ops4j.pax.exam.TestContainer;
import org.ops4j.pax.exam.nat.internal.NativeTestContainer;
import org.ops4j.pax.exam.spi.PaxExamRuntime;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.launch.Framework;
import org.osgi.framework.launch.FrameworkFactory;
import org.osgi.util.tracker.ServiceTracker;

/**
 * Runs the distribution's bundles in a Felix framework inside the test JVM, using Pax Exam. The
 * bundles do not share classes with tests, so tests use HTTP on a loopback port or a {@link
 * ServiceHandle}.
 */
public final class FelixServer implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);

  private final TestContainer container;
  private final BundleContext context;
  private final URI endpoint;

  private FelixServer(TestContainer container, BundleContext context, URI endpoint) {
    this.container = container;
    this.context = context;
    this.endpoint = endpoint;
  }

  /**
   * Starts a server whose home instance is SQLite, initializing the data folder if necessary.
   *
   * @param sqliteSettings configuration lines for that instance, such as {@code memory=true}
   */
  public static FelixServer start(Path data, String... sqliteSettings) {
    return start(
        data, "local", Map.of("io.stillpoint.sqlite-local.cfg", localConfig(sqliteSettings)));
  }

  /** Starts a server on a fixed port, so that its address survives a restart of the HTTP bundle. */
  public static FelixServer startAt(int port, Path data, String... sqliteSettings) {
    return start(
        data, "local", Map.of("io.stillpoint.sqlite-local.cfg", localConfig(sqliteSettings)), port);
  }

  /** Returns configuration lines for the SQLite instance {@code local}. */
  public static List<String> localConfig(String... sqliteSettings) {
    return Stream.concat(Stream.of("instance=local"), Stream.of(sqliteSettings)).toList();
  }

  /**
   * Starts a server with a custom configuration and waits until the home instance is serving.
   *
   * @param files the lines of each file in {@code etc/}, keyed by file name
   */
  public static FelixServer start(Path data, String home, Map<String, List<String>> files) {
    return start(data, home, files, 0);
  }

  private static FelixServer start(
      Path data, String home, Map<String, List<String>> files, int port) {
    try {
      Path etc = Files.createDirectories(data.resolve("etc"));
      Files.createDirectories(data.resolve("data"));
      for (Map.Entry<String, List<String>> file : files.entrySet()) {
        Files.write(etc.resolve(file.getKey()), file.getValue());
      }
      // Server mode would leave each framework's copy of the bundles in the temporary folder.
      ExamSystem system =
          PaxExamRuntime.createServerSystem(options(data, etc, port))
              .fork(new Option[] {cleanCaches()});
      LoadingFactory factory = new LoadingFactory(etc);
      TestContainer container = new NativeTestContainer(system, factory);
      container.start();
      BundleContext context = factory.framework.getBundleContext();
      URI endpoint = awaitEndpoint(context, home);
      awaitCatchUp(context);
      return new FelixServer(container, context, endpoint);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The launcher and the readiness probe wait for this too. Until then, backups get 503. */
  private static void awaitCatchUp(BundleContext context) {
    ServiceHandle deployment =
        ServiceHandle.of(context, "io.stillpoint.engine.deployment.signed.DeploymentStore");
    Waits.until("the server has joined", () -> deployment.call("isJoining").equals(false));
    ServiceHandle authenticator =
        ServiceHandle.of(context, "io.stillpoint.engine.dynamodb.auth.SignatureAuthenticator");
    Waits.until(
        "the server accepts unsigned requests",
        () -> authenticator.call("holdsUnsignedRequests").equals(false));
  }

  private static Option options(Path data, Path etc, int port) throws IOException {
    Path distribution = Path.of(System.getProperty("stillpoint.distribution"));
    List<Option> bundles;
    try (Stream<Path> jars = Files.walk(distribution.resolve("bundles"))) {
      bundles =
          jars.filter(jar -> jar.toString().endsWith(".jar"))
              .sorted()
              .map(jar -> (Option) bundle(jar.toUri().toString()))
              .toList();
    }
    return composite(
        composite(bundles.toArray(Option[]::new)),
        systemPackages(
            "org.slf4j;version=\"2.0.17\"",
            "org.slf4j.event;version=\"2.0.17\"",
            "org.slf4j.helpers;version=\"2.0.17\"",
            "org.slf4j;org.slf4j.helpers;version=1.7.36",
            "org.slf4j.spi;version=\"2.0.17\""),
        frameworkProperty("stillpoint.data").value(data.toString()),
        frameworkProperty("stillpoint.bundles").value(distribution.resolve("bundles").toString()),
        frameworkProperty("stillpoint.http.port").value(Integer.toString(port)),
        frameworkProperty("stillpoint.etc").value(etc.toString()));
  }

  /** Creates a framework that loads {@code etc/} as the launcher's does, and remembers it. */
  private static final class LoadingFactory implements FrameworkFactory {
    private final Path etc;
    private Framework framework;

    LoadingFactory(Path etc) {
      this.etc = etc;
    }

    @Override
    public Framework newFramework(Map<String, String> configuration) {
      Map<String, Object> properties = new HashMap<>(configuration);
      properties.put(
          FelixConstants.SYSTEMBUNDLE_ACTIVATORS_PROP, List.of(new StartupSettings(etc)));
      framework = new Felix(properties);
      return framework;
    }
  }

  private static URI awaitEndpoint(BundleContext context, String home) {
    ServiceTracker<Object, String> tracker =
        new ServiceTracker<>(context, "io.stillpoint.http.Endpoint", null) {
          @Override
          public String addingService(ServiceReference<Object> reference) {
            return (String) reference.getProperty("stillpoint.http.address");
          }
        };
    tracker.open();
    try {
      String address = tracker.waitForService(START_TIMEOUT.toMillis());
      if (address == null) {
        throw new IllegalStateException("the HTTP endpoint did not start within " + START_TIMEOUT);
      }
      awaitServing(context, home);
      return URI.create(address);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for the HTTP endpoint", e);
    } finally {
      tracker.close();
    }
  }

  /** Waits until the engine admits requests to the instance. */
  private static void awaitServing(BundleContext context, String instance)
      throws InterruptedException {
    String filter =
        "(&(objectClass=io.stillpoint.engine.admin.ServingInstances)"
            + "(stillpoint.engine.serving="
            + instance
            + "))";
    ServiceTracker<Object, Object> tracker;
    try {
      tracker = new ServiceTracker<>(context, context.createFilter(filter), null);
    } catch (InvalidSyntaxException e) {
      throw new IllegalStateException(e);
    }
    tracker.open(true);
    try {
      if (tracker.waitForService(START_TIMEOUT.toMillis()) == null) {
        throw new IllegalStateException(
            "the instance '" + instance + "' is not serving after " + START_TIMEOUT);
      }
    } finally {
      tracker.close();
    }
  }

  /** Waits until the engine admits requests to the instance. */
  public void awaitServing(String instance) {
    awaitEndpoint(context, instance);
  }

  /** Requires that an instance passes the whole compatibility check. */
  public void assertCompatible(String instance) {
    ServiceHandle checks = ServiceHandle.of(context, "io.stillpoint.engine.admin.InstanceChecks");
    assertEquals("Passed[]", checks.call("check", instance).toString(), instance);
  }

  public URI endpoint() {
    return endpoint;
  }

  /** Returns the system bundle's context. */
  public BundleContext context() {
    return context;
  }

  @Override
  public void close() {
    container.stop();
  }
}
