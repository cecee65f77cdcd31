package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import io.netty.util.concurrent.FastThreadLocal;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Gauge;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.ResultLimit;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.concurrent.Wait;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Executes requests on one keyspace. Thread-safe.
 *
 * <p>Every failure is a {@link TransientException}, but <em>a failed write may have been applied or
 * may still be</em>. A caller whose write is a commit point must determine the outcome or report it
 * as unknown.
 */
public final class Database implements AutoCloseable {
  /** The number of requests that one call keeps in flight. */
  private static final int WINDOW = 32;

  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(1), Duration.ofMillis(32));
  private static final Retry CONTENTION = Retry.onResult().withBackoff(BACKOFF);
  private static final Duration MIN_DRIVER_TIMEOUT = Duration.ofMillis(100);
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

  private record StatementKey(Cql statement, String table) {}

  private final String threadName;
  private final String keyspace;
  private final CqlSession session;
  private final Interceptor interceptor;
  private final Map<StatementKey, CompletableFuture<PreparedStatement>> prepared =
      new ConcurrentHashMap<>();
  private final Set<CompletableFuture<?>> inFlight = ConcurrentHashMap.newKeySet();
  private final LongAdder requests = new LongAdder();
  private final LongAdder transactions = new LongAdder();
  private volatile boolean aborted;
  private final Retry retry =
      Retry.on(TransientException.class, failure -> !aborted && CqlErrors.isRetryable(failure))
          .withBackoff(BACKOFF)
          .beforeRetry(this::requireNotStopped);

  /**
   * Connects to the cluster. Blocks. The caller must close the connection.
   *
   * @throws IOException if the password or the certificates cannot be read
   */
  public Database(String instance, Address address, Interceptor interceptor) throws IOException {
    this.interceptor = interceptor;
    threadName = "stillpoint-cassandra-" + instance;
    keyspace = address.keyspace();
    session = Sessions.open(threadName, address);
  }

  /** Returns the prefix for the names of this instance's threads. */
  public String threadName() {
    return threadName;
  }

  public String keyspace() {
    return keyspace;
  }

  public String qualified(String table) {
    return "\"" + keyspace + "\"." + table;
  }

  public Collection<Node> nodes() {
    return session.getMetadata().getNodes().values();
  }

  /**
   * Sends a request without blocking. The reply arrives on a driver thread, which must not be
   * blocked.
   */
  public CompletableFuture<AsyncResultSet> send(Request request, Deadline deadline) {
    return track(
        deadline, () -> interceptor.intercept(request, () -> prepareAndSend(request, deadline)));
  }

  /**
   * Like {@link #send}, but within the {@link ReplyLimits}, which can make the whole call run
   * again. Never use this after a call may have committed.
   */
  public CompletableFuture<AsyncResultSet> read(Request request, Deadline deadline) {
    return ReplyLimits.apply(send(request, deadline));
  }

  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  private <T> CompletableFuture<T> track(Deadline deadline, Supplier<CompletionStage<T>> start) {
    CompletableFuture<T> reply = new CompletableFuture<>();
    inFlight.add(reply);
    try {
      requireRunning(deadline);
      start
          .get()
          .whenComplete((result, failure) -> {
            inFlight.remove(reply);
            if (failure == null) {
              reply.complete(result);
            } else {
              reply.completeExceptionally(CqlErrors.translate(failure));
            }
          });
    } catch (RuntimeException e) {
      inFlight.remove(reply);
      reply.completeExceptionally(CqlErrors.translate(e));
    } finally {
      clearThreadLocals();
    }
    return reply;
  }

  /**
   * Removes Netty's state from a caller's thread, where it would keep this bundle in memory after
   * an update.
   */
  private static void clearThreadLocals() {
    if (!(Thread.currentThread() instanceof FastThreadLocalThread)) {
      FastThreadLocal.removeAll();
    }
  }

  private CompletableFuture<AsyncResultSet> prepareAndSend(Request request, Deadline deadline) {
    boolean conditional = request.statement().conditional();
    requests.increment();
    if (conditional) {
      transactions.increment();
    }
    Duration timeout = driverTimeout(deadline);
    return toStatement(request)
        .thenCompose(statement ->
            session.executeAsync(
                statement
                    .setConsistencyLevel(request.consistency())
                    .setIdempotent(!conditional)
                    .setTimeout(timeout)));
  }

  private static Duration driverTimeout(Deadline deadline) {
    return MIN_DRIVER_TIMEOUT.plusNanos(Math.max(0, deadline.remainingNanos()));
  }

  private CompletableFuture<? extends Statement<?>> toStatement(Request request) {
    if (request.parts().size() == 1) {
      return bind(request.table(), request.parts().get(0));
    }
    List<CompletableFuture<BoundStatement>> parts =
        request.parts().stream().map(part -> bind(request.table(), part)).toList();
    return CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ ->
            BatchStatement.newInstance(BatchType.UNLOGGED)
                .addAll(parts.stream().map(CompletableFuture::join).toList()));
  }

  private CompletableFuture<BoundStatement> bind(String table, Request.Part part) {
    StatementKey key = new StatementKey(part.statement(), table);
    CompletableFuture<PreparedStatement> statement = prepared.get(key);
    if (statement == null || statement.isCompletedExceptionally()) {
      statement =
          session
              .prepareAsync(part.statement().text().replace("%s", qualified(table)))
              .toCompletableFuture();
      prepared.put(key, statement);
    }
    Object[] values = part.values().toArray();
    for (int i = 0; i < values.length; i++) {
      if (values[i] instanceof Bytes bytes) {
        values[i] = ByteBuffer.wrap(bytes.array());
      }
    }
    return statement.thenApply(ready -> ready.bind(values));
  }

  /** Sends a request and waits for the reply. */
  public AsyncResultSet execute(Request request, Deadline deadline) {
    return await(send(request, deadline), deadline);
  }

  /**
   * Executes requests concurrently and returns their replies in order. After a failure it sends no
   * more, and waits for those in flight before it throws.
   */
  public List<AsyncResultSet> executeAll(List<Request> all, Deadline deadline) {
    return sendAll(all, request -> send(request, deadline), deadline);
  }

  /**
   * Like {@link #executeAll}, but sends each request with {@link #read}, and applies a {@link
   * ResultLimit}.
   */
  public List<AsyncResultSet> readAll(List<Request> all, Deadline deadline) {
    ResultLimit limit = new ResultLimit();
    UnaryOperator<AsyncResultSet> count =
        reply -> {
          limit.add(ReplyLimits.bytes(reply));
          return reply;
        };
    return sendAll(all, request -> read(request, deadline).thenApply(count), deadline);
  }

  private static List<AsyncResultSet> sendAll(
      List<Request> all,
      Function<Request, CompletableFuture<AsyncResultSet>> send,
      Deadline deadline) {
    List<CompletableFuture<AsyncResultSet>> sent = new ArrayList<>();
    try {
      for (Request request : all) {
        if (sent.size() >= WINDOW) {
          await(sent.get(sent.size() - WINDOW), deadline);
        }
        sent.add(send.apply(request));
      }
    } finally {
      await(CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new)), deadline);
    }
    return sent.stream().map(CompletableFuture::join).toList();
  }

  /** Executes an unprepared statement on a node, or on any node if that is null. */
  public AsyncResultSet executeText(String text, @Nullable Node node, Deadline deadline) {
    SimpleStatement statement =
        SimpleStatement.newInstance(text).setNode(node).setTimeout(driverTimeout(deadline));
    return await(track(deadline, () -> session.executeAsync(statement)), deadline);
  }

  /** Executes a DDL statement and waits until all live nodes agree on the schema. */
  public void changeSchema(String text, Deadline deadline) {
    executeText(text, null, deadline);
    if (!await(track(deadline, session::checkSchemaAgreementAsync), deadline)) {
      throw new TransientException(
          "The Cassandra nodes disagree on the schema. Check nodetool describecluster.");
    }
  }

  /** Repeats an idempotent action after {@linkplain CqlErrors#isRetryable retryable} failures. */
  public <T> T retrying(Deadline deadline, Supplier<T> action) {
    return retry.call(deadline, action::get);
  }

  /** Repeats a conditional change, which returns empty if another server's change came first. */
  public <T> T contend(Deadline deadline, Supplier<Optional<T>> change) {
    return CONTENTION
        .beforeRetry(this::requireNotStopped)
        .callUntil(deadline, change::get, Optional::isPresent)
        .orElseThrow(() -> CqlErrors.translate(new TimeoutException()));
  }

  /** Sleeps for a few milliseconds between two polls, and throws if the call must end instead. */
  public void backOff(int earlierPolls, Deadline deadline) {
    Wait.pause(BACKOFF.jitteredDelay(earlierPolls));
    requireRunning(deadline);
  }

  /** Throws if the deadline has passed, the instance was aborted or the thread was interrupted. */
  public void requireRunning(Deadline deadline) {
    requireNotStopped();
    if (deadline.hasPassed()) {
      throw CqlErrors.translate(new TimeoutException());
    }
  }

  private void requireNotStopped() {
    if (aborted || Thread.currentThread().isInterrupted()) {
      throw stopped();
    }
  }

  private static TransientException stopped() {
    return new TransientException(
        "The call was interrupted, or the Cassandra instance was stopped.");
  }

  /** Waits for a future until the deadline. */
  public static <T> T await(CompletableFuture<T> future, Deadline deadline) {
    try {
      return future.get(Math.max(0, deadline.remainingNanos()), TimeUnit.NANOSECONDS);
    } catch (ExecutionException e) {
      throw CqlErrors.translate(Failures.cause(e));
    } catch (TimeoutException e) {
      throw CqlErrors.translate(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw stopped();
    }
  }

  public List<Gauge> gauges() {
    return List.of(
        new Gauge("cql_requests", requests.sum(), "Requests sent to Cassandra"),
        new Gauge("cql_lwts", transactions.sum(), "Lightweight transactions sent to Cassandra"));
  }

  /** Fails all current and future requests. Does not block. */
  public void abort() {
    aborted = true;
    inFlight.forEach(reply -> reply.completeExceptionally(stopped()));
  }

  @Override
  public void close() {
    abort();
    await(session.forceCloseAsync().toCompletableFuture(), Deadline.after(CLOSE_TIMEOUT));
  }
}
