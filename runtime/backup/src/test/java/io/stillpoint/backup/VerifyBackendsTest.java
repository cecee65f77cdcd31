package io.stillpoint.backup;

import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.cassandra.CassandraInstance;
import io.stillpoint.cassandra.CassandraInstances;
import io.stillpoint.cassandra.cql.Interceptor;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.fixtures.cassandra.CassandraTestServer;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.mongodb.MongoInstance;
import io.stillpoint.mongodb.MongoInstances;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.postgres.TestAddresses;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Repeats the main scenarios of {@link VerifyTest} on the other backends. */
@Tag("OPS-12")
@Tag("OPS-28")
@Tag("backends")
class VerifyBackendsTest extends VerifyFixture {
  @ParameterizedTest(name = "planted={0}")
  @ValueSource(booleans = {true, false})
  void onPostgres(boolean planted) {
    String database = TestServer.createDatabase();
    try (TestBackend postgres = TestBackend.onPostgres(TestAddresses.of(database), null)) {
      run(postgres.storage(), "KEY", planted);
    } finally {
      TestServer.dropDatabase(database);
    }
  }

  @ParameterizedTest(name = "planted={0}")
  @ValueSource(booleans = {true, false})
  void onMongo(boolean planted) {
    String database = MongoTestServer.createDatabase();
    List<String> settings =
        List.of("instance=far", "uri=" + MongoTestServer.uri(), "database=" + database);
    try (MongoInstance mongo =
        MongoInstances.open(MongoInstances.settings(settings), StepListener.NONE)) {
      run(mongo.storage(), "KEY", planted);
    } finally {
      MongoTestServer.dropDatabase(database);
    }
  }

  @ParameterizedTest(name = "planted={0}")
  @ValueSource(booleans = {true, false})
  void onCassandra(boolean planted) {
    String keyspace = CassandraTestServer.newKeyspace();
    try (CassandraInstance cassandra =
        CassandraInstances.open(
            CassandraInstances.settings(CassandraTestServer.config("far", keyspace)),
            Interceptor.NONE)) {
      run(cassandra.storage(), "TOKEN", planted);
    } finally {
      CassandraTestServer.releaseKeyspace(keyspace);
    }
  }

  private void run(StorageEngine storage, String scanOrder, boolean planted) {
    createTable(storage, scanOrder);
    if (planted) {
      servesNoDamagedValue(100);
      discardsChangeLog();
      findsAndRepairsPlantedEntries();
    } else {
      raisesNoFalseAlarm(10);
    }
  }
}
