package io.stillpoint.engine.silence;

import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.CassandraInstances;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.engine.dynamodb.dispatch.Server;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.RestartableServer;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.postgres.PostgresInstance;
import io.stillpoint.postgres.Settings;
import io.stillpoint.postgres.TestAddresses;
import io.stillpoint.support.lifecycle.RemoteInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.net.URI;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.IntFunction;

/**
 * A new, empty database.
 *
 * @param connector starts an instance that reaches the database through a given local port
 */
public record TestDatabase(
    int port, BiFunction<Integer, StatusListener, RemoteInstance<?>> connector, Runnable drop) {
  private static final String INSTANCE = Server.INSTANCE;

  public static TestDatabase onPostgres(RestartableServer server) {
    String data = createDatabase(server);
    return onPostgres(server, port -> postgresSettings(port, data));
  }

  /** The databases end with their server. */
  private static TestDatabase onPostgres(RestartableServer server, IntFunction<Settings> settings) {
    return new TestDatabase(
        server.port(),
        (port, listener) -> PostgresInstance.start(settings.apply(port), listener),
        () -> {});
  }

  static TestDatabase withSeparateCatalog(RestartableServer server) {
    String data = createDatabase(server);
    String catalog = createDatabase(server);
    return onPostgres(
        server, port -> postgresSettings(port, data).withCatalog(TestAddresses.of(port, catalog)));
  }

  private static Settings postgresSettings(int port, String database) {
    return Settings.of(INSTANCE, TestAddresses.of(port, database))
        .withControlPlaneDelay(Duration.ZERO);
  }

  private static String createDatabase(RestartableServer server) {
    String name = "test_" + UUID.randomUUID().toString().replace("-", "");
    try {
      server.query("CREATE DATABASE " + name);
      return name;
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  public static TestDatabase onMongo() {
    String name = MongoTestServer.createDatabase();
    List<String> config = MongoTestServer.config(INSTANCE, name);
    return new TestDatabase(
        URI.create(MongoTestServer.uri()).getPort(),
        (port, listener) ->
            MongoInstance.start(
                MongoInstances.settings(
                    config,
                    "uri=mongodb://127.0.0.1:" + port + "/?directConnection=true",
                    "controlPlaneDelay=0"),
                listener,
                StepListener.NONE),
        () -> MongoTestServer.dropDatabase(name));
  }

  public static TestDatabase onCassandra() {
    String keyspace = CassandraTestServer.newKeyspace();
    List<String> config = CassandraTestServer.config(INSTANCE, keyspace);
    return new TestDatabase(
        URI.create("cql://" + CassandraTestServer.contactPoint()).getPort(),
        (port, listener) ->
            CassandraInstance.start(
                CassandraInstances.settings(
                    config,
                    "contactPoints=127.0.0.1:" + port,
                    "cqlTables=2",
                    "controlPlaneDelay=0"),
                listener,
                Interceptor.NONE),
        () -> CassandraTestServer.releaseKeyspace(keyspace));
  }
}
