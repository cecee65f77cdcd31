package io.stillpoint.tck.process;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import io.stillpoint.support.config.SettingValues;
import io.stillpoint.support.coordination.EpochMark;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * A {@link Worker} on the generic metadata store. The arguments are the epoch file, whose name is
 * also the server's ID, {@code MONGODB} or {@code CASSANDRA}, and the instance's settings.
 */
public final class GenericWorker {
  private static final CompletableFuture<Void> SERVING = new CompletableFuture<>();

  private GenericWorker() {}

  public static void main(String[] arguments) throws Exception {
    Path mark = Path.of(arguments[0]);
    Map<String, String> settings = parse(List.of(arguments).subList(2, arguments.length));
    StorageEngine storage =
        arguments[1].equals("MONGODB") ? openMongo(settings) : openCassandra(settings);
    // No heartbeat follows the first, so the database is at rest between commands.
    Member member =
        new Member(mark.getFileName().toString(), new EpochMark(mark), true, Duration.ofHours(1));
    Worker.serve(new GenericStore(storage, () -> member), storage);
  }

  /** Parses lines of the form {@code key=value}. */
  public static Map<String, String> parse(List<String> lines) {
    return lines.stream()
        .map(line -> line.split("=", 2))
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
  }

  private static StorageEngine openMongo(Map<String, String> settings) {
    SettingValues values = io.stillpoint.mongodb.Settings.SCHEMA.read(settings);
    MongoInstance instance =
        MongoInstance.start(
            io.stillpoint.mongodb.Settings.parse(values),
            GenericWorker::onStatus,
            StepListener.NONE);
    SERVING.orTimeout(2, TimeUnit.MINUTES).join();
    return instance.storage();
  }

  private static StorageEngine openCassandra(Map<String, String> settings) {
    SettingValues values = io.stillpoint.cassandra.Settings.SCHEMA.read(settings);
    CassandraInstance instance =
        CassandraInstance.start(
            io.stillpoint.cassandra.Settings.parse(values),
            GenericWorker::onStatus,
            Interceptor.NONE);
    SERVING.orTimeout(2, TimeUnit.MINUTES).join();
    return instance.storage();
  }

  private static void onStatus(InstanceStatus status, String reason) {
    if (status == InstanceStatus.SERVING) {
      SERVING.complete(null);
    } else if (status == InstanceStatus.FAILED) {
      SERVING.completeExceptionally(new IllegalStateException(reason));
    }
  }
}
