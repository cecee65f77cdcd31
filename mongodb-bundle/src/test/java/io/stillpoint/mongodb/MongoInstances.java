package io.stillpoint.mongodb;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.mongodb.database.StepListener;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Starts backend instances without an OSGi framework. */
public final class MongoInstances {
  private MongoInstances() {}

  /** Parses configuration lines. A later line overrides an earlier one. */
  public static Settings settings(List<String> lines, String... more) {
    Map<String, String> values = new HashMap<>();
    Stream.concat(lines.stream(), Stream.of(more))
        .map(line -> line.split("=", 2))
        .forEach(pair -> values.put(pair[0], pair[1]));
    return Settings.parse(Settings.SCHEMA.read(values));
  }

  /** Starts an instance on the shared test server and waits until it is serving. */
  public static MongoInstance open(String instance, String database) {
    return open(settings(MongoTestServer.config(instance, database)), StepListener.NONE);
  }

  /** Starts an instance and waits until it is serving. The caller must close it. */
  public static MongoInstance open(Settings settings, StepListener steps) {
    CompletableFuture<Void> serving = new CompletableFuture<>();
    MongoInstance instance =
        MongoInstance.start(
            settings,
            (status, reason) -> {
              if (status == InstanceStatus.SERVING) {
                serving.complete(null);
              } else if (status == InstanceStatus.FAILED) {
                serving.completeExceptionally(new IllegalStateException(reason));
              }
            },
            steps);
    try {
      serving.orTimeout(60, TimeUnit.SECONDS).join();
      return instance;
    } catch (CompletionException e) {
      instance.close();
      throw e;
    }
  }
}
