package io.stillpoint.engine.dynamodb;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.memory.SharedMemory;
import io.stillpoint.engine.model.TableRef;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** A request that was parsed, ready to run. */
public interface Call {
  /**
   * The tables whose instances it will call: each of those is entered before a thread is taken.
   * Empty for calls that go to the home instance.
   */
  List<TableRef> tables();

  /**
   * Runs it; blocks on backends.
   *
   * @param memory for an answer that may be large; the caller closes it, and until then counts what
   *     it has
   * @return the response's JSON
   * @throws io.stillpoint.engine.error.ServiceException to answer with an error
   * @throws io.stillpoint.api.error.StorageException if a backend could not
   */
  Bytes run(Deadline deadline, SharedMemory.Grant memory);

  /**
   * Begins it on a thread that must not block, if nothing has to be waited for first.
   *
   * @param waiting threads for what has to wait later after all; may refuse
   * @return the response's JSON, with the errors of {@link #run}, completed on any thread, which
   *     must not be blocked; a stale revision says that nothing was done and that it has to be run.
   *     Null if it has to be run, and nothing was begun
   * @throws io.stillpoint.engine.error.ServiceException as {@link #run}
   */
  default CompletionStage<Bytes> begin(Deadline deadline, Executor waiting) {
    return null;
  }

  /** A call on tables that has to be run. */
  static Call on(List<TableRef> tables, Body body) {
    List<TableRef> named = List.copyOf(tables);
    return new Call() {
      @Override
      public List<TableRef> tables() {
        return named;
      }

      @Override
      public Bytes run(Deadline deadline, SharedMemory.Grant memory) {
        return body.run(deadline, memory);
      }
    };
  }

  /** What a call does. */
  @FunctionalInterface
  interface Body {
    /** As {@link Call#run}. */
    Bytes run(Deadline deadline, SharedMemory.Grant memory);
  }
}
