package io.stillpoint.engine.dynamodb.partiql;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.LimitExceededException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TableNotFoundException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.error.UnsupportedException;
import io.stillpoint.api.storage.DamagedEntryException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.dynamodb.CallPart;
import io.stillpoint.engine.dynamodb.DataPlane;
import io.stillpoint.engine.dynamodb.capacity.CapacityReport;
import io.stillpoint.engine.item.read.SharedReservation;
import io.stillpoint.format.entry.ItemEntry;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.error.TransactionCanceledException.Reason;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.protocol.model.ReturnValues;
import io.stillpoint.protocol.model.StatementRequest;
import io.stillpoint.protocol.partiql.BoundStatement;
import io.stillpoint.protocol.partiql.StatementCache;
import io.stillpoint.support.concurrent.Stages;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes one statement of a batch through parsing, planning and execution. A failure becomes the
 * statement's own result and skips its later stages. Not thread-safe.
 */
final class BatchEntry {
  private static final Logger LOG = LoggerFactory.getLogger(BatchEntry.class);

  private final CallPart callPart = new CallPart();
  private @Nullable BoundStatement statement;
  private @Nullable PointRead read;
  private @Nullable PointWrite write;
  private @Nullable ReadKey address;
  private @Nullable Bytes item;
  private @Nullable ServiceException error;

  BatchEntry(StatementCache cache, StatementRequest request) {
    try {
      statement = cache.bind(request);
      PointWrite.rejectExists(statement);
    } catch (ServiceException e) {
      error = e;
    }
  }

  /** Returns the statement, or null if it could not be parsed. */
  @Nullable BoundStatement statement() {
    return statement;
  }

  /** Returns the item that the statement names, or null if it has not been planned. */
  @Nullable ReadKey address() {
    return address;
  }

  BoundStatement bound() {
    return Objects.requireNonNull(statement, "statement");
  }

  CallPart callPart() {
    return callPart;
  }

  boolean isRead() {
    return read != null;
  }

  private PointWrite write() {
    return Objects.requireNonNull(write, "write");
  }

  CompletionStage<Void> plan(TableAccess access, CallContext context) {
    return attempt(() -> {
      callPart.requireAllowed();
      return access.validate(bound().table(), context, table -> plan(table.definition()));
    });
  }

  private void plan(TableDefinition table) {
    if (bound().isSelect()) {
      read = PointRead.require(bound(), table, "BatchExecuteStatement");
    } else {
      write = PointWrite.of(bound(), table);
    }
    address =
        new ReadKey(
            table.id(),
            Spaces.ITEMS,
            ItemEntry.key(
                table.key(), read == null ? write().action().key() : read.lookup().keys().get(0)));
  }

  CompletionStage<Void> execute(
      DataPlane engine, CapacityReport capacity, SharedReservation memory, CallContext context) {
    return memory.withPart(part ->
        attempt(() ->
                reserve(memory, part, context.deadline())
                    .thenCompose(reserved -> run(engine, capacity, context.withMemory(part)))
                    .thenAccept(json -> item = json))
            .thenRun(() -> part.resize(returnedBytes())));
  }

  private CompletionStage<Void> reserve(
      SharedReservation memory, MemoryBudget.Reservation part, Deadline deadline) {
    if (deadline.hasPassed()) {
      throw ClientMessages.retryable("The batch timed out before this statement. Send it again.");
    }
    boolean mayReturnItem =
        read != null
            || write().returning() != ReturnValues.NONE
            || bound().request().returnsItemOnFailure();
    if (!mayReturnItem) {
      return CompletableFuture.completedFuture(null);
    }
    return memory
        .growForItems(part, 1, deadline)
        .thenAccept(items -> {
          if (items == 0) {
            throw part.exhaustedError();
          }
        });
  }

  private int returnedBytes() {
    Bytes returned = error == null ? item : Reason.of(error).item();
    return returned == null ? 0 : returned.length();
  }

  private CompletionStage<Bytes> run(
      DataPlane engine, CapacityReport capacity, CallContext context) {
    PointRead read = this.read;
    return read == null
        ? write().execute(engine.writer(), capacity, context)
        : engine
            .reader()
            .get(read.lookup(), context)
            .thenApply(items -> read.result(items.get(0), capacity));
  }

  /** Never fails the whole request, because a 503 would wrongly cover the other statements. */
  private CompletionStage<Void> attempt(Supplier<CompletionStage<Void>> stage) {
    if (error != null) {
      return CompletableFuture.completedFuture(null);
    }
    return Stages.call(stage)
        .exceptionally(failure -> {
          error = translate(Stages.unchecked(failure));
          if (error.type() == ErrorType.ACCESS_DENIED) {
            // The guard may have denied it, after the call had started.
            callPart.deny(error);
          }
          return null;
        });
  }

  private ServiceException translate(RuntimeException e) {
    return switch (e) {
      case ServiceException service -> service;
      case TransientException _, StaleRevisionException _ ->
          ServiceException.of(ErrorType.SERVICE_UNAVAILABLE, e);
      case LimitExceededException _, UnsupportedException _ ->
          ServiceException.validation(Throwables.message(e));
      case TableNotFoundException _ -> TableDirectory.notFound();
      case DamagedEntryException _ -> ServiceException.of(ErrorType.INTERNAL_SERVER_ERROR, e);
      case StorageException _ -> {
        LOG.warn("A statement of a batch on table '{}' failed", bound().table().name(), e);
        yield new ServiceException(
            ErrorType.INTERNAL_SERVER_ERROR,
            "The statement may or may not have been applied. Read the item before you send it again.");
      }
      default -> throw e;
    };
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
    out.member("TableName", address == null ? null : bound().table().requested());
    writeItem(out, item);
    out.endObject();
  }

  private static void writeItem(JsonWriter out, @Nullable Bytes json) {
    if (json != null) {
      out.name("Item").raw(json);
    }
  }
}
