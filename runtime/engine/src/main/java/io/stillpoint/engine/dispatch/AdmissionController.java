package io.stillpoint.engine.dispatch;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.Gate;
import io.stillpoint.engine.backend.RequestSuspension;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.model.TableRef;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Admits a call to the bulkhead of each instance it accesses, or parks it while one of those
 * instances is suspended for a bundle update. Thread-safe.
 */
final class AdmissionController {
  private final BackendDirectory backends;
  private final TableAccess access;
  private final Supplier<String> home;
  private final Gate gate = new Gate();

  /**
   * Creates a controller.
   *
   * @param home supplies the name of the home instance, which admits calls whose tables are not
   *     cached
   */
  AdmissionController(BackendDirectory backends, TableAccess access, Supplier<String> home) {
    this.backends = backends;
    this.access = access;
    this.home = home;
  }

  /**
   * Returns the instance to which metrics attribute a call, or an empty string if its table has no
   * route.
   */
  String firstInstance(String account, Call call) {
    List<TableRef> tables = call.tables();
    return tables.isEmpty()
        ? home.get()
        : Objects.requireNonNullElse(access.cachedInstance(account, tables.get(0)), "");
  }

  private SortedSet<String> instances(String account, Call call) {
    SortedSet<String> instances = new TreeSet<>();
    for (TableRef table : call.tables()) {
      String cached = access.cachedInstance(account, table);
      instances.add(cached == null ? home.get() : cached);
    }
    if (instances.isEmpty()) {
      instances.add(home.get());
    }
    return instances;
  }

  /**
   * Acquires a permit from each instance that a call accesses.
   *
   * @param size the size of the request in bytes, which counts toward the limit on parked calls
   * @param resume restarts the call if it is parked
   * @return the bulkheads to pass to {@link #release}, or null if the call was parked
   * @throws io.stillpoint.engine.backend.OverloadException if a bulkhead is full
   * @throws io.stillpoint.engine.error.ServiceException SERVICE_UNAVAILABLE if the engine is
   *     stopping
   */
  List<Bulkhead> admit(
      String account, Call call, long size, RequestSuspension.ParkedRequest resume) {
    SortedSet<String> instances = instances(account, call);
    while (true) {
      RequestSuspension suspension = findSuspension(instances);
      if (suspension == null) {
        List<Bulkhead> entered = admit(instances);
        // Check again: a suspension that began in between may have drained without seeing this
        // call.
        suspension = findSuspension(instances);
        if (suspension == null) {
          return entered;
        }
        release(entered);
      }
      if (suspension.park(resume, size)) {
        return null;
      }
    }
  }

  private RequestSuspension findSuspension(SortedSet<String> instances) {
    for (String instance : instances) {
      RequestSuspension suspension = backends.suspensions().find(instance);
      if (suspension != null) {
        return suspension;
      }
    }
    return null;
  }

  private List<Bulkhead> admit(SortedSet<String> instances) {
    if (!gate.tryEnter()) {
      throw WorkerPool.shutdownError();
    }
    List<Bulkhead> entered = new ArrayList<>(instances.size());
    try {
      for (String instance : instances) {
        Bulkhead bulkhead = backends.bulkhead(instance);
        bulkhead.enter();
        entered.add(bulkhead);
      }
      return entered;
    } catch (RuntimeException e) {
      release(entered);
      throw e;
    }
  }

  void release(List<Bulkhead> entered) {
    release(entered, () -> {});
  }

  /**
   * Releases the permits and then sends the response. Shutdown waits for {@code respond} to return.
   */
  void release(List<Bulkhead> entered, Runnable respond) {
    entered.forEach(Bulkhead::exit);
    try {
      respond.run();
    } finally {
      gate.exit();
    }
  }

  /** Rejects all further calls. */
  void close() {
    gate.close();
  }

  /** Waits for admitted calls to finish after {@link #close}. Returns false on timeout. */
  boolean awaitEmpty(long timeout, TimeUnit unit) throws InterruptedException {
    return gate.awaitEmpty(timeout, unit);
  }
}
