package io.stillpoint.engine.dynamodb;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.support.concurrent.Stages;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A parsed request that is ready to run. */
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

  /** Returns whether {@link #run} blocks, and so needs a worker thread. */
  default boolean isBlocking() {
    return false;
  }

  /**
   * Starts the call. It may throw, or fail the stage, with a {@code ServiceException} for an API
   * error or a {@code StorageException} if a backend fails.
   *
   * @param memory an empty reservation that the call grows for a large response; the caller closes
   *     it
   * @return the response as JSON. Dependent actions may run on a backend thread and must not block
   */
  CompletionStage<Bytes> run(Deadline deadline, MemoryBudget.Reservation memory);

  /** Returns a call that does not block. */
  static Call of(List<TableRef> tables, Body body) {
    return new Simple(tables, tables, false, body);
  }

  /** Returns a call that runs on a worker thread. */
  static Call blocking(List<TableRef> tables, BlockingBody body) {
    return new Simple(tables, tables, true, adapt(body));
  }

  /** Returns a blocking call on the given {@link #resources} that the home instance admits. */
  static Call control(List<TableRef> resources, BlockingBody body) {
    return new Simple(List.of(), resources, true, adapt(body));
  }

  private static Body adapt(BlockingBody body) {
    return (deadline, memory) -> Stages.completed(body.run(deadline, memory));
  }

  /** A call that delegates to a function. */
  record Simple(List<TableRef> tables, List<TableRef> resources, boolean isBlocking, Body body)
      implements Call {
    @Override
    public CompletionStage<Bytes> run(Deadline deadline, MemoryBudget.Reservation memory) {
      return body.run(deadline, memory);
    }
  }

  /** The implementation of a call. */
  @FunctionalInterface
  interface Body {
    /** Starts the call as specified by {@link Call#run}. */
    CompletionStage<Bytes> run(Deadline deadline, MemoryBudget.Reservation memory);
  }

  /** The implementation of a blocking call. */
  @FunctionalInterface
  interface BlockingBody {
    /** Runs the call and returns the response as JSON. */
    Bytes run(Deadline deadline, MemoryBudget.Reservation memory);
  }
}
