package io.stillpoint.tck.mongodb;

import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.tck.harness.CommitHold;
import io.stillpoint.tck.harness.Pause;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.SnapshotHooks;
import io.stillpoint.tck.harness.StandardHooks;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** Connects the TCK's snapshot hooks to the steps and commands of one MongoDB instance. */
final class MongoHooks implements StepListener {
  private final StandardHooks hooks =
      new StandardHooks(
          EnumSet.of(PausePoint.AFTER_DEFINITION, PausePoint.BEFORE_ITEMS),
          StepListener.NONE.pageEntries(),
          table -> Optional.of(holdCommits()));
  private volatile Pause commitPause;

  SnapshotHooks hooks() {
    return hooks;
  }

  @Override
  public int pageEntries() {
    return hooks.fetchSize();
  }

  @Override
  public void afterDefinitionRead() {
    hooks.reached(PausePoint.AFTER_DEFINITION);
  }

  @Override
  public void beforeItems() {
    hooks.reached(PausePoint.BEFORE_ITEMS);
  }

  @Override
  public void beforeCommand(BsonDocument command) {
    if (isSnapshotFetch(command) && hooks.shouldFailFetch()) {
      command.put("hint", new BsonString("an_index_that_is_not_there"));
    }
    if (commitPause != null && command.containsKey("commitTransaction")) {
      commitPause.hold();
    }
  }

  @Override
  public void afterCommand(BsonDocument command, BsonDocument reply) {
    if (isSnapshotFetch(command)) {
      hooks.recordFetch();
    }
  }

  private static boolean isSnapshotFetch(BsonDocument command) {
    return new BsonString("snapshot").equals(command.get("comment"));
  }

  /** Keeps transactions open in the database after their last write. */
  private CommitHold holdCommits() {
    Pause pause = new Pause(PausePoint.BEFORE_ITEMS);
    commitPause = pause;
    return new CommitHold() {
      @Override
      public void awaitHeld(Duration timeout) {
        pause.awaitReached(timeout);
      }

      @Override
      public void close() {
        pause.resume();
      }
    };
  }
}
