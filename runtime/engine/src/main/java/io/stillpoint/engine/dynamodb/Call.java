package io.stillpoint.engine.dynamodb;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.memory.MemoryBudget;
import io.stillpoint.engine.model.TableRef;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A parsed request that is ready to run. The dispatcher first tries {@link #tryRunAsync} and falls
 * back to {@link #run} on a worker thread.
 */
public interface Call {
  /**
   * Returns the tables that the call accesses, which determine the bulkheads it must enter. An
   * empty list selects the home instance.
   */
  List<TableRef> tables();

  /**
   * Returns every table that the caller must be authorized for. A stream, backup, import or export
   * stands for the table in its ARN, which need not exist any more.
   */
  default List<TableRef> resources() {
    return tables();
  }

  /** Returns true if this call only reads although its operation can write, as PartiQL can. */
  default boolean isReadOnly() {
    return false;
  }

  /**
   * Runs the call, blocking on backends.
   *
   * @param memory an empty reservation that the call grows for a large response; the caller closes
   *     it
   * @return the response as JSON
   * @throws io.stillpoint.engine.error.ServiceException to return an API error
   * @throws io.stillpoint.api.error.StorageException if a backend fails
   */
  Bytes run(Deadline deadline, MemoryBudget.Reservation memory);

  /**
   * Starts the call if it can do so without blocking. The returned stage may complete on a backend
   * thread, so dependent actions must not block either.
   *
   * @param blocking runs follow-up work that turns out to block; may reject it
   * @return the response or an error of {@link #run}, or null if nothing was started. After null or
   *     a stale revision error, the caller falls back to {@code run}
   */
  default CompletionStage<Bytes> tryRunAsync(Deadline deadline, Executor blocking) {
    return null;
  }

  /** Returns a call that always runs on a worker thread. */
  static Call blocking(List<TableRef> tables, Body body) {
    return of(tables, tables, body);
  }

  /** Returns a blocking call on the given {@link #resources} that the home instance admits. */
  static Call control(List<TableRef> resources, Body body) {
    return of(List.of(), resources, body);
  }

  private static Call of(List<TableRef> tables, List<TableRef> resources, Body body) {
    List<TableRef> copy = List.copyOf(tables);
    return new Call() {
      @Override
      public List<TableRef> tables() {
        return copy;
      }

      @Override
      public List<TableRef> resources() {
        return resources;
      }

      @Override
      public Bytes run(Deadline deadline, MemoryBudget.Reservation memory) {
        return body.run(deadline, memory);
      }
    };
  }

  /** The implementation of a blocking call. */
  @FunctionalInterface
  interface Body {
    /** Runs the call as specified by {@link Call#run}. */
    Bytes run(Deadline deadline, MemoryBudget.Reservation memory);
  }
}
