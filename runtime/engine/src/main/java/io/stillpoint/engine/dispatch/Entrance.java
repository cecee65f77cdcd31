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
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Lets calls into the bulkheads of the instances that they go to, or parks them. Thread safe. */
final class Entrance {
  private final BackendDirectory backends;
  private final TableAccess access;
  private final Supplier<String> home;
  private final Gate gate = new Gate();

  /**
   * @param home the name of the home instance, where a table's name is looked up
   */
  Entrance(BackendDirectory backends, TableAccess access, Supplier<String> home) {
    this.backends = backends;
    this.access = access;
    this.home = home;
  }

  private SortedSet<String> instances(String account, Call call) {
    SortedSet<String> instances = new TreeSet<>();
    for (TableRef table : call.tables()) {
      String known = access.knownInstance(account, table);
      instances.add(known == null ? home.get() : known);
    }
    if (instances.isEmpty()) {
      instances.add(home.get());
    }
    return instances;
  }

  /**
   * Takes a place of each instance that a call goes to.
   *
   * @param size of the request, in bytes
   * @param later begins the call again
   * @return what the caller owes a {@link #leave}; null if it is parked, since calls of one of them
   *     are kept back
   * @throws io.stillpoint.engine.backend.OverloadException if there is no place
   * @throws io.stillpoint.engine.error.ServiceException SERVICE_UNAVAILABLE if the engine is
   *     stopping
   */
  List<Bulkhead> enter(
      String account, Call call, long size, RequestSuspension.ParkedRequest later) {
    SortedSet<String> instances = instances(account, call);
    while (true) {
      RequestSuspension hold = holdOf(instances);
      if (hold == null) {
        List<Bulkhead> entered = enter(instances);
        // Once more: whoever keeps calls back counts those inside after the hold has begun.
        hold = holdOf(instances);
        if (hold == null) {
          return entered;
        }
        leave(entered);
      }
      if (hold.park(later, size)) {
        return null;
      }
    }
  }

  private RequestSuspension holdOf(SortedSet<String> instances) {
    for (String instance : instances) {
      RequestSuspension hold = backends.suspensions().find(instance);
      if (hold != null) {
        return hold;
      }
    }
    return null;
  }

  private List<Bulkhead> enter(SortedSet<String> instances) {
    if (!gate.tryEnter()) {
      throw WorkerPool.stopping();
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
      leave(entered);
      throw e;
    }
  }

  void leave(List<Bulkhead> entered) {
    leave(entered, () -> {});
  }

  /**
   * Gives the places back, then answers.
   *
   * @param answer counts as under way: whoever stops the engine waits for answers too
   */
  void leave(List<Bulkhead> entered, Runnable answer) {
    entered.forEach(Bulkhead::exit);
    try {
      answer.run();
    } finally {
      gate.exit();
    }
  }

  /** Lets no more calls in. */
  void close() {
    gate.close();
  }

  /** Waits for the last call after {@link #close}; whether there is none. */
  boolean awaitEmpty(long timeout, TimeUnit unit) throws InterruptedException {
    return gate.awaitEmpty(timeout, unit);
  }
}
