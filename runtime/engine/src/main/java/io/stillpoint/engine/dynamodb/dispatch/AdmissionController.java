package io.stillpoint.engine.dynamodb.dispatch;

import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead.Ticket;
import io.stillpoint.engine.backend.Bulkhead.User;
import io.stillpoint.engine.backend.Gate;
import io.stillpoint.engine.backend.RequestSuspension;
import io.stillpoint.engine.backend.RequestSuspensions;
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
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits a call to the bulkhead of each instance it accesses, or parks it while one of those
 * instances is suspended for a bundle update. Thread-safe.
 */
final class AdmissionController {
  private static final long MAX_UNRESERVED_BYTES = 64 * 1024;

  private final BackendDirectory backends;
  private final RequestSuspensions suspensions;
  private final TableAccess access;
  private final Supplier<String> home;
  private final Executor starter;
  private final Gate gate = new Gate();

  /**
   * Creates a controller.
   *
   * @param home supplies the name of the home instance, which admits calls whose tables are unknown
   * @param starter continues a call that had to wait for a ticket
   */
  AdmissionController(
      BackendDirectory backends,
      RequestSuspensions suspensions,
      TableAccess access,
      Supplier<String> home,
      Executor starter) {
    this.backends = backends;
    this.suspensions = suspensions;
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
   * Acquires a ticket from each instance that a call accesses. Does not block. Throws or fails with
   * SERVICE_UNAVAILABLE if an instance is overloaded or the engine is stopping.
   *
   * @param size the size of the request in bytes, which counts toward the limits on parked and
   *     waiting calls
   * @return the tickets to pass to {@link #release}
   */
  CompletionStage<List<Ticket>> admit(String account, String operation, Call call, long size) {
    SortedSet<String> instances = instances(account, call);
    RequestSuspension suspension = findSuspension(instances);
    if (suspension != null) {
      CompletableFuture<Void> resumed = new CompletableFuture<>();
      if (suspension.park(() -> resumed.complete(null), size)) {
        return resumed.thenCompose(ended -> admit(account, operation, call, size));
      }
    }
    // A small request has no reservation, and its size omits its parsed copies.
    long bytes = Math.max(size, Math.min(4 * size, MAX_UNRESERVED_BYTES));
    User user = new User(account, tableNames(call), operation);
    return enter(instances, instance -> backends.bulkhead(instance).enter(user, bytes))
        .thenCompose(entered -> {
          // Check again: a suspension that began in between may have drained without this call.
          if (findSuspension(instances) == null) {
            return Stages.completed(entered);
          }
          release(entered);
          return admit(account, operation, call, size);
        });
  }

  /** A combination of tables counts as a table, so that a locked one does not hold up the rest. */
  private static String tableNames(Call call) {
    List<TableRef> tables = call.tables();
    return tables.size() == 1
        ? tables.get(0).name()
        : String.join(",", tables.stream().map(TableRef::name).distinct().sorted().toList());
  }

  private @Nullable RequestSuspension findSuspension(SortedSet<String> instances) {
    for (String instance : instances) {
      RequestSuspension suspension = suspensions.find(instance);
      if (suspension != null) {
        return suspension;
      }
    }
    return null;
  }

  private CompletionStage<List<Ticket>> enter(
      SortedSet<String> instances, Function<String, CompletableFuture<Ticket>> acquire) {
    if (!gate.tryEnter()) {
      throw WorkerPool.shutdownError();
    }
    List<Ticket> entered = new ArrayList<>(instances.size());
    // All calls enter in name order, so they cannot deadlock.
    return Stages.call(() -> enter(instances.iterator(), acquire, entered))
        .whenComplete((all, failure) -> {
          if (failure != null) {
            release(entered);
          }
        });
  }

  private CompletionStage<List<Ticket>> enter(
      Iterator<String> remaining,
      Function<String, CompletableFuture<Ticket>> acquire,
      List<Ticket> entered) {
    if (!remaining.hasNext()) {
      return Stages.completed(entered);
    }
    CompletableFuture<Void> ticket = acquire.apply(remaining.next()).thenAccept(entered::add);
    return ticket.isDone()
        ? ticket.thenCompose(held -> enter(remaining, acquire, entered))
        : ticket.thenComposeAsync(held -> enter(remaining, acquire, entered), starter);
  }

  private void release(List<Ticket> entered) {
    release(entered, () -> {});
  }

  /**
   * Releases the tickets and then sends the response. Shutdown waits for {@code respond} to return.
   */
  void release(List<Ticket> entered, Runnable respond) {
    entered.forEach(Ticket::release);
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
