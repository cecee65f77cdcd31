package io.stillpoint.engine.silence;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.dynamodb.dispatch.Server;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import io.stillpoint.support.lifecycle.RemoteInstance;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One server: a backend instance, its metadata store and the request path, without background jobs.
 */
final class Peer implements AutoCloseable {
  final StorageEngine storage;
  final SnapshotEngine snapshots;
  final CoordinationStore metadata;
  final Server requests;

  private final RemoteInstance<?> instance;
  private final CompletableFuture<Void> serving = new CompletableFuture<>();

  /** Starts to connect, without waiting. */
  Peer(TestDatabase database, int port) {
    instance =
        database
            .connector()
            .apply(
                port,
                (status, reason) -> {
                  if (status == InstanceStatus.SERVING) {
                    serving.complete(null);
                  }
                });
    storage = instance.storage();
    snapshots = instance.snapshots();
    Member member = new Member(UUID.randomUUID().toString(), null, true);
    metadata =
        instance instanceof PostgresInstance postgres
            ? postgres.coordination()
            : new GenericStore(storage, () -> member);
    requests = new Server(storage);
  }

  /** Returns the deadline of a request. */
  static Deadline deadline() {
    return Deadline.after(Duration.ofSeconds(5));
  }

  /** Waits until the instance serves, and joins the deployment. */
  Peer join() {
    serving.copy().orTimeout(1, TimeUnit.MINUTES).join();
    storage.join("deployment", deadline());
    metadata.epoch(deadline());
    return this;
  }

  /** Stops the instance, which ends the calls in progress. */
  void disconnect() {
    serving.cancel(false);
    if (metadata instanceof GenericStore generic) {
      generic.stop();
    }
    storage.abort();
  }

  @Override
  public void close() {
    disconnect();
    requests.close();
    instance.close();
  }
}
