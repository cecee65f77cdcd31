package io.stillpoint.mongodb.tck;

import io.stillpoint.api.storage.TableId;
import io.stillpoint.mongodb.database.StepListener;
import io.stillpoint.tck.harness.CommitHold;
import io.stillpoint.tck.harness.Pause;
import io.stillpoint.tck.harness.PausePoint;
import io.stillpoint.tck.harness.StandardHooks;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Optional;
import org.bson.BsonDocument;
import org.bson.BsonString;

/** Connects the TCK's snapshot hooks to the steps and commands of one MongoDB instance. */
final class MongoHooks extends StandardHooks implements StepListener {
  private volatile Pause commitPause;

  MongoHooks() {
    super(
        EnumSet.of(PausePoint.AFTER_DEFINITION, PausePoint.BEFORE_ITEMS),
        StepListener.NONE.pageEntries());
  }

  @Override
  public void beforeCommand(BsonDocument command) {
    if (isSnapshotFetch(command) && shouldFailFetch()) {
      command.put("hint", new BsonString("an_index_that_is_not_there"));
    }
    if (commitPause != null && command.containsKey("commitTransaction")) {
      commitPause.hold();
    }
  }

  @Override
  public void afterCommand(BsonDocument command, BsonDocument reply) {
    if (isSnapshotFetch(command)) {
      recordFetch();
    }
  }

  private static boolean isSnapshotFetch(BsonDocument command) {
    return new BsonString("snapshot").equals(command.get("comment"));
  }

  /** Keeps transactions open in the database after their last write. */
  @Override
  public Optional<CommitHold> holdCommits(TableId table) {
    Pause pause = new Pause(PausePoint.BEFORE_ITEMS);
    commitPause = pause;
    return Optional.of(
        new CommitHold() {
          @Override
          public void awaitHeld(Duration timeout) {
            pause.awaitReached(timeout);
          }

          @Override
          public void close() {
            pause.resume();
          }
        });
  }
}
