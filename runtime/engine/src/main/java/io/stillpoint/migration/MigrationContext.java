package io.stillpoint.migration;

import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.RecordSigner;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.item.write.Commits;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.table.lifecycle.ControlPlane;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.migration.client.DynamoDbTransport;
import io.stillpoint.protocol.error.Throwables;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;

/**
 * The services that migrations use.
 *
 * @param polls runs the calls to shards
 */
record MigrationContext(
    BackendDirectory backends,
    TableDirectory tables,
    ControlPlane control,
    TableOperations operations,
    DynamoDbTransport transport,
    RecordSigner signer,
    Executor polls) {

  Instant now() {
    return backends.clock().instant();
  }

  /** Finds a table that is not being deleted. Blocks. */
  Optional<LocatedTable> locate(String account, String name) {
    Deadline deadline = TableData.defaultDeadline();
    return tables
        .registry()
        .find(account, name, deadline)
        .flatMap(row -> tables.locator().locate(row, deadline))
        .filter(LocatedTable::isLive);
  }

  /** Stores a definition. The new revision fences off all who load the table at an earlier one. */
  TableData alter(LocatedTable table, TableDefinition definition) {
    LocatedTable altered = tables.locator().alter(table, definition, TableData.defaultDeadline());
    tables.update(altered.stored(), altered.instance());
    control.transitions().watch(altered.instance(), altered.stored());
    control.sizes().invalidate(definition.id());
    return new TableData(backends, altered);
  }

  /**
   * Runs an action on each element, the first on this thread, and waits for all of them. If several
   * fail, a failure of the copy takes precedence, because only it makes the job fence its own
   * loads.
   */
  static <T> void inParallel(Executor executor, List<T> elements, Consumer<T> action) {
    List<FutureTask<?>> tasks = new ArrayList<>();
    elements.forEach(element -> tasks.add(new FutureTask<>(() -> action.accept(element), true)));
    tasks.stream().skip(1).forEach(executor::execute);
    RuntimeException failure = null;
    for (FutureTask<?> task : tasks) {
      try {
        if (task == tasks.get(0)) {
          task.run();
        }
        task.get();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new TransientException("The server is stopping.", e);
      } catch (ExecutionException e) {
        RuntimeException cause = Commits.failure(Throwables.cause(e));
        if (failure == null
            || !(cause instanceof SourceException)
            || (failure instanceof SourceException earlier && !earlier.isFatal())) {
          failure = cause;
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
