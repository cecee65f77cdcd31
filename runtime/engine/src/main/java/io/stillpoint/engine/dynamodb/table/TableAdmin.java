package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.OrphanSummary;
import io.stillpoint.engine.admin.TableSummary;
import io.stillpoint.engine.admin.Tables;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.NeedsRecoveryException;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableIntent;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.table.lifecycle.TableFinder;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.recovery.Inventory;
import io.stillpoint.engine.table.recovery.TableCopies;
import io.stillpoint.format.table.ChangeLogSettings;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableTags;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TableRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Lists and describes tables for operators, and finds and reclaims orphans. */
@Component(service = Tables.class)
public final class TableAdmin implements Tables {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Total time that one listing waits for table sizes. */
  private static final Duration SIZES_TIMEOUT = Duration.ofSeconds(2);

  /** The same for many tables, most of which keep their last measured sizes if time is short. */
  private static final Duration MANY_SIZES_TIMEOUT = Duration.ofMillis(400);

  /** From this size, a listing reads whole catalogs. */
  private static final int MANY_TABLES = 100;

  private static final Duration RECLAIM_TIMEOUT = Duration.ofSeconds(30);

  private final Metadata metadata;
  private final NameRegistry registry;
  private final DefinitionCache definitions;
  private final Inventory inventory;
  private final TableOperations operations;
  private final TableLifecycle lifecycle;
  private final TableSizes sizes;
  private final BackendDirectory backends;
  private final TableFinder finder;
  private final TableLocator locator;

  @Activate
  public TableAdmin(
      @Reference Metadata metadata,
      @Reference NameRegistry registry,
      @Reference DefinitionCache definitions,
      @Reference Inventory inventory,
      @Reference TableLocator locator,
      @Reference TableFinder finder,
      @Reference TableOperations operations,
      @Reference TableLifecycle lifecycle,
      @Reference TableSizes sizes,
      @Reference BackendDirectory backends) {
    this.metadata = metadata;
    this.registry = registry;
    this.definitions = definitions;
    this.inventory = inventory;
    this.operations = operations;
    this.lifecycle = lifecycle;
    this.sizes = sizes;
    this.backends = backends;
    this.locator = locator;
    this.finder = finder;
  }

  @Override
  public List<TableSummary> list() {
    List<TableRegistration> creating = beingCreated();
    List<TableRegistration> rows = registrations(Deadline.after(TIMEOUT));
    Deadline deadline =
        Deadline.after(rows.size() < MANY_TABLES ? SIZES_TIMEOUT : MANY_SIZES_TIMEOUT);
    return Stream.concat(
            summarize(rows, table -> sizes.of(table, deadline)).stream(),
            creating.stream()
                .filter(row -> rows.stream().noneMatch(other -> other.table().equals(row.table())))
                .map(row -> withoutDetails(row, TableSummary.Status.CREATING, Optional.empty())))
        .toList();
  }

  /** Returns the registrations that the creations in progress will add. */
  private List<TableRegistration> beingCreated() {
    try {
      return lifecycle.activeIntents(Deadline.after(TIMEOUT)).stream()
          .filter(intent -> intent.kind() == TableIntent.Kind.CREATE)
          .map(TableIntent::registration)
          .toList();
    } catch (StorageException | ServiceException e) {
      throw unreadableNames(e);
    }
  }

  private static AdminException unreadableNames(RuntimeException cause) {
    return new AdminException(
        "Cannot read the table names from the metadata store: " + cause.getMessage());
  }

  @Override
  public List<TableSummary> listWithoutSizes() {
    return summarize(registrations(Deadline.after(TIMEOUT)), table -> Optional.empty());
  }

  private List<TableSummary> summarize(
      List<TableRegistration> rows, Function<TableInfo, Optional<TableSizes.Sizes>> measure) {
    CatalogPrefetch prefetch =
        new CatalogPrefetch(backends, definitions, rows.size() < MANY_TABLES ? List.of() : rows);
    Map<String, String> timedOut = new HashMap<>();
    return rows.stream().map(row -> summary(row, prefetch, measure, timedOut)).toList();
  }

