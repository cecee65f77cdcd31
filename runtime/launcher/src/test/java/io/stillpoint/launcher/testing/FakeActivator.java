package io.stillpoint.launcher.testing;

import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;

/**
 * Registers the stub services that a {@link FakeBundle}'s manifest describes. The launcher reads
 * only interface names and service properties.
 */
public final class FakeActivator implements BundleActivator {
  @Override
  public void start(BundleContext context) throws InterruptedException {
    Dictionary<String, String> headers = context.getBundle().getHeaders();
    register(context, headers, FakeBundle.HOME, "io.stillpoint.api.storage.StorageEngine");
    register(context, headers, FakeBundle.ENGINE, "io.stillpoint.engine.request.RequestHandler");
    register(context, headers, FakeBundle.ENGINE, "io.stillpoint.engine.admin.ServingInstances");
    register(context, headers, FakeBundle.ENDPOINT, "io.stillpoint.http.Endpoint");
    print(context, FakeBundle.START_LINE);
    block(context, FakeBundle.START_BLOCKS);
    String thrown = headers.get(FakeBundle.THROWS);
    if (thrown != null) {
      throw new IllegalStateException(thrown);
    }
  }

  /**
   * Registers a service whose properties are the header's semicolon-separated {@code name=value}
   * pairs.
   */
  private static void register(
      BundleContext context, Dictionary<String, String> headers, String header, String type) {
    String value = headers.get(header);
    if (value == null) {
      return;
    }
    Map<String, Object> properties = new HashMap<>();
    for (String property : value.split(";", -1)) {
      int equals = property.indexOf('=');
      properties.put(property.substring(0, equals), property.substring(equals + 1));
    }
    // A factory avoids the framework's check that the object implements the interface.
    context.registerService(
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

  @Override
  public void stop(BundleContext context) throws InterruptedException {
    print(context, FakeBundle.STOP_LINE);
    block(context, FakeBundle.STOP_BLOCKS);
  }

  private static void block(BundleContext context, String header) throws InterruptedException {
    if (context.getBundle().getHeaders().get(header) != null) {
      new CountDownLatch(1).await();
    }
  }

  private static void print(BundleContext context, String header) {
    String line = context.getBundle().getHeaders().get(header);
    if (line != null) {
      System.out.println(line);
    }
  }
}
