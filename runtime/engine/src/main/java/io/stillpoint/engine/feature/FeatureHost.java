package io.stillpoint.engine.feature;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.BackendServices;
import io.stillpoint.engine.backend.JobBudget;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.DefinitionCache;
import io.stillpoint.engine.catalog.LocatedTable;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableHandle;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.catalog.TableLocator;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.changelog.stream.StreamReader;
import io.stillpoint.engine.deployment.DeploymentId;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.OwnershipGuard;
import io.stillpoint.engine.dynamodb.authorization.Listings;
import io.stillpoint.engine.dynamodb.stream.StreamOperations;
import io.stillpoint.engine.job.TableWatcher;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.table.lifecycle.TableFinder;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TransitionScheduler;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableRef;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * The main way for a {@link Feature} to reach the engine: tables, their bulk data, the means to run
 * jobs, and the change log. It spares features the engine's directories of backends and tables.
 *
 * <p>It is not a complete facade. Features see which instance has a table, and choose one for a new
 * table. They also use other services directly, such as {@code TableApi}, {@code SnapshotSource},
 * {@code JobMonitor} and the signers. docs/internals/features.md lists all that they may use.
 *
 * <p>Methods about tables block until their deadline, or {@link TableData#defaultDeadline} if they
 * take none. They throw {@code ServiceException} or {@code StorageException}. Thread-safe.
 */
@Component(service = FeatureHost.class)
public final class FeatureHost {
  private final BackendDirectory backends;
  private final BackendServices services;
  private final JobBudget budget;
  private final EngineClock clock;
  private final OwnershipGuard guard;
  private final Metadata metadata;
  private final DeploymentId deploymentId;
  private final KnownTimelines knownTimelines;
  private final NameRegistry registry;
  private final DefinitionCache definitions;
  private final TableDirectory tables;
  private final TableLocator locator;
  private final TableFinder finder;
  private final TableLifecycle lifecycle;
  private final TransitionScheduler transitions;
  private final TableSizes sizes;
  private final TableWatcher watcher;
  private final ChangeLogs changeLogs;
  private final SettingsSource settings;

  @Activate
  public FeatureHost(
      @Reference BackendDirectory backends,
      @Reference BackendServices services,
      @Reference JobBudget budget,
      @Reference EngineClock clock,
      @Reference Metadata metadata,
      @Reference DeploymentId deploymentId,
      @Reference KnownTimelines knownTimelines,
      @Reference NameRegistry registry,
      @Reference DefinitionCache definitions,
      @Reference OwnershipGuard guard,
      @Reference TableDirectory tables,
      @Reference TableLocator locator,
      @Reference TableFinder finder,
      @Reference TableLifecycle lifecycle,
      @Reference TransitionScheduler transitions,
      @Reference TableSizes sizes,
      @Reference TableWatcher watcher,
      @Reference ChangeLogs changeLogs,
      @Reference SettingsSource settings) {
    this.guard = guard;
    this.backends = backends;
    this.services = services;
    this.budget = budget;
    this.clock = clock;
    this.metadata = metadata;
    this.deploymentId = deploymentId;
    this.knownTimelines = knownTimelines;
    this.registry = registry;
    this.definitions = definitions;
    this.tables = tables;
    this.locator = locator;
    this.finder = finder;
    this.lifecycle = lifecycle;
    this.transitions = transitions;
    this.sizes = sizes;
    this.watcher = watcher;
    this.changeLogs = changeLogs;
    this.settings = settings;
  }

  // Tables

  /** Returns the region in the ARNs of tables. Does not block. */
  public String region() {
    return settings.current().region();
  }

  /** Returns the registered tables of all accounts. */
  public List<TableRegistration> registrations() {
    return registry.listAll(TableData.defaultDeadline());
  }

  /** Returns the table that has a name, even if its instance is unavailable. */
  public Optional<TableRegistration> registration(String account, String name, Deadline deadline) {
    return registry.find(account, name, deadline);
  }

  /** Finds a table in any status, as clients see it. */
  public Optional<TableInfo> find(TableRef ref, CallContext context) {
    return finder.find(ref, context);
  }

  /** Reads a table from the instance that has its current copy, without using a cache. */
  public Optional<LocatedTable> locate(TableRegistration table) {
    return locator.locate(table, TableData.defaultDeadline());
  }

  /**
   * Reads all tables of one instance in one call, including copies that do not serve, but not those
   * whose definition is damaged.
   */
  public Map<TableId, LocatedTable> catalog(String instance) {
    return definitions.decodeAll(
        instance, backends.unleased(instance).tables(TableData.defaultDeadline()));
  }

  /** Returns the name of an instance's backend, such as {@code postgres}. */
  public String backendOf(String instance) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      return lease.properties().backend();
    }
  }

  /**
   * Starts creating a table.
   *
   * @param table a definition with the status CREATING. Without a due time, it keeps that status
   *     until the feature alters it
   * @throws io.stillpoint.protocol.error.ServiceException RESOURCE_IN_USE if the name is taken
   */
  public void create(TableDefinition table, String instance) {
    lifecycle.create(table, instance, TableData.defaultDeadline());
  }

  /** Returns whether any server is still creating, updating or deleting a table. */
  public boolean hasActiveIntent(TableId table) {
    return new TableIntents(metadata).isActive(table, TableData.defaultDeadline());
  }

  /**
   * Stores a definition. The new revision fences off all who use the table at an earlier one.
   *
   * @throws io.stillpoint.api.error.StaleRevisionException if the table has changed since it was
   *     located; nothing was changed
   */
  public LocatedTable alter(LocatedTable table, TableDefinition next, Deadline deadline) {
    return locator.alter(table, next, deadline);
  }

  /**
   * Makes this server use an altered table at once, and start the work that its definition calls
   * for. Other servers notice the change later. Does not block.
   */
  public void announce(LocatedTable altered) {
    tables.update(altered.stored(), altered.instance());
    transitions.watch(altered.instance(), altered.stored());
  }

  /**
   * Stores the definition of a loaded table as ACTIVE, with its indexes. Fails like {@link #alter}.
   */
  public void activate(LocatedTable loaded, TableDefinition table) {
    List<IndexDefinition> indexes =
        table.indexes().stream().map(index -> index.with(IndexStatus.ACTIVE, false)).toList();
    TableDefinition active =
        table.withIndexes(indexes, table.nextSpace()).withStatus(TableStatus.ACTIVE, null);
    invalidateSizes(table.id());
    announce(alter(loaded, active, TableData.defaultDeadline()));
  }

  /** Starts deleting a table, without the checks of DeleteTable. Fails like {@link #alter}. */
  public void delete(LocatedTable table) {
    lifecycle.delete(toInfo(table), clock().instant());
  }

  /** Returns about how many items a table has, or 0 if that is unknown. */
  public long estimateItems(LocatedTable table) {
    return items(sizes.of(toInfo(table)));
  }

  /** Like {@link #estimateItems}, but does not wait for a measurement. */
  public long lastKnownItems(TableHandle table) {
    TableDefinition definition = table.definition();
    TableInfo info =
        new TableInfo(definition, definition.status(), table.revision(), table.instance());
    return items(sizes.of(info, Deadline.after(Duration.ZERO)));
  }

  private static long items(Optional<TableSizes.Sizes> sizes) {
    return sizes.map(known -> known.items().entries()).orElse(0L);
  }

  /** Discards the cached sizes of a table that has been loaded. Does not block. */
  public void invalidateSizes(TableId table) {
    sizes.invalidate(table);
  }

  private static TableInfo toInfo(LocatedTable table) {
    TableDefinition definition = table.definition();
    return new TableInfo(
        definition, definition.status(), table.stored().revision(), table.instance());
  }

  // Bulk data

  /** Returns access to the entries of a table at the located revision. Does not block. */
  public TableData data(LocatedTable table) {
    return new TableData(backends, budget, table);
  }

  // Jobs

  public EngineClock clock() {
    return clock;
  }

  /** Returns the slots, memory and threads that all jobs of this server share. */
  public JobBudget budget() {
    return budget;
  }

  /** Returns the means to run background work on tables while they are written to. */
  public TableWatcher watcher() {
    return watcher;
  }

  /** Returns the metadata store, in which a feature keeps collections of its own. */
  public Metadata metadata() {
    return metadata;
  }

  /** Returns the deployment's ID, which changes if a clone is detached. May block. */
  public String deploymentId() {
    return deploymentId.get(TableData.defaultDeadline());
  }

  /** Returns whether other servers can use the same metadata store. */
  public boolean isShared() {
    return metadata.isShared();
  }

  /**
   * Passes on the name of each instance that appears, changes or goes. The listener must not block.
   */
  public void addInstanceListener(Consumer<String> listener) {
    services.addListener(listener);
  }

  public void removeInstanceListener(Consumer<String> listener) {
    services.removeListener(listener);
  }

  // The change log

  public ChangeLogs changeLogs() {
    return changeLogs;
  }

  /**
   * Reads a stream as the Streams API does, also that of a deleted table. The callback may run
   * again.
   */
  public <T> T readStream(String account, StreamRef stream, Function<StreamReader, T> call) {
    return new StreamOperations(
            registry,
            finder,
            changeLogs(),
            lifecycle.deletedStreams(),
            settings,
            new Listings(clock, this::region))
        .read(stream, CallContext.forBackground(account, TableData.defaultDeadline()), call);
  }

  /** Returns the timelines, to which the positions in change logs refer. */
  public KnownTimelines timelines() {
    return knownTimelines;
  }

  /** Returns what decides whether a feature may act outside the home, which may be a clone. */
  public OwnershipGuard ownership() {
    return guard;
  }

  /** Returns the IDs of the deployments whose lost home this one has replaced. */
  public Set<String> predecessors() {
    return deploymentId.predecessors(TableData.defaultDeadline());
  }

  /** Returns the IDs of the deployments from which this one was detached. */
  public Set<String> originalDeployments() {
    return deploymentId.originals(TableData.defaultDeadline());
  }
}
