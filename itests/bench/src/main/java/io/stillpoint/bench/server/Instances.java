package io.stillpoint.bench.server;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteInstance;
import io.stillpoint.support.lifecycle.BackendInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Opens backend instances in the benchmark's own JVM. The caller must close them. */
public final class Instances {
  private Instances() {}

  /** Opens the default SQLite instance of a stopped server. */
  public static SqliteInstance openSqlite(Scratch folder) throws Exception {
    Settings settings = Settings.file("local", folder.sqliteFile());
    return open(listener -> SqliteInstance.start(settings, listener));
  }

  /** Starts an instance and waits for its first status report, which must be SERVING. */
  static <T extends BackendInstance> T open(Function<StatusListener, T> start) throws Exception {
    CompletableFuture<Optional<String>> error = new CompletableFuture<>();
    T instance =
        start.apply((status, reason) ->
            error.complete(
                status == InstanceStatus.SERVING
                    ? Optional.empty()
                    : Optional.of(String.valueOf(reason))));
    Optional<String> failure =
        error.completeOnTimeout(Optional.of("timed out"), 2, TimeUnit.MINUTES).get();
    if (failure.isPresent()) {
      instance.close();
      throw new IOException("Cannot open the database: " + failure.get());
    }
    return instance;
  }
}
