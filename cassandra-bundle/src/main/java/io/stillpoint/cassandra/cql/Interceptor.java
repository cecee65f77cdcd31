package io.stillpoint.cassandra.cql;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import io.stillpoint.support.hook.TestHook;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Wraps each request of one instance, so that tests can delay or lose it or its reply (SNAP-9). */
public interface Interceptor extends TestHook {
  /** The interceptor used in production. */
  Interceptor NONE = new Interceptor() {};

  /** Returns the reply to a request. Must not block. */
  default CompletableFuture<AsyncResultSet> intercept(
      Request request, Supplier<CompletableFuture<AsyncResultSet>> send) {
    return send.get();
  }
}
