package io.stillpoint.engine.table.lifecycle;

import static io.stillpoint.engine.job.transfer.TableData.defaultDeadline;
import static java.util.Objects.requireNonNull;

import io.stillpoint.api.error.OutcomeUnknownException;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.UpdateRule;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonReader;
import io.stillpoint.protocol.model.TableChange;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements the updates of {@link TableLifecycle}. An update is one conditional call to the
 * instance, so it needs an intent only if that call is slow. Thread-safe.
 */
final class TableAlteration {
  private static final Logger LOG = LoggerFactory.getLogger(TableAlteration.class);

  private final BackendDirectory backends;
  private final NameRegistry registry;
  private final TableDirectory tables;
  private final TableLocator locator;
  private final IntentTracker intents;
  private final Map<String, UpdateRule> rules = new ConcurrentHashMap<>();

  TableAlteration(
      BackendDirectory backends,
      NameRegistry registry,
      TableDirectory tables,
      TableLocator locator,
      IntentTracker intents) {
    this.backends = backends;
    this.registry = registry;
    this.tables = tables;
    this.locator = locator;
    this.intents = intents;
  }

  void define(String operation, UpdateRule rule) {
    rules.put(operation, rule);
  }

  /** Changes a table as specified by {@link TableLifecycle#update}. */
  TableInfo update(TableInfo table, TableChange change, Deadline deadline) {
    // If the instance is slow, the intent stores the request.
    JsonReader.requireStorable(change.body());
    TableDefinition next = plan(table, change.operation(), change.body());
    if (table.isPending()) {
      // DynamoDB would accept this change now, so the error must be one that SDKs retry.
      throw notChanged(
          table.name(),
          "The backend instance '" + table.instance() + "' has not finished the previous change.");
    }
    Attempt attempt = Attempt.within(deadline);
    try {
      StoredTable stored = store(table, next, attempt.deadline());
      return new TableInfo(next, next.status(), stored.revision(), table.instance());
    } catch (StorageException | ServiceException e) {
      if (!attempt.shouldDefer(e)) {
        throw e;
      }
      TableIntent intent = TableIntent.update(table, next, change).onTimeline(intents.timeline());
      begin(intent, e);
      intents.defer(intent, attempt);
      return intent.toInfo();
    }
  }

  /**
   * Records the intent of an update whose attempt failed, so that the poller can finish it.
   *
   * @throws StaleRevisionException if another intent holds the table's name and nothing was
   *     changed. The caller can then validate the request again
   * @throws ServiceException if the intent was not recorded for another reason, or if the outcome
   *     of the attempt or of the recording is unknown
   */
  private void begin(TableIntent intent, RuntimeException failure) {
    boolean mayTakeEffect = failure instanceof OutcomeUnknownException;
    boolean nameHeld = false;
    try {
      nameHeld = intents.begin(intent, defaultDeadline()).isPresent();
      if (!nameHeld) {
        return;
      }
    } catch (StorageException | ServiceException e) {
      mayTakeEffect |= e instanceof OutcomeUnknownException;
    } finally {
      intents.release(intent);
    }
    String name = intent.definition().name();
    String reason = "The backend instance '" + intent.instance() + "' did not finish in time.";
    if (mayTakeEffect) {
      throw TableErrors.outcomeUnknown(intent.operation(), name, intent.instance(), reason);
    }
    throw nameHeld ? new StaleRevisionException(reason, 0) : notChanged(name, reason);
  }

  private static ServiceException notChanged(String table, String reason) {
    return new ServiceException(
        ErrorType.SERVICE_UNAVAILABLE, reason + " Table '" + table + "' was not changed.");
  }

  TableDefinition plan(TableInfo table, String operation, Json.Obj request) {
    if (table.definition().swap() != null) {
      throw TableErrors.inSwap(table.name());
    } else if (table.definition().isMigrating()) {
      throw TableErrors.inMigration(table.name());
    }
    UpdateRule rule = rules.get(operation);
    if (rule == null) {
      throw new TransientException("This server does not offer " + operation + " yet.");
    }
    return rule.apply(table, request);
  }

  private StoredTable store(TableInfo table, TableDefinition next, Deadline deadline) {
    try (Lease<StorageEngine> lease = backends.lease(table.instance(), deadline)) {
      StoredTable stored =
          lease
              .service()
              .alter(
                  next.id(), table.revision(), TableDocument.encode(next), next.spaces(), deadline);
      announce(table.instance(), stored);
      return stored;
    }
  }

  private void announce(String instance, StoredTable stored) {
    tables.update(stored, instance);
    intents.onStored(instance, stored);
  }

  /** Finishes an accepted update. The deadline applies to the table's instance. */
  void resume(TableIntent intent, Deadline deadline) {
    TableDefinition accepted = intent.definition();
    Optional<LocatedTable> found =
        registry
            .find(accepted.account(), accepted.name(), defaultDeadline())
            .filter(row -> row.table().equals(intent.table()))
            .flatMap(row -> locator.locate(row, deadline))
            .filter(LocatedTable::isLive);
    // Check after reading the table: once the intent is complete, a client may undo the update.
    if (found.isPresent() && intents.isActive(intent, defaultDeadline())) {
      TableInfo table = TableFinder.toInfo(found.get());
      TableDefinition next = planAgain(intent, table);
      if (next.equals(table.definition())) {
        announce(table.instance(), found.get().stored());
      } else {
        store(table, next, deadline);
      }
    }
    intents.completeOrDefer(intent, defaultDeadline());
  }

  /**
   * Returns the accepted definition unless something else, such as the end of a backfill, has
   * changed the table. Then the request is applied to the current definition. If an earlier attempt
   * took effect after all, the request either is invalid now or changes nothing.
   */
  private TableDefinition planAgain(TableIntent intent, TableInfo table) {
    TableIntent.Update update = intent.update();
    if (table.revision() == requireNonNull(update).revision()
        || table.definition().equals(intent.definition())) {
      return intent.definition();
    }
    try {
      TableDefinition next = plan(table, update.operation(), update.request());
      ChangeLogSettings log = ChangeLogSettings.of(next);
      if (log.streams().equals(ChangeLogSettings.of(table.definition()).streams())) {
        return next;
      }
      // A stream is named after the time of planning, so planning again has renamed it. Keep the
      // accepted streams, because the response has given the client their ARN.
      ChangeLogSettings accepted = ChangeLogSettings.of(intent.definition());
      return next.with(
          ChangeLogSettings.SETTING, accepted.withFloor(log.floor()).withPins(log.pins()));
    } catch (ServiceException e) {
      boolean busy = e.type() == ErrorType.RESOURCE_IN_USE || e.type() == ErrorType.LIMIT_EXCEEDED;
      if (busy && !isBackfillingIndexOf(intent, table)) {
        // The other change must finish first.
        throw e;
      }
      LOG.info(
          "{} has no more effect on '{}': {}", update.operation(), table.name(), e.getMessage());
      return table.definition();
    }
  }

  /** Returns whether the table is busy with the very index that the update adds. */
  private static boolean isBackfillingIndexOf(TableIntent intent, TableInfo table) {
    return intent.definition().indexes().stream()
        .filter(IndexDefinition::isAllocating)
        .map(index -> index.with(IndexStatus.CREATING, true))
        .anyMatch(table.definition().indexes()::contains);
  }
}
