package io.stillpoint.system.dynamics;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.snapshot.EntryCursor;
import io.stillpoint.api.snapshot.TableSnapshot;
import io.stillpoint.api.storage.StorageEngine;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;

/**
 * Runs a shipped backend with the defect that its manifest names. {@link BundleJar} copies this
 * class into the bundle. Each constant is also a valid qualifier of a version.
 */
public final class DefectiveComponent {
  public static final String THROWS = "throws";

  /** Only for PostgreSQL. */
  public static final String STAYS_CONNECTING = "connecting";

  // These throw IllegalStateException from the method of that name.
  public static final String FAILS_COMMITS = "commit";
  public static final String FAILS_SNAPSHOTS = "openTableSnapshot";

  // These ignore interrupts, and last until BundleJar.endHangs.
  public static final String HANGS_STARTING = "hangsStarting";
  public static final String HANGS_STOPPING = "hangsStopping";
  public static final String ACTIVATOR_HANGS_STARTING = "activatorHangsStarting";
  public static final String ACTIVATOR_HANGS_STOPPING = "activatorHangsStopping";
  public static final String HANGS_OPENING = "hangsOpening";

  // An interrupt ends these. A database is opened on a thread of the bundle.
  public static final String SLEEPS_STARTING = "sleepsStarting";
  public static final String SLEEPS_STOPPING = "sleepsStopping";
  public static final String SLEEPS_OPENING = "sleepsOpening";

  /** Agrees with itself, but does not find the sort keys that other versions wrote. */
  public static final String RECODES_SORT_KEYS = "recodesSortKeys";

  /** Fails every range read with an {@code InternalException}. */
  public static final String FAILS_RANGES = "failsRanges";

  /** Orders each page of a partition by signed bytes. */
  public static final String WRONG_ORDER = "wrongOrder";

  /** Includes the upper bound of a range. */
  public static final String WRONG_BOUNDS = "wrongBounds";

  /** Takes the expectation of a write ID as met. */
  public static final String IGNORES_CONDITIONS = "ignoresConditions";

  /** Reports a mismatch, but applies the changes that precede it. */
  public static final String NOT_ATOMIC = "notAtomic";

  /** Acknowledges deletions of entries without applying them. */
  public static final String IGNORES_DELETES = "ignoresDeletes";

  /** Passes the compatibility check, but fails every third read or commit of users' tables. */
  public static final String FAILS_SOME_USER_CALLS = "failsSomeUserCalls";

  /** Like {@link #FAILS_SOME_USER_CALLS}, but claims that the database is unavailable. */
  public static final String FEIGNS_OUTAGES = "feignsOutages";

  /**
   * Passes the compatibility check, but throws a runtime exception from each range read of users'
   * tables.
   */
  public static final String FAILS_USER_SCANS = "failsUserScans";

  /**
   * The first deletion of a table lasts until {@link BundleJar#endHangs}, and then leaves the
   * table.
   */
  public static final String KEEPS_TABLES_SLOWLY = "keepsTablesSlowly";

  /** Like {@link #KEEPS_TABLES_SLOWLY}, but the deletion ends in a timeout. */
  public static final String DELETES_TIME_OUT = "deletesTimeOut";

  /** Changes one byte of each value over 100 KB that it commits. */
  public static final String DAMAGES_LARGE_VALUES = "damagesLargeValues";

  /** Ends every snapshot after 1,000 items. */
  public static final String ENDS_LONG_SNAPSHOTS = "endsLongSnapshots";

  /** Passes the compatibility check, but the snapshots of users' tables have no items. */
  public static final String EMPTIES_USER_SNAPSHOTS = "emptiesUserSnapshots";

  /** Answers each read and commit of users' tables 250 ms late. */
  public static final String SLOW = "slow";

  /** Connects at once, but describes no table for 21 seconds, as if overloaded. */
  public static final String JOINS_LATE = "joinsLate";

  static final String DEFECT_HEADER = "Defect";
  static final String COMPONENT_HEADER = "Defect-Component";

  /** The path at which the test wrote the jar. The next two files lie beside it. */
  static final String JAR_HEADER = "Defect-Jar";

  static final String STARTS_SUFFIX = ".starts";
  static final String RELEASE_SUFFIX = ".release";

  /** Records which processes start the bundle, and has the defects of an activator. */
  public static final class Activator implements BundleActivator {
    @Override
    public void start(BundleContext context) throws IOException {
      Files.writeString(
          Path.of(header(context, JAR_HEADER) + STARTS_SUFFIX),
          ProcessHandle.current().pid() + "\n",
          StandardOpenOption.CREATE,
          StandardOpenOption.APPEND);
      hangIf(ACTIVATOR_HANGS_STARTING, context);
    }

    @Override
    public void stop(BundleContext context) {
      hangIf(ACTIVATOR_HANGS_STOPPING, context);
    }
  }