  @Override
  public List<String> names() {
    return registrations(Deadline.after(TIMEOUT)).stream()
        .map(TableRegistration::name)
        .distinct()
        .sorted()
        .toList();
  }

  private List<TableRegistration> registrations(Deadline deadline) {
    try {
      return registry.listAll(deadline);
    } catch (StorageException | ServiceException e) {
      throw unreadableNames(e);
    }
  }

  /**
   * Summarizes one table, reporting any failure in the summary.
   *
   * @param timedOut the errors of instances that timed out in this listing, which are not queried
   *     again
   */
  private TableSummary summary(
      TableRegistration row,
      CatalogPrefetch prefetch,
      Function<TableInfo, Optional<TableSizes.Sizes>> measure,
      Map<String, String> timedOut) {
    String problem = timedOut.get(row.instance());
    if (problem != null) {
      return unavailable(row, problem);
    }
    // Each table gets its own deadline, so that a slow instance does not affect the others.
    Deadline deadline = Deadline.after(TIMEOUT);
    try {
      Optional<TableInfo> found = prefetch.find(row).or(() -> find(row, deadline, timedOut));
      if (found.isEmpty()) {
        return withoutDetails(row, TableSummary.Status.DELETING, Optional.empty());
      }
      Optional<TableSizes.Sizes> sizes = measure.apply(found.get());
      return new TableSummary(
          row.account(),
          row.name(),
          row.instance(),
          statusOf(found.get()),
          OptionalLong.of(found.get().definition().indexes().size()),
          sizes.isPresent() ? OptionalLong.of(sizes.get().items().entries()) : OptionalLong.empty(),
          sizes.isPresent() ? OptionalLong.of(sizes.get().items().bytes()) : OptionalLong.empty(),
          Optional.empty());
    } catch (NeedsRecoveryException e) {
      return withoutDetails(
          row, TableSummary.Status.NEEDS_RECOVERY, Optional.of(Throwables.message(e)));
    } catch (StorageException | ServiceException e) {
      return unavailable(row, Throwables.message(e));
    } catch (RuntimeException e) {
      // One corrupt table must not fail the whole listing.
      return unavailable(row, "Cannot read the table definition: " + e);
    }
  }

  private Optional<TableInfo> find(
      TableRegistration row, Deadline deadline, Map<String, String> timedOut) {
    try {
      return finder.find(row, deadline);
    } catch (StorageException | ServiceException e) {
      if (deadline.hasPassed()) {
        timedOut.put(row.instance(), e.getMessage());
      }
      throw e;
    }
  }

  private static TableSummary.Status statusOf(TableInfo table) {
    return switch (table.status()) {
      case CREATING -> TableSummary.Status.CREATING;
      case ACTIVE -> TableSummary.Status.ACTIVE;
      case UPDATING -> TableSummary.Status.UPDATING;
      case DELETING -> TableSummary.Status.DELETING;
    };
  }

  private static TableSummary unavailable(TableRegistration row, String problem) {
    return withoutDetails(row, TableSummary.Status.UNAVAILABLE, Optional.of(problem));
  }

  private static TableSummary withoutDetails(
      TableRegistration row, TableSummary.Status status, Optional<String> problem) {
    return new TableSummary(
        row.account(),
        row.name(),
        row.instance(),
        status,
        OptionalLong.empty(),
        OptionalLong.empty(),
        OptionalLong.empty(),
        problem);
  }

  @Override
  public String describeJson(String account, String name) {
    try {
      return operations
          .describeTable(
              new TableRequest(TableRef.named(name)),
              CallContext.forBackground(account, Deadline.after(TIMEOUT)))
          .utf8();
    } catch (StorageException | ServiceException e) {
      throw new AdminException(Throwables.message(e));
    }
  }

  @Override
  public Settings settings(String account, String name) {
    TableInfo table =
        AdminErrors.translate(
            "table:list",
            () ->
                finder
                    .findWithPending(
                        TableRef.named(name),
                        CallContext.forBackground(account, Deadline.after(TIMEOUT)))
                    .orElseThrow(() -> AdminException.tableNotFound(account, name)));
    TableDefinition definition = table.definition();
    ChangeLogSettings log = ChangeLogSettings.of(definition);
    return new Settings(
        table.instance(),
        definition.setting(TimeToLive.SETTING).map(TimeToLive::attribute).orElse(""),
        log.hasRecovery() ? log.recoveryDays() : 0,
        definition.setting(TableTags.SETTING).map(TableTags::values).orElse(Map.of()));
  }

