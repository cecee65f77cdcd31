package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.Gate;
import io.stillpoint.engine.backend.RequestSuspension;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Stages;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits a call to the bulkhead of each instance it accesses, or parks it while one of those
 * instances is suspended for a bundle update. Thread-safe.
 */
final class AdmissionController {
  private final BackendDirectory backends;
  private final TableAccess access;
  private final Supplier<String> home;
  private final Executor starter;
  private final Gate gate = new Gate();

  /**
   * Creates a controller.
   *
   * @param home supplies the name of the home instance, which admits calls whose tables are unknown
   * @param starter continues a call that had to wait for a permit
   */
  AdmissionController(
      BackendDirectory backends, TableAccess access, Supplier<String> home, Executor starter) {
    this.backends = backends;
    this.access = access;
    this.home = home;
    this.starter = starter;
  }

  /**
   * Returns the instance to which metrics attribute a call, or an empty string if its table has no
   * route.
   */
  String firstInstance(String account, Call call) {
    List<TableRef> tables = call.tables().isEmpty() ? call.resources() : call.tables();
    return tables.isEmpty()
        ? home.get()
        : Objects.requireNonNullElse(access.expectedInstance(account, tables.get(0)), "");
  }

  private SortedSet<String> instances(String account, Call call) {
    SortedSet<String> instances = new TreeSet<>();
    for (TableRef table : call.tables()) {
      String expected = access.expectedInstance(account, table);
      instances.add(expected == null ? home.get() : expected);
    }
    if (instances.isEmpty()) {
      instances.add(home.get());
    }
    return instances;
  }

  /**
   * Acquires a permit from each instance that a call accesses. Does not block. Throws or fails with
   * SERVICE_UNAVAILABLE if an instance is overloaded or the engine is stopping.
   *
   * @param size the size of the request in bytes, which counts toward the limit on parked calls
   * @return the bulkheads to pass to {@link #release}
   */
  CompletionStage<List<Bulkhead>> admit(String account, Call call, long size) {
    SortedSet<String> instances = instances(account, call);
    RequestSuspension suspension = findSuspension(instances);
    if (suspension != null) {
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      if (suspension.park(() -> resumed.complete(null), size)) {
        return resumed.thenCompose(ended -> admit(account, call, size));
      }
    }
    return enter(instances)
        .thenCompose(
            entered -> {
              // Check again: a suspension that began in between may have drained without this call.
              if (findSuspension(instances) == null) {
                return Stages.completed(entered);
              }
              release(entered);
              return admit(account, call, size);
            });
  }

  private @Nullable RequestSuspension findSuspension(SortedSet<String> instances) {
    for (String instance : instances) {
      RequestSuspension suspension = backends.suspensions().find(instance);
      if (suspension != null) {
        return suspension;
      }
    }
    return null;
  }

  private CompletionStage<List<Bulkhead>> enter(SortedSet<String> instances) {
    if (!gate.tryEnter()) {
      throw WorkerPool.shutdownError();
    }
    List<Bulkhead> entered = new ArrayList<>(instances.size());
    // All calls enter in name order, so they cannot deadlock.
    return Stages.call(() -> enter(instances.iterator(), entered))
        .whenComplete(
            (all, failure) -> {
              if (failure != null) {
                release(entered);
              }
            });
  }

  private CompletionStage<List<Bulkhead>> enter(
      Iterator<String> remaining, List<Bulkhead> entered) {
    if (!remaining.hasNext()) {
      return Stages.completed(entered);
    }
    Bulkhead bulkhead = backends.bulkhead(remaining.next());
    CompletableFuture<Void> permit = bulkhead.enter().thenRun(() -> entered.add(bulkhead));
    return permit.isDone()
        ? permit.thenCompose(held -> enter(remaining, entered))
        : permit.thenComposeAsync(held -> enter(remaining, entered), starter);
  }

  private void release(List<Bulkhead> entered) {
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
