package io.stillpoint.engine.dynamodb;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.UpdateRule;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.TableChange;
import io.stillpoint.protocol.model.TableRef;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The rules of the API's table operations, for features that create or change tables. Methods with
 * a deadline or a context block. They throw {@code ServiceException} or the backend's {@code
 * StorageException}. Thread-safe.
 */
public interface TableApi {
  /**
   * Defines a new table with the status CREATING.
   *
   * @param due when it becomes ACTIVE; null if a restore or import will activate it
   */
  TableDefinition define(String account, CreateTable request, @Nullable Instant due);

  /** Applies a change to a table that is not created yet, and so needs no backfill for TTL. */
  TableDefinition applyToNew(TableDefinition table, TableChange change);

  /**
   * Returns the validated instance for a new table: the requested one or, if that is null, the
   * configured one.
   */
  String place(String table, @Nullable String requested, Deadline deadline);

  /**
   * Returns the TableDescription of a definition, with its whole schema and latest values but
   * without sizes.
   */
  Json.Obj describe(TableDefinition table);

  /**
   * Finds a table in any status, as an accepted operation will leave it.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if it does not exist
   */
  TableInfo find(TableRef ref, CallContext context);

  /** Like {@link #find}, but returns empty if the table does not exist. */
  Optional<TableInfo> findIfPresent(TableRef ref, CallContext context);

  /** Sets the rule that {@link #alter} applies to the requests of an API operation. */
  void defineUpdate(String operation, UpdateRule rule);

  /**
   * Changes a table's definition atomically, as UpdateTable does.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if the table does not exist
   */
  TableInfo alter(TableChange change, CallContext context);

  /** Returns which tables a caller may see in a listing, by name. */
  Predicate<String> visibleTo(Caller caller, Access listing);
}
