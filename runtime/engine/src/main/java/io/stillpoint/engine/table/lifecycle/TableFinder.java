package io.stillpoint.engine.table.lifecycle;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.NeedsRecoveryException;
import io.stillpoint.engine.catalog.RegistryCache;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.catalog.TableIntent.Kind;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.TableRef;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Finds tables in any status for the operations that describe or change them. Unlike {@link
 * TableDirectory}, it always reads the current definition from the instance. A table that its
 * instance has not created yet, or has already dropped, is described by its intent. The context
 * {@linkplain CallContext#authorize authorizes} what a lookup by name finds. Thread-safe.
 */
@Component(service = TableFinder.class)
public final class TableFinder {
  private final NameRegistry registry;
  private final TableDirectory tables;
  private final TableLocator locator;
  private final RegistryCache registrations;
  private final TableLifecycle lifecycle;

  @Activate
  public TableFinder(
      @Reference NameRegistry registry,
      @Reference TableDirectory tables,
      @Reference TableLocator locator,
      @Reference RegistryCache registrations,
      @Reference TableLifecycle lifecycle) {
    this.registry = registry;
    this.tables = tables;
    this.locator = locator;
    this.registrations = registrations;
    this.lifecycle = lifecycle;
  }

  /**
   * Like {@link #find(TableRef, CallContext)}, but also shows an update or deletion that the
   * instance has not applied yet.
   */
  public Optional<TableInfo> findWithPending(TableRef ref, CallContext context) {
    Deadline limit = Attempt.within(context.deadline()).deadline();
    return authorized(findPending(context.account(), ref, limit), context)
        .or(() -> find(ref, context));
  }

  private static Optional<TableInfo> authorized(Optional<TableInfo> found, CallContext context) {
    found.ifPresent(table -> context.authorize(table.definition()));
    return found;
  }

  private Optional<TableInfo> findPending(String account, TableRef ref, Deadline deadline) {
    if (registrations.isHanging()) {
      return lastKnownUpdate(account, ref.name());
    }
    try {
      // A deletion's intent outlasts the registration, but clients already see the name as free.
      return findIntent(account, ref.name(), deadline)
          .filter(intent -> intent.kind() != Kind.CREATE)
          .filter(intent ->
              registry
                  .find(account, ref.name(), deadline)
                  .filter(row -> row.table().equals(intent.table()))
                  .isPresent())
          .map(TableIntent::toInfo);
    } catch (StorageException | ServiceException e) {
      return lastKnownUpdate(account, ref.name());
    }
  }

  private Optional<TableInfo> lastKnownUpdate(String account, String name) {
    return lifecycle.lastActiveIntents().stream()
        .filter(intent -> intent.kind() == Kind.UPDATE)
        .filter(intent -> intent.definition().account().equals(account))
        .filter(intent -> intent.definition().name().equals(name))
        .findFirst()
        .map(TableIntent::toInfo);
  }

  private Optional<TableIntent> findIntent(String account, String name, Deadline deadline) {
    return intents(account, deadline)
        .filter(intent -> intent.definition().name().equals(name))
        .findFirst();
  }

  private Stream<TableIntent> intents(String account, Deadline deadline) {
    return lifecycle.activeIntents(deadline).stream()
        .filter(intent -> intent.definition().account().equals(account));
  }

  /**
   * Returns the names of an account's tables that are being created and may not be registered yet.
   * Call this before reading the registry, so that no table slips between the two.
   */
  public List<String> namesBeingCreated(String account, Deadline deadline) {
    return intents(account, deadline)
        .filter(intent -> intent.kind() == Kind.CREATE)
        .map(intent -> intent.definition().name())
        .toList();
  }

  /** Returns the named table, or empty if the account has no such table. */
  public Optional<TableInfo> find(TableRef ref, CallContext context) {
    return authorized(findStored(context.account(), ref, context.deadline()), context);
  }

  private Optional<TableInfo> findStored(String account, TableRef ref, Deadline deadline) {

    TableHandle cached = tables.validated(account, ref.name());
    if (cached != null) {
      // The cached route saves a registry read and works while the metadata store is unavailable.
      Optional<TableInfo> live =
          locator.follow(cached, deadline).filter(LocatedTable::isLive).map(TableFinder::toInfo);
      if (live.isPresent()) {
        return live;
      }
    }
    return findRegistered(account, ref.name(), deadline)
        .or(() ->
            findIntent(account, ref.name(), deadline)
                .filter(intent -> intent.kind() == Kind.CREATE)
                .map(TableIntent::toInfo))
        // The creation may have finished between the two reads.
        .or(() -> findRegistered(account, ref.name(), deadline));
  }

  private Optional<TableInfo> findRegistered(String account, String name, Deadline deadline) {
    Countdown expiry = tables.newRouteExpiry();
    return registrations
        .find(account, name, deadline)
        .flatMap(row -> find(row, copy -> tables.cache(copy, expiry), deadline));
  }

  /**
   * Returns a registered table, or empty if it has been deleted.
   *
   * @throws NeedsRecoveryException if no copy may serve the table
   */
  public Optional<TableInfo> find(TableRegistration row, Deadline deadline) {
    return find(row, copy -> {}, deadline);
  }

  private Optional<TableInfo> find(
      TableRegistration row, Consumer<LocatedTable> onServing, Deadline deadline) {
    Optional<LocatedTable> located = locator.locate(row, deadline);
    located.filter(LocatedTable::serves).ifPresent(onServing);
    return located
        .map(TableFinder::toInfo)
        .or(() ->
            // A table that the backend has dropped stays DELETING until the deletion is due.
            findIntent(row.account(), row.name(), deadline)
                .filter(intent -> TableDeletion.isDeletionOf(intent, row.table()))
                .map(TableIntent::toInfo));
  }

  static TableInfo toInfo(LocatedTable table) {
    TableStatus status = table.isLive() ? table.definition().status() : TableStatus.DELETING;
    return new TableInfo(table.definition(), status, table.stored().revision(), table.instance());
  }
}
