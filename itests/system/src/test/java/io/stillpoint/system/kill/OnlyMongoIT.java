package io.stillpoint.system.kill;

import io.stillpoint.fixtures.mongodb.MongoProcess;
import io.stillpoint.fixtures.mongodb.ReplicaSet;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;

/** Kills the primary of a replica set of three members. */
@Tag("kills")
@Tag("MONGO-4")
class OnlyMongoIT extends OneDatabaseScenario {
  private final ReplicaSet replicas = new ReplicaSet(3);
  private MongoProcess killed;

  @AfterEach
  void stopDatabase() {
    replicas.close();
  }

  @Override
  String instanceFile() {
    return "io.stillpoint.mongodb-only.cfg";
  }

  @Override
  List<String> instanceConfig() {
    return List.of("instance=" + INSTANCE, "uri=" + replicas.uri(), "database=only");
  }

  @Override
  void killNode() {
    killed = replicas.primary();
    killed.kill();
  }

  @Override
  void restartNode() {
    killed.start();
    replicas.awaitHealthy();
  }
}
