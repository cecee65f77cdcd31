package io.stillpoint.tck.process;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.cassandra.CassandraInstances;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * A {@link Worker} on the generic metadata store. The arguments are the epoch file, whose name is
 * also the server's ID, {@code MONGODB} or {@code CASSANDRA}, and the instance's settings.
 */
public final class GenericWorker {
  private GenericWorker() {}

  public static void main(String[] arguments) throws Exception {
    Path mark = Path.of(arguments[0]);
    List<String> settings = List.of(arguments).subList(2, arguments.length);
    StorageEngine storage =
        arguments[1].equals("MONGODB")
            ? MongoInstances.open(MongoInstances.settings(settings), StepListener.NONE).storage()
            : CassandraInstances.open(CassandraInstances.settings(settings), Interceptor.NONE)
                .storage();
    // No heartbeat follows the first, so the database is at rest between commands.
    Member member = new Member(mark.getFileName().toString(), mark, true, Duration.ofHours(1));
    Worker.serve(new GenericStore(storage, () -> member), storage);
  }
}
