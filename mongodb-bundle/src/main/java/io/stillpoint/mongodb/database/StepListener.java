package io.stillpoint.mongodb.database;

import io.stillpoint.support.snapshot.SnapshotListener;
import org.bson.BsonDocument;

/** Observes the steps of one instance, so that tests can pause it or inject faults (SNAP-9). */
public interface StepListener extends SnapshotListener {
  /** The listener used in production. */
  StepListener NONE = new StepListener() {};

  @Override
  default int pageEntries() {
    return 16_384;
  }

  /** Runs before a command is sent, and may modify it. */
  default void beforeCommand(BsonDocument command) {}

  /** Runs after a command has succeeded, and may modify the reply. */
  default void afterCommand(BsonDocument command, BsonDocument reply) {}
}