  @Override
  public String instanceOf(String account, String name) {
    try {
      return registry
          .find(account, name, Deadline.after(TIMEOUT))
          .orElseThrow(() -> AdminException.tableNotFound(account, name))
          .instance();
    } catch (StorageException | ServiceException e) {
      throw new AdminException(Throwables.message(e));
    }
  }

  @Override
  public List<OrphanSummary> orphans() {
    List<OrphanSummary> rows = new ArrayList<>();
    for (InstanceState instance : backends.instances()) {
      if (instance.rejected()) {
        continue;
      }
      try (Lease<StorageEngine> lease = backends.lease(instance.name())) {
        lease.service().diagnostics().orphans(Deadline.after(TIMEOUT)).stream()
            .map(orphan ->
                new OrphanSummary(
                    instance.name(),
                    orphan.name(),
                    OptionalLong.of(orphan.bytes()),
                    Optional.empty()))
            .forEach(rows::add);

      } catch (ServiceException | StorageException e) {
        rows.add(
            new OrphanSummary(
                instance.name(), "", OptionalLong.empty(), Optional.of(Throwables.message(e))));
      }
    }
    try {
      for (TableCopies table : inventory.find(TableCopies::disagrees)) {
        table.orphans().forEach(copy -> rows.add(summarizeOrphan(table, copy)));
      }
    } catch (ServiceException | StorageException e) {
      rows.add(
          new OrphanSummary(
              metadata.home(), "", OptionalLong.empty(), Optional.of(Throwables.message(e))));
    }
    return rows.stream().distinct().sorted(Comparator.comparing(OrphanSummary::instance)).toList();
  }

  /** Describes an orphaned copy. A protected one gets no name, because it cannot be reclaimed. */
  private static OrphanSummary summarizeOrphan(TableCopies table, LocatedTable copy) {
    String detail =
        table
            .serving()
            .map(serving -> "Stale copy; '" + serving.instance() + "' serves the table.")
            .orElse("Not in the name registry; recover can adopt it.");
    return table.isProtected(copy)
        ? new OrphanSummary(
            copy.instance(),
            "",
            OptionalLong.empty(),
            Optional.of(TableCopies.label(copy) + " has deletion protection. " + detail))
        : new OrphanSummary(
            copy.instance(), TableCopies.label(copy), OptionalLong.empty(), Optional.of(detail));
  }

  private List<String> reclaimCopies(String instance, List<String> labels, Deadline deadline) {
    List<String> deleted = new ArrayList<>();
    for (TableCopies table : inventory.find(TableCopies::disagrees)) {
      for (LocatedTable copy : table.orphans()) {
        if (copy.instance().equals(instance)
            && labels.contains(TableCopies.label(copy))
            && !table.isProtected(copy)) {
          locator.delete(copy, deadline);
          deleted.add(TableCopies.label(copy));
        }
      }
    }
    return deleted;
  }

  @Override
  public List<String> reclaim(String instance, List<String> data) {
    Deadline deadline = Deadline.after(RECLAIM_TIMEOUT);
    // The label of a table's copy has a slash, and the name of a backend's own orphan has none.
    List<String> copyLabels = data.stream().filter(name -> name.contains("/")).toList();
    List<String> backendOrphans = data.stream().filter(name -> !name.contains("/")).toList();
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      List<String> removed = new ArrayList<>();
      if (!copyLabels.isEmpty()) {
        removed.addAll(reclaimCopies(instance, copyLabels, deadline));
      }
      if (!backendOrphans.isEmpty()) {
        removed.addAll(lease.service().diagnostics().reclaim(backendOrphans, deadline));
      }
      return removed;
    } catch (ServiceException | StorageException e) {
      throw new AdminException(Throwables.message(e));
    }
  }
}
