package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.error.TransactionCanceledException.Reason;
import io.stillpoint.engine.json.JsonWriter;
import io.stillpoint.engine.memory.MemoryBudget;
import io.stillpoint.engine.model.ReturnValues;
import io.stillpoint.engine.model.StatementRequest;
import io.stillpoint.engine.partiql.BoundStatement;
import io.stillpoint.engine.partiql.StatementCache;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.table.TableDefinition;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one statement of a batch through parsing, planning and execution. A failure becomes the
 * statement's own result and skips its later stages. Not thread-safe.
 */
final class BatchEntry {
  private static final Logger LOG = LoggerFactory.getLogger(BatchEntry.class);

  private BoundStatement statement;
  private PointRead read;
  private PointWrite write;
  private ReadKey address;
  private Bytes item;
  private ServiceException error;

  BatchEntry(StatementCache cache, StatementRequest request) {
    attempt(
        () -> {
          statement = cache.bind(request);
          PointWrite.rejectExists(statement);
        });
  }

  /** Returns the statement, or null if it could not be parsed. */
  BoundStatement statement() {
    return statement;
  }

  /** Returns the item that the statement names, or null if it has not been planned. */
  ReadKey address() {
    return address;
  }

  void plan(TableAccess access, String account, Deadline deadline) {
    attempt(
        () ->
            access.validate(
                account, statement.table(), deadline, table -> plan(table.definition())));
  }

  private void plan(TableDefinition table) {
    if (statement.isSelect()) {
      read = PointRead.require(statement, table, "BatchExecuteStatement");
    } else {
      write = PointWrite.of(statement, table);
    }
    address =
        new ReadKey(
            table.id(),
            Spaces.ITEMS,
            ItemEntry.key(
                table.key(), read == null ? write.action().key() : read.lookup().keys().get(0)));
  }

  void execute(
      DataPlane engine,
      String account,
      CapacityReport capacity,
      MemoryBudget.Reservation memory,
      Deadline deadline) {
    attempt(
        () -> {
          if (deadline.hasPassed()) {
            throw new TransientException(
                "The batch timed out before this statement. Send it again.");
          }
          boolean mayReturnItem =
              read != null
                  || write.returning() != ReturnValues.NONE
                  || statement.request().returnsItemOnFailure();
          if (mayReturnItem && memory.growForItems(1, deadline) == 0) {
            throw memory.exhaustedError();
          }
          item =
              read == null
                  ? write.execute(engine.writer(), account, capacity, deadline)
                  : read.result(
                      engine.reader().get(account, read.lookup(), deadline).get(0), capacity);
        });
  }

  /** Never fails the whole request, because a 503 would wrongly cover the statements before it. */
  private void attempt(Runnable stage) {
    if (error != null) {
      return;
    }
    try {
      stage.run();
    } catch (ServiceException e) {
      error = e;
    } catch (TransientException | StaleRevisionException e) {
      error = new ServiceException(ErrorType.SERVICE_UNAVAILABLE, e.getMessage());
    } catch (LimitExceededException | UnsupportedException e) {
      error = ServiceException.validation(e.getMessage());
    } catch (TableNotFoundException e) {
      error = TableDirectory.notFound();
    } catch (StorageException e) {
      LOG.warn("A statement of a batch on table '{}' failed", statement.table().name(), e);
      error =
          new ServiceException(
              ErrorType.INTERNAL_SERVER_ERROR,
              "The statement may or may not have been applied. Read the item before you send it again.");
    }
  }

  /**
   * Writes the BatchStatementResponse. DynamoDB names the table only if the statement was valid.
   */
  void writeTo(JsonWriter out) {
    out.object();
    if (error != null) {
      Reason reason = Reason.of(error);
      out.name("Error").object().member("Code", reason.code()).member("Message", reason.message());
      writeItem(out, reason.item());
      out.endObject();
    }
    out.member("TableName", address == null ? null : statement.table().requested());
    writeItem(out, item);
    out.endObject();
  }

  private static void writeItem(JsonWriter out, Bytes json) {
    if (json != null) {
      out.name("Item").raw(json);
    }
  }
}