  private final BundleContext context;
  private final String defect;
  private final AtomicBoolean hasDeleted = new AtomicBoolean();
  private final Object real;

  public DefectiveComponent(BundleContext context, Map<String, Object> configuration)
      throws ReflectiveOperationException {
    this.context = context;
    defect = header(context, DEFECT_HEADER);
    Map<String, Object> settings = new HashMap<>(configuration);
    if (defect.equals(THROWS)) {
      throw new IllegalStateException("planted defect");
    } else if (defect.equals(STAYS_CONNECTING)) {
      settings.put("port", "1");
    }
    hangIf(HANGS_STARTING, context);
    sleepIf(SLEEPS_STARTING);
    if (defect.equals(HANGS_OPENING) || defect.equals(SLEEPS_OPENING)) {
      new Thread(
              () -> {
                hangIf(HANGS_OPENING, context);
                sleepIf(SLEEPS_OPENING);
              },
              "opening")
          .start();
      real = null;
      return;
    }
    real =
        Class.forName(header(context, COMPONENT_HEADER))
            .getConstructor(BundleContext.class, Map.class)
            .newInstance(registeringDefectiveServices(), settings);
  }

  private Object registeringDefectiveServices() {
    return proxy(
        BundleContext.class,
        (proxy, method, arguments) -> {
          if (method.getName().equals("registerService")
              && arguments[0] instanceof Class<?> type
              && type.isInterface()) {
            arguments[1] = defective(type, arguments[1]);
          }
          return forward(context, method, arguments);
        });
  }

  private Object defective(Class<?> type, Object service) {
    if (defect.equals(RECODES_SORT_KEYS)) {
      return RecodedSortKeys.wrap(type, service);
    }
    Object target =
        type == StorageEngine.class
            ? proxy(type, new DefectiveStorage(defect, (StorageEngine) service))
            : service;
    return proxy(
        type,
        (proxy, method, arguments) -> {
          if (method.getName().equals(defect)) {
            throw new IllegalStateException("planted defect");
          } else if (defect.equals(KEEPS_TABLES_SLOWLY)
              && method.getName().equals("delete")
              && type == StorageEngine.class
              && !hasDeleted.getAndSet(true)) {
            hangIf(KEEPS_TABLES_SLOWLY, context);
            return Optional.empty();
          } else if (defect.equals(DELETES_TIME_OUT)
              && method.getName().equals("delete")
              && type == StorageEngine.class) {
            hangIf(DELETES_TIME_OUT, context);
            throw new TransientException("planted timeout");
          }
          Object result = forward(target, method, arguments);
          if (result instanceof TableSnapshot snapshot) {
            if (defect.equals(ENDS_LONG_SNAPSHOTS)) {
              return endingAfter(new AtomicInteger(1_000), TableSnapshot.class, snapshot);
            } else if (defect.equals(EMPTIES_USER_SNAPSHOTS)
                && snapshot.table().account().matches("[0-9]+")) {
              return endingAfter(new AtomicInteger(), TableSnapshot.class, snapshot);
            }
          }
          return result;
        });
  }

  /** Wraps a snapshot and its cursors. */
  private static Object endingAfter(AtomicInteger left, Class<?> type, Object target) {
    return proxy(
        type,
        (proxy, method, arguments) -> {
          if (method.getName().equals("next") && left.getAndDecrement() <= 0) {
            return null;
          }
          Object result = forward(target, method, arguments);
          return result instanceof EntryCursor
              ? endingAfter(left, EntryCursor.class, result)
              : result;
        });
  }

  void deactivate() throws ReflectiveOperationException {
    hangIf(HANGS_STOPPING, context);
    sleepIf(SLEEPS_STOPPING);
    if (real == null) {
      return;
    }
    Method deactivate = real.getClass().getSuperclass().getDeclaredMethod("deactivate");
    deactivate.setAccessible(true);
    deactivate.invoke(real);
  }

  private void sleepIf(String sleeping) {
    while (defect.equals(sleeping) && !Thread.interrupted()) {
      LockSupport.park();
    }
  }

  private static void hangIf(String defect, BundleContext context) {
    if (!header(context, DEFECT_HEADER).equals(defect)) {
      return;
    }
    Path release = Path.of(header(context, JAR_HEADER) + RELEASE_SUFFIX);
    while (!Files.exists(release) && Files.exists(release.getParent())) {
      Thread.interrupted();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
    }
  }

  private static String header(BundleContext context, String name) {
    return context.getBundle().getHeaders("").get(name);
  }

  static Object proxy(Class<?> type, InvocationHandler handler) {
    return Proxy.newProxyInstance(
        DefectiveComponent.class.getClassLoader(), new Class<?>[] {type}, handler);
  }

  static Object forward(Object target, Method method, Object[] arguments) throws Throwable {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
