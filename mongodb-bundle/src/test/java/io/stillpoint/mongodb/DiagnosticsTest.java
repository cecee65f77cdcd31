package io.stillpoint.mongodb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import com.mongodb.ConnectionString;
import com.mongodb.MongoClientSettings;
import com.mongodb.client.ClientSession;
import com.mongodb.client.MongoClient;
import com.mongodb.client.MongoClients;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.MongoTestServer;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.bson.BsonDocument;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what operators learn about the replica set. */
@Tag("HA-3")
@Tag("ci")
class DiagnosticsTest extends TableFixture {
  @Test
  void namesPrimary() {
    assertEquals(
        Optional.of(MongoTestServer.admin("{hello: 1}").getString("primary").getValue()),
        storage.diagnostics().primary());
  }

  @Test
  void namesBlockingTransactionUntilTheRemedyIsApplied() {
    commit(storage, insert("a"));
    try (MongoClient client =
            MongoClients.create(
                MongoClientSettings.builder()
                    .applyConnectionString(new ConnectionString(MongoTestServer.uri()))
                    .applicationName("report")
                    .build());
        ClientSession session = client.startSession()) {
      session.startTransaction();
      client
          .getDatabase(database)
          .getCollection(tableCollections().get(0))
          .deleteMany(session, new BsonDocument());
      begin(storage, shortDeadline(), insert("b")).join();
      AtomicReference<String> shown = new AtomicReference<>();
      MongoProcess.await(
          "a warning",
          () -> {
            warning().ifPresent(shown::set);
            return shown.get() != null;
          });
      MongoTestServer.admin(shown.get().replaceFirst(".*adminCommand\\((.*)\\)\\.", "$1"));
      assertInstanceOf(CommitOutcome.Applied.class, commit(storage, insert("c")));
      MongoProcess.await("it ends", () -> warning().isEmpty());
    }
  }

  private Optional<String> warning() {
    return storage.diagnostics().warnings().stream()
        .filter(text -> text.contains("application 'report', from "))
        .findAny();
  }
}
