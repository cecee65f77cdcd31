package io.stillpoint.cassandra.tck;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.cassandra.cql.Request;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds back chosen requests of one instance, so that a test decides whether and when they and
 * their replies arrive.
 */
final class FaultyNetwork implements Interceptor {
  /** The encoded size of a commit row's list without batches. */
  private static final int EMPTY_LIST_BYTES = 5;

  /** A request that has not reached Cassandra, and whose sender is waiting. */
  record Held(
      Request request,
      Supplier<CompletableFuture<AsyncResultSet>> send,
      CompletableFuture<AsyncResultSet> reply) {
    /** Lets Cassandra execute the request, without telling the sender. */
    AsyncResultSet deliver() {
      return send.get().join();
    }

    void resume() {
      reply.complete(deliver());
    }

    /** Tells the sender that the connection was lost. */
    void fail() {
      reply.completeExceptionally(new IOException("injected fault"));
    }
  }

  private final Map<String, CompletableFuture<Held>> traps = new ConcurrentHashMap<>();

  private final Map<String, Integer> counts = new ConcurrentHashMap<>();

  private volatile boolean disconnected;

  /** Returns the number of requests so far with the given statement name. */
  int count(String name) {
    return counts.getOrDefault(name, 0);
  }

  /** Discards all later requests. Those already held can still be delivered. */
  void disconnect() {
    disconnected = true;
  }

  /** Holds the next request with the given statement name, other than a heartbeat. */
  CompletableFuture<Held> hold(String name) {
    CompletableFuture<Held> trap = new CompletableFuture<>();
    traps.put(name, trap);
    return trap.orTimeout(60, TimeUnit.SECONDS);
  }

  @Override
  public CompletableFuture<AsyncResultSet> intercept(
      Request request, Supplier<CompletableFuture<AsyncResultSet>> send) {
    if (disconnected) {
      return new CompletableFuture<>();
    }
    String name = request.statement().name();
    counts.merge(name, 1, Integer::sum);
    boolean heartbeat =
        name.equals("decide")
            && ((Bytes) request.parts().get(0).values().get(1)).length() == EMPTY_LIST_BYTES;
    CompletableFuture<Held> trap = heartbeat ? null : traps.remove(name);
    if (trap == null) {
      return send.get();
    }
    Held held = new Held(request, send, new CompletableFuture<>());
    trap.complete(held);
    return held.reply();
  }
}
