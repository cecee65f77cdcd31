package io.stillpoint.system.faulty;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.support.embedded.EmbeddedStorage;
import io.stillpoint.vendor.MemoryStore;
import java.util.Dictionary;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.LoggerFactory;

/**
 * Registers a backend instance and a service through which tests select a fault. Start and stop
 * faults are selected in the manifest, because that service is not available then.
 */
public final class FaultyBackend implements BundleActivator {
  /** The manifest header that names the instance. */
  static final String INSTANCE = "Faulty-Instance";

  static final String LIFECYCLE_FAULT = "Faulty-Lifecycle";

  /** The lifecycle fault that starts a {@link LeakedThread}. */
  static final String LEAKS_THREAD = "leaks a thread";

  /** The system property that releases blocked threads when the tests finish. */
  public static final String RELEASE = "stillpoint.faulty.release";

  private static final long POLL_NANOS = 20_000_000;

  private String lifecycleFault;

  @Override
  public void start(BundleContext context) throws ReflectiveOperationException {
    Dictionary<String, String> headers = context.getBundle().getHeaders();
    String instance = headers.get(INSTANCE);
    lifecycleFault = String.valueOf(headers.get(LIFECYCLE_FAULT));
    if (lifecycleFault.equals("throws in activation")) {
      throw new IllegalStateException("injected fault");
    }
    if (lifecycleFault.equals(LEAKS_THREAD)) {
      // By name, because the server rejects the other jars if they refer to a class that they lack.
      Class.forName(getClass().getPackageName() + ".LeakedThread")
          .asSubclass(Thread.class)
          .getDeclaredConstructor()
          .newInstance()
          .start();
    }
    EmbeddedStorage storage = EmbeddedStorage.nonDurable(new MemoryStore());
    Faults faults = new Faults();
    Dictionary<String, Object> properties = properties(instance);
    context.registerService(
        SnapshotEngine.class, faults.wrap(SnapshotEngine.class, storage.snapshots()), properties);
    ServiceRegistration<StorageEngine> registered =
        context.registerService(
            StorageEngine.class, faults.wrap(StorageEngine.class, storage), properties);
    Consumer<String> control =
        fault -> {
          if (fault.equals("unregister")) {
            registered.unregister();
          } else if (fault.startsWith("log ")) {
            flood(Integer.parseInt(fault.substring("log ".length())));
          } else {
            faults.inject(fault);
          }
        };
    context.registerService(Consumer.class, control, properties);
  }

  private static void flood(int lines) {
    for (int i = 0; i < lines; i++) {
      LoggerFactory.getLogger(FaultyBackend.class).warn("faulty line {}", i);
    }
  }

  private Dictionary<String, Object> properties(String instance) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(BackendProperties.INSTANCE, instance);
    properties.put(BackendProperties.BACKEND, "faulty");
    properties.put(
        BackendProperties.CONTRACT,
        lifecycleFault.equals("wrong contract") ? "0.7" : BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.STATUS, "SERVING");
    properties.put(BackendProperties.CONCURRENCY, 16);
    properties.put(BackendProperties.PERMITS, 4);
    properties.put(BackendProperties.SLOTS, 4);
    properties.put(BackendProperties.UPDATE_MODE, "OVERLAPPING");
    // Claim durability so that the server allows updates. No test depends on the data surviving.
    properties.put(BackendProperties.DURABLE, true);
    properties.put(BackendProperties.SCAN_ORDER, "KEY");
    return FrameworkUtil.asDictionary(properties);
  }

  /** Blocks until {@link #RELEASE} is set, ignoring interrupts. */
  static void blockUntilReleased() {
    while (!Boolean.getBoolean(RELEASE)) {
      boolean unused = Thread.interrupted();
      LockSupport.parkNanos(POLL_NANOS);
    }
  }

  @Override
  public void stop(BundleContext context) {
    if (lifecycleFault.equals("blocks in deactivation")) {
      blockUntilReleased();
    }
    if (lifecycleFault.equals("throws in deactivation")) {
      throw new IllegalStateException("injected fault");
    }
  }
}
