package io.stillpoint.mongodb.database;

import org.bson.BsonDocument;

/**
 * Observes the steps of one instance, so that tests can pause it or inject faults (SNAP-9). Methods
 * run on the thread that performs the step and may block.
 */
public interface StepListener {
  /** The listener used in production. */
  StepListener NONE = new StepListener() {};

  /** Returns the maximum number of entries in a snapshot page. */
  default int pageEntries() {
    return 16_384;
  }

  /** Runs before a command is sent, and may modify it. */
  default void beforeCommand(BsonDocument command) {}

  /** Runs after a command has succeeded, and may modify the reply. */
  default void afterCommand(BsonDocument command, BsonDocument reply) {}

  /** Runs when an opening snapshot has read the table's record. */
  default void afterDefinitionRead() {}

  /** Runs just before an opened snapshot is returned. */
  default void beforeItems() {}
}
