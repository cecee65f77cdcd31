package io.stillpoint.engine.roundtrip;

import static io.stillpoint.engine.testing.Waits.await;

import io.stillpoint.api.backend.BackendProperties;
import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.engine.EngineService;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.dynamodb.dispatch.Server;
import io.stillpoint.engine.silence.Eventually;
import io.stillpoint.engine.silence.TestDatabase;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.fixtures.network.TcpProxy;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.support.concurrent.Threads;
import io.stillpoint.support.lifecycle.RemoteInstance;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

/** An engine whose only database is behind a proxy. */
final class ProxiedServer implements AutoCloseable {
  private static final Pattern PARTIAL = Pattern.compile("\"Error\"|\"Unprocessed\\w+\":\\{\"");

  private final TestEngine engine = new TestEngine(step -> {});
  private final TestDatabase database;
  private final TcpProxy proxy;
  private final RemoteInstance<?> instance;
  private final EngineService service;
  private final Client client;
  private volatile boolean connected;

  ProxiedServer(TestDatabase database) {
    this.database = database;
    proxy = new TcpProxy(database.port());
    instance =
        database
            .connector()
            .apply(proxy.port(), (status, reason) -> connected = status == InstanceStatus.SERVING);
    SettingsSource settings = new SettingsSource(Map.of());
    service = engine.deployment.startEngine(settings);
    client = new Client(service);
  }

  /** Creates the tables, and then stops the background work, which could do a request's share. */
  void prepare() {
    await("the instance has connected", () -> connected);
    Map<String, Object> properties = TestEngine.properties(Server.INSTANCE);
    properties.put(BackendProperties.NON_BLOCKING, true);
    if (instance instanceof CassandraInstance) {
      properties.put(BackendProperties.SCAN_ORDER, "TOKEN");
    }
    if (instance instanceof PostgresInstance postgres) {
      engine.backends.services().addCoordination(postgres.coordination(), properties);
    }
    engine.backends.services().addStorage(instance.storage(), properties);
    SampleRequests.createTables(client);
    engine.deployment.stopBackgroundWork();
  }

  /** Counts the round trips of a request on a warm server. Returns empty if it did not succeed. */
  OptionalInt count(SampleRequests.Sample sample, Duration pause) throws InterruptedException {
    String body =
        Eventually.get(
            sample.name() + " must succeed",
            () -> {
              client.ok(sample.operation(), sample.body().apply(client));
              return sample.body().apply(client);
            });
    CompletableFuture<Client.Reply> sent = new CompletableFuture<>();
    int rounds =
        proxy
            .lockstep()
            .count(
                pause,
                () ->
                    sent.completeAsync(
                        () -> client.send(sample.operation(), body),
                        task -> Threads.start("client", task)));
    Client.Reply reply = sent.join();
    if (reply.status() != 200 || PARTIAL.matcher(reply.text()).find()) {
      System.out.println(sample.name() + " is not counted: " + reply.text());
      return OptionalInt.empty();
    }
    return OptionalInt.of(rounds);
  }

  @Override
  public void close() {
    service.close();
    engine.close();
    instance.close();
    proxy.close();
    database.drop().run();
  }
}
