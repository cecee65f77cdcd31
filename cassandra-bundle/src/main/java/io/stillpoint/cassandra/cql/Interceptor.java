package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Wraps each request of one instance, so that tests can delay or lose it or its reply (SNAP-9). */
@FunctionalInterface
public interface Interceptor {
  /** The interceptor used in production. */
  Interceptor NONE = (request, send) -> send.get();

  /** Returns the reply to a request. Must not block. */
  CompletableFuture<AsyncResultSet> intercept(
      Request request, Supplier<CompletableFuture<AsyncResultSet>> send);
}
