package io.stillpoint.http.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.server.net.HostNames;
import io.stillpoint.support.concurrent.Failures;
import java.lang.ref.WeakReference;
import java.net.URI;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests that a stopped server does not retain its class loader, so bundle updates do not leak. */
@Timeout(60)
class UnloadTest {
  /** Exposes only the JDK and the packages that the bundle imports. */
  private static final class Imports extends ClassLoader {
    Imports() {
      super(null);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
      if (name.startsWith("io.stillpoint.engine.")
          || name.startsWith("io.stillpoint.api.")
          || name.startsWith("io.stillpoint.listener.")
          || name.startsWith("io.netty.")
          || name.startsWith("org.slf4j.")
          || name.startsWith("javax.net.ssl.")) {
        return UnloadTest.class.getClassLoader().loadClass(name);
      }
      throw new ClassNotFoundException(name);
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      return name.startsWith("java.") ? super.loadClass(name, resolve) : findClass(name);
    }
  }

  private static URL[] bundleClassPath() {
    return new URL[] {
      HttpServer.class.getProtectionDomain().getCodeSource().getLocation(),
      Failures.class.getProtectionDomain().getCodeSource().getLocation(),
      HostNames.class.getProtectionDomain().getCodeSource().getLocation()
    };
  }

  @Test
  @Tag("RT-4")
  void releasesClassLoaderAfterClose() throws Exception {
    TestEngine engine = new TestEngine();
    WeakReference<ClassLoader> bundle = serveOnce(engine);
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (bundle.get() != null && System.nanoTime() < deadline) {
      System.gc();
      Thread.onSpinWait();
    }
    assertNull(bundle.get(), "something still refers to the server's classes after 20 s");
  }

  /** Runs a server in a separate method, so that no local variable of the test retains it. */
  private static WeakReference<ClassLoader> serveOnce(TestEngine engine) throws Exception {
    try (URLClassLoader bundle = new URLClassLoader(bundleClassPath(), new Imports())) {
      Class<?> settingsClass = bundle.loadClass("io.stillpoint.http.config.Settings");
      Class<?> serverClass = bundle.loadClass(HttpServer.class.getName());
      assertNotSame(HttpServer.class, serverClass);
      UnaryOperator<String> none = key -> null;
      Object settings =
          settingsClass
              .getMethod("of", Map.class, UnaryOperator.class)
              .invoke(null, Map.of("port", 0), none);
      Supplier<RequestHandler> handler = () -> engine;
      Object serving = bundle.loadClass(Phase.class.getName()).getField("SERVING").get(null);
      Supplier<?> phase = () -> serving;
      Object server =
          serverClass
              .getConstructor(settingsClass, Supplier.class, Supplier.class)
              .newInstance(settings, handler, phase);
      URI address = (URI) serverClass.getMethod("address").invoke(server);
      try (RawClient client = new RawClient(address)) {
        assertEquals("{}", client.call(RawClient.post("Echo", "{}")).text());
        client.send(RawClient.post("Wait", "x".repeat(100_000)));
        // Respond from a thread that outlives the server.
        engine.next().respond("{\"a\":1}");
        assertEquals("{\"a\":1}", client.read().text());
      }
      serverClass.getMethod("close").invoke(server);
      return new WeakReference<>(bundle);
    }
  }
}
