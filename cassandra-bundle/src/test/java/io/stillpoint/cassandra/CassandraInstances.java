package io.stillpoint.cassandra;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.cassandra.cql.Interceptor;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts backend instances without an OSGi framework. */
public final class CassandraInstances {
  private CassandraInstances() {}

  /** Parses configuration lines. A later line overrides an earlier one. */
  public static Settings settings(List<String> lines, String... more) {
    Map<String, String> values = new HashMap<>();
    Stream.concat(lines.stream(), Stream.of(more))
        .map(line -> line.split("=", 2))
        .forEach(pair -> values.put(pair[0], pair[1]));
    return Settings.parse(Settings.SCHEMA.read(values));
  }

  /** Starts an instance and waits until it is serving. The caller must close it. */
  public static CassandraInstance open(Settings settings, Interceptor interceptor) {
    CompletableFuture<Void> serving = new CompletableFuture<>();
    CassandraInstance instance =
        CassandraInstance.start(
            settings,
            (status, reason) -> {
              if (status == InstanceStatus.SERVING) {
                serving.complete(null);
              } else if (status == InstanceStatus.FAILED) {
                serving.completeExceptionally(new IllegalStateException(reason));
              }
            },
            interceptor);
    try {
      serving.orTimeout(120, TimeUnit.SECONDS).join();
      return instance;
    } catch (CompletionException e) {
      instance.close();
      throw e;
    }
  }

  /** Starts an instance and returns the first status that it reports, followed by the reason. */
  public static String firstStatus(Settings settings) {
    CompletableFuture<String> first = new CompletableFuture<>();
    CassandraInstance instance =
        CassandraInstance.start(
            settings, (status, reason) -> first.complete(status + ": " + reason), Interceptor.NONE);
    try {
      return first.orTimeout(120, TimeUnit.SECONDS).join();
    } finally {
      instance.close();
    }
  }
}
