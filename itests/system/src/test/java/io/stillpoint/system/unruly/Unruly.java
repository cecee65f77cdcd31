package io.stillpoint.system.unruly;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.vendor.MemoryStorage;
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
 * Registers one instance, and a service that takes orders. What it does at its start and stop is in
 * its manifest, since nobody could tell it by then.
 */
public final class Unruly implements BundleActivator {
  /** Manifest headers. */
  static final String INSTANCE = "Unruly-Instance";

  static final String HABIT = "Unruly-Habit";

  /** A habit that needs a class, which no other bundle has. */
  static final String KEEPS_A_THREAD = "keeps a thread";

  /** A system property that lets the stubborn go, once nobody looks any more. */
  public static final String GO = "stillpoint.unruly.go";

  private static final long LOOK_NANOS = 20_000_000;

  private String habit;

  @Override
  public void start(BundleContext context) {
    Dictionary<String, String> headers = context.getBundle().getHeaders();
    String instance = headers.get(INSTANCE);
    habit = String.valueOf(headers.get(HABIT));
    if (habit.equals("throws in activation")) {
      throw new IllegalStateException("unruly by order");
    }
    if (habit.equals(KEEPS_A_THREAD)) {
      new StayingThread().start();
    }
    MemoryStorage storage = new MemoryStorage();
    Faults faults = new Faults();
    Dictionary<String, Object> properties = properties(instance);
    context.registerService(
        SnapshotEngine.class, faults.around(SnapshotEngine.class, storage.snapshots()), properties);
    ServiceRegistration<StorageEngine> registered =
        context.registerService(
            StorageEngine.class, faults.around(StorageEngine.class, storage), properties);
    Consumer<String> orders =
        order -> {
          if (order.equals("unregister")) {
            registered.unregister();
          } else if (order.startsWith("log ")) {
            flood(Integer.parseInt(order.substring("log ".length())));
          } else {
            faults.order(order);
          }
        };
    context.registerService(Consumer.class, orders, properties);
  }

  private static void flood(int lines) {
    for (int i = 0; i < lines; i++) {
      LoggerFactory.getLogger(Unruly.class).warn("unruly line {}", i);
    }
  }

  private Dictionary<String, Object> properties(String instance) {
    Map<String, Object> properties = new HashMap<>();
    properties.put(BackendProperties.INSTANCE, instance);
    properties.put(BackendProperties.BACKEND, "unruly");
    properties.put(
        BackendProperties.CONTRACT,
        habit.equals("wrong contract") ? "0.7" : BackendProperties.CONTRACT_VERSION);
    properties.put(BackendProperties.STATUS, "SERVING");
    properties.put(BackendProperties.CONCURRENCY, 16);
    properties.put(BackendProperties.PERMITS, 4);
    properties.put(BackendProperties.SLOTS, 4);
    properties.put(BackendProperties.UPDATE_MODE, "OVERLAPPING");
    // As if there were a database: what it has is no test's concern.
    properties.put(BackendProperties.DURABLE, true);
    properties.put(BackendProperties.SCAN_ORDER, "KEY");
    return FrameworkUtil.asDictionary(properties);
  }

  /** Whoever interrupts it. */
  static void stay() {
    while (!Boolean.getBoolean(GO)) {
      boolean unused = Thread.interrupted();
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  @Override
  public void stop(BundleContext context) {
    if (habit.equals("blocks in deactivation")) {
      stay();
    }
    if (habit.equals("throws in deactivation")) {
      throw new IllegalStateException("unruly by order");
    }
  }
}
