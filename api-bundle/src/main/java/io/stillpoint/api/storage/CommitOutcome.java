package io.stillpoint.api.storage;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The result of a commit. {@link Applied} changed data, {@link Unknown} may have, and no other
 * outcome did.
 */
public sealed interface CommitOutcome {
  /**
   * Runs a commit on the calling thread and returns a completed stage. A {@link TransientException}
   * becomes {@link Transient}, an {@link OutcomeUnknownException} becomes {@link Unknown}, and any
   * other {@link StorageException} fails the stage.
   *
   * @param commit may throw {@code TransientException} only if the batch was not and never will be
   *     applied
   */
  static CompletionStage<CommitOutcome> of(Supplier<CommitOutcome> commit) {
    try {
      return CompletableFuture.completedStage(commit.get());
    } catch (TransientException e) {
      return CompletableFuture.completedStage(new Transient(String.valueOf(e.getMessage())));
    } catch (OutcomeUnknownException e) {
      return CompletableFuture.completedStage(new Unknown(String.valueOf(e.getMessage())));
    } catch (StorageException e) {
      return CompletableFuture.failedStage(e);
    }
  }

  /**
   * The batch was applied, durably if the instance is durable. Later consistent reads see it.
   *
   * @param old the previous entries by change index, for changes that requested one and had one
   */
  record Applied(Map<Integer, Entry> old) implements CommitOutcome {
    public static final Applied WITHOUT_OLD = new Applied(Map.of());

    public Applied {
      old = Map.copyOf(old);
    }
  }

  /**
   * The batch was not applied because an expectation failed.
   *
   * @param failed the current entry for every failed expectation, by change index
   */
  record Mismatch(Map<Integer, Current> failed) implements CommitOutcome {
    public Mismatch {
      failed = Map.copyOf(failed);
    }
  }

  /**
   * The stored state of an entry whose expectation failed.
   *
   * @param entry null if the entry is absent
   */
  record Current(@Nullable Entry entry) {}

  /**
   * The batch was not applied because a table was altered or deleted.
   *
   * @param revision the current revision, or 0 if the table does not exist
   * @param state the current state, or null if the table does not exist
   */
  record Stale(TableId table, long revision, @Nullable TableState state) implements CommitOutcome {
    public Stale {
      Objects.requireNonNull(table, "table");
    }

    /** Returns the equivalent exception, for calls other than commit. */
    public StaleRevisionException exception() {
      return new StaleRevisionException("table " + table + " was altered or deleted", revision);
    }
  }

  /** The batch was not applied and never will be. A retry may succeed. */
  record Transient(String reason) implements CommitOutcome {
    public Transient {
      Objects.requireNonNull(reason, "reason");
    }
  }

  /** The batch may have been applied, or may still be. */
  record Unknown(String reason) implements CommitOutcome {
    public Unknown {
      Objects.requireNonNull(reason, "reason");
    }
  }
}
