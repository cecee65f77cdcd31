package io.stillpoint.launcher.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.felix.framework.FrameworkFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.ListenerHook;
import org.osgi.framework.launch.Framework;

/** Tests readiness in a real framework with stub services. */
@Tag("OPS-2")
class ReadinessTest {
  private static final String STORAGE = "io.stillpoint.api.storage.StorageEngine";
  private static final String ENGINE = "io.stillpoint.engine.request.RequestHandler";
  private static final String SERVING = "io.stillpoint.engine.admin.ServingInstances";
  private static final String ENDPOINT = "io.stillpoint.http.Endpoint";
  private static final Duration LONG = Duration.ofSeconds(30);
  private static final Duration SHORT = Duration.ofMillis(50);

  @TempDir Path folder;

  private Framework framework;

  @BeforeEach
  void start() throws Exception {
    framework =
        new FrameworkFactory()
            .newFramework(Map.of(Constants.FRAMEWORK_STORAGE, folder.resolve("cache").toString()));
    framework.start();
  }

  @AfterEach
  void stop() throws Exception {
    framework.stop();
    framework.waitForStop(LONG.toMillis());
  }

  private ServiceRegistration<?> register(String type, Map<String, Object> properties) {
    return framework
        .getBundleContext()
        .registerService(
            type,
            new ServiceFactory<Object>() {
              @Override
              public Object getService(Bundle user, ServiceRegistration<Object> registration) {
                return new Object();
              }

              @Override
              public void ungetService(
                  Bundle user, ServiceRegistration<Object> registration, Object service) {}
            },
            FrameworkUtil.asDictionary(properties));
  }

  private ServiceRegistration<?> registerHome(String status) {
    return register(STORAGE, home(status));
  }

  private static Map<String, Object> home(String status) {
    return Map.of(
        "stillpoint.instance", "local",
        "stillpoint.status", status,
        "stillpoint.status.reason", "because.");
  }

  private void registerEngine() {
    register(ENGINE, Map.of());
    register(SERVING, Map.of("stillpoint.engine.serving", new String[] {"far", "local"}));
  }

  private void registerEndpoint() {
    register(
        ENDPOINT,
        Map.of("stillpoint.http.status", "LISTENING", "stillpoint.http.address", "http://a:1"));
  }

  private String await(Duration timeout) throws LaunchException, InterruptedException {
    return Readiness.await(
        framework.getBundleContext(),
        "local",
        new StartupProgress(Optional.of(timeout), line -> {}));
  }

  private CompletableFuture<String> awaitAsync() {
    return CompletableFuture.supplyAsync(() -> {
      try {
        return await(LONG);
      } catch (LaunchException | InterruptedException e) {
        throw new CompletionException(e);
      }
    });
  }

  @Test
  void returnsWhenAlreadyReady() throws Exception {
    registerHome("SERVING");
    registerEngine();
    registerEndpoint();

    assertEquals("http://a:1", await(SHORT));
  }

  @Test
  void waitsForServicesAndPropertyChanges() throws Exception {
    CompletableFuture<String> address = awaitAsync();
    ServiceRegistration<?> home = registerHome("CONNECTING");
    registerEndpoint();
    registerEngine();

    home.setProperties(FrameworkUtil.asDictionary(home("SERVING")));

    assertEquals("http://a:1", address.get(LONG.toSeconds(), TimeUnit.SECONDS));
  }

  @Test
  void failsImmediatelyWhenHomeFails() {
    CompletableFuture<String> address = awaitAsync();
    ServiceRegistration<?> home = registerHome("CONNECTING");
    home.setProperties(FrameworkUtil.asDictionary(home("FAILED")));

    CompletionException thrown = assertThrows(CompletionException.class, address::join);

    LaunchException failure = (LaunchException) thrown.getCause();
    assertEquals(ExitStatus.STORAGE, failure.status());
    assertEquals("the home instance 'local' has failed: because.", failure.getMessage());
  }

  private NotReadyException notReady() {
    return assertThrows(NotReadyException.class, () -> await(SHORT));
  }

  @Test
  void namesMissingComponentOnTimeout() {
    registerEndpoint();
    NotReadyException noHome = notReady();
    assertEquals(ExitStatus.STORAGE, noHome.status());
    assertTrue(
        noHome
            .getMessage()
            .startsWith(
                "not ready after 0 s: waiting for the home instance 'local', which no backend has"
                    + " registered"),
        noHome::getMessage);

    ServiceRegistration<?> home = registerHome("CONNECTING");
    assertTrue(
        notReady().getMessage().endsWith("'local', which is CONNECTING (because.)"),
        () -> notReady().getMessage());

    home.setProperties(FrameworkUtil.asDictionary(home("SERVING")));
    assertEquals(ExitStatus.FAILED, notReady().status());
    assertTrue(notReady().getMessage().contains("the engine"), () -> notReady().getMessage());

    // The backend and the engine are running, but the home instance is not admitted yet.
    register(ENGINE, Map.of());
    register(SERVING, Map.of("stillpoint.engine.serving", new String[] {"far"}));
    assertTrue(
        notReady().getMessage().endsWith("has not admitted the home instance 'local' yet"),
        () -> notReady().getMessage());
  }

  @Test
  void ignoresOtherInstances() {
    register(STORAGE, Map.of("stillpoint.instance", "archive", "stillpoint.status", "SERVING"));
    register(ENGINE, Map.of());
    registerEndpoint();

    assertTrue(notReady().getMessage().contains("no backend has registered"));
  }

  @Test
  void failsWhenFrameworkStops() throws Exception {
    CountDownLatch waits = new CountDownLatch(1);
    framework.getBundleContext().registerService(ListenerHook.class, new Listeners(waits), null);
    CompletableFuture<String> address = awaitAsync();
    waits.await();

    framework.stop();

    CompletionException thrown = assertThrows(CompletionException.class, address::join);

    assertEquals("stopped before it was ready", thrown.getCause().getMessage());
  }

  /** Signals once Readiness has registered its service listener. */
  private record Listeners(CountDownLatch registered) implements ListenerHook {
    @Override
    public void added(Collection<ListenerInfo> added) {
      if (added.stream().anyMatch(one -> String.valueOf(one.getFilter()).contains(ENGINE))) {
        registered.countDown();
      }
    }

    @Override
    public void removed(Collection<ListenerInfo> removed) {}
  }
}
