package io.stillpoint.engine.backend;

import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceReference;

/** Tests out-of-order service events, which occur during startup. */
@Tag("RT-1")
@Timeout(30)
class ServiceEventsTest {
  private static final String STATUS = "status";

  private final List<String> received = new ArrayList<>();
  private final ServiceEvents<String> events =
      new ServiceEvents<>(
          (service, properties) -> received.add("arrived " + properties.get(STATUS)),
          (service, properties) -> received.add("changed " + properties.get(STATUS)),
          service -> received.add("left"));

  @Test
  void mergesEarlyUpdateIntoBind() {
    Map<String, Object> properties = new ConcurrentHashMap<>();
    properties.put(STATUS, "CONNECTING");
    ServiceReference<String> reference = reference(properties, () -> {});
    properties.put(STATUS, "SERVING");
    events.update("service", reference);
    events.bind("service", reference);
    assertEquals(List.of("arrived SERVING"), received);
  }

  @Test
  void deliversConcurrentUpdateAfterBind() throws Exception {
    Map<String, Object> properties = new ConcurrentHashMap<>();
    properties.put(STATUS, "CONNECTING");
    CountDownLatch reading = new CountDownLatch(1);
    CountDownLatch changing = new CountDownLatch(1);
    ServiceReference<String> reference =
        reference(
            properties,
            () -> {
              reading.countDown();
              await(changing);
            });
    CompletableFuture<Void> arrival =
        CompletableFuture.runAsync(() -> events.bind("service", reference));
    await(reading);
    properties.put(STATUS, "SERVING");
    changing.countDown();
    events.update("service", reference);
    arrival.get(10, TimeUnit.SECONDS);
    assertEquals("changed SERVING", received.get(received.size() - 1));
    assertEquals(2, received.size(), received::toString);
  }

  @Test
  void ignoresBindAfterEarlyUnbind() {
    ServiceReference<String> reference = reference(new ConcurrentHashMap<>(), () -> {});
    events.unbind("service", reference);
    events.bind("service", reference);
    assertEquals(List.of(), received);
  }

  @Test
  void rebindsWithNewReference() {
    ServiceReference<String> first = reference(new ConcurrentHashMap<>(), () -> {});
    events.bind("service", first);
    events.unbind("service", first);
    events.bind("service", reference(new ConcurrentHashMap<>(), () -> {}));
    assertEquals(List.of("arrived null", "left", "arrived null"), received);
  }

  /** Creates a reference that runs {@code afterFirstRead} after its properties are first copied. */
  @SuppressWarnings("unchecked")
  private static ServiceReference<String> reference(
      Map<String, Object> properties, Runnable afterFirstRead) {
    CountDownLatch first = new CountDownLatch(1);
    return (ServiceReference<String>)
        Proxy.newProxyInstance(
            ServiceEventsTest.class.getClassLoader(),
            new Class<?>[] {ServiceReference.class},
            (proxy, method, arguments) ->
                switch (method.getName()) {
                  case "getProperties" -> {
                    Map<String, Object> read = Map.copyOf(properties);
                    if (first.getCount() > 0) {
                      first.countDown();
                      afterFirstRead.run();
                    }
                    yield FrameworkUtil.asDictionary(read);
                  }
                  case "hashCode" -> System.identityHashCode(proxy);
                  case "equals" -> proxy == arguments[0];
                  default -> throw new AssertionError("not expected: " + method);
                });
  }
}
