package io.stillpoint.engine.dynamodb.table;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.PlacementRules;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.catalog.TableErrors;
import io.stillpoint.engine.catalog.TableInfo;
import io.stillpoint.engine.catalog.TableIntents;
import io.stillpoint.engine.catalog.TableRegistration;
import io.stillpoint.engine.catalog.TableSizes;
import io.stillpoint.engine.catalog.UpdateRule;
import io.stillpoint.engine.changelog.ChangeLogs;
import io.stillpoint.engine.deployment.DeletionClock;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.dynamodb.Access;
import io.stillpoint.engine.dynamodb.TableApi;
import io.stillpoint.engine.dynamodb.authorization.DefinitionFinder;
import io.stillpoint.engine.dynamodb.authorization.Listings;
import io.stillpoint.engine.dynamodb.stream.StreamOperations;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.table.lifecycle.TableFinder;
import io.stillpoint.engine.table.lifecycle.TableLifecycle;
import io.stillpoint.engine.table.lifecycle.TableListeners;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.IndexDefinition;
import io.stillpoint.format.table.IndexStatus;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableHistory;
import io.stillpoint.format.table.TableStatus;
import io.stillpoint.format.table.TimeToLive;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import io.stillpoint.protocol.model.CreateTable;
import io.stillpoint.protocol.model.ListTables;
import io.stillpoint.protocol.model.NewIndex;
import io.stillpoint.protocol.model.PolicyRequest;
import io.stillpoint.protocol.model.StreamRef;
import io.stillpoint.protocol.model.TableChange;
import io.stillpoint.protocol.model.TableClass;
import io.stillpoint.protocol.model.TableRef;
import io.stillpoint.protocol.model.TableRequest;
import io.stillpoint.protocol.model.TagChange;
import io.stillpoint.protocol.model.UpdateTable;
import io.stillpoint.protocol.model.UpdateTimeToLive;
import io.stillpoint.support.concurrent.Retry;
import io.stillpoint.support.concurrent.Wait;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Implements CreateTable, DescribeTable, ListTables, UpdateTable and DeleteTable (DDB-1).
 *
 * <p>Each operation blocks and returns the JSON response body. Failures are reported as {@code
 * ServiceException} or as the backend's {@code StorageException}. Thread-safe.
 */
@Component(service = {TableOperations.class, TableApi.class})
public final class TableOperations implements TableApi {
  public static final Access LIST_TABLES = Access.listing("ListTables", null, "");

  private static final Duration PENDING_POLL = Duration.ofMillis(100);

  /** The time that a change keeps for itself while it waits for the previous one. */
  private static final Duration ALTER_RESERVE = Duration.ofMillis(1_500);

  private static final TableSizes.Sizes NO_ITEMS = new TableSizes.Sizes(Map.of());

  /** One more than the largest page of ListTables, which shows whether more tables follow. */
  private static final int LIST_PAGE_SIZE = 101;

  private final BackendDirectory backends;
  private final Metadata metadata;
  private final NameRegistry registry;
  private final PlacementRules placementRules;
  private final TableLifecycle lifecycle;
  private final TableSizes sizes;
  private final ChangeLogs changeLogs;
  private final SettingsSource settings;
  private final EngineClock clock;
  private final DeletionClock deletionClock;
  private final TableFinder finder;
  private final Listings listings;

  @Activate
  public TableOperations(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference DeletionClock deletionClock,
      @Reference Metadata metadata,
      @Reference NameRegistry registry,
      @Reference PlacementRules placementRules,
      @Reference TableFinder finder,
      @Reference TableLifecycle lifecycle,
      @Reference TableSizes sizes,
      @Reference ChangeLogs changeLogs,
      @Reference SettingsSource settings) {
    this.metadata = metadata;
    this.placementRules = placementRules;

    this.backends = backends;
    this.registry = registry;
    this.lifecycle = lifecycle;
    this.sizes = sizes;
    this.changeLogs = changeLogs;
    this.settings = settings;
    this.clock = clock;
    this.deletionClock = deletionClock;
    this.listings = new Listings(clock, () -> settings.current().region());
    this.finder = finder;
    lifecycle.limitTables(account -> settings.current().quotas().maxTables(account));
    defineUpdate("UpdateTable", (table, json) -> update(table, UpdateTable.from(json)));
    defineUpdate(
        "UpdateTimeToLive",
        (table, json) -> TimeToLiveOperations.apply(table, UpdateTimeToLive.from(json)));
    defineUpdate(
        "TagResource",
        (table, json) -> TagOperations.apply(table, TagChange.fromTagResource(json), now()));
    defineUpdate(
        "UntagResource",
        (table, json) -> TagOperations.apply(table, TagChange.fromUntagResource(json), now()));
    defineUpdate(
        PolicyRequest.PUT,
        (table, json) -> policyRules().apply(table, PolicyRequest.fromPut(json)));
    defineUpdate(
        PolicyRequest.DELETE,
        (table, json) -> policyRules().apply(table, PolicyRequest.fromDelete(json)));
  }

  @Override
  public void defineUpdate(String operation, UpdateRule rule) {
    lifecycle.defineUpdate(operation, rule);
  }

  /** Creates a table and describes it with the status CREATING. */
  public Bytes createTable(CreateTable request, CallContext context) {
    String name = request.table().name();
    String instance = place(name, null, context.deadline());
    TableDefinition definition = define(context.account(), request, transitionDueAt(instance));

    lifecycle.create(definition, instance, context.deadline());
    TableInfo created = new TableInfo(definition, TableStatus.CREATING, 0, instance);
    return description("TableDescription", awaitIfInstant(created), NO_ITEMS);
  }

  @Override
  public TableDefinition applyToNew(TableDefinition table, TableChange change) {
    TableDefinition next = lifecycle.plan(new TableInfo(table, TableStatus.ACTIVE, 0, ""), change);
    return next.setting(TimeToLive.SETTING)
        .map(ttl ->
            next.with(TimeToLive.SETTING, new TimeToLive(ttl.attribute(), ttl.space(), false)))
        .orElse(next);
  }

  @Override
  public String place(String table, @Nullable String requested, Deadline deadline) {
    String instance = requested == null ? settings.current().instanceFor(table) : requested;
    String remedy =
        requested == null
            ? "Change the setting place.<pattern> or default, whose owner setting:list shows"
            : "Choose another instance";
    checkPlacement(table, instance, remedy, deadline);
    return instance;
  }

  @Override
  public Json.Obj describe(TableDefinition table) {
    TableStatus status =
        table.status() == TableStatus.CREATING ? table.status() : TableStatus.ACTIVE;
    return JsonFields.parse(description("Table", new TableInfo(table, status, 0, ""), NO_ITEMS))
        .child("Table")
        .object();
  }

  @Override
  public TableDefinition define(String account, CreateTable request, @Nullable Instant due) {
    List<IndexDefinition> indexes = new ArrayList<>();
    int space = Spaces.FIRST_INDEX;
    for (NewIndex index : request.indexes()) {
      indexes.add(TableUpdate.define(index, space++, request.billingMode().name()));
    }
    TableDefinition definition =
        new TableDefinition(
            TableId.random(),
            account,
            request.table().name(),
            TableStatus.CREATING,
            now(),
            request.key(),
            request.billingMode().name(),
            ThroughputRules.apply(
                "table", null, request.throughput(), request.billingMode().name()),
            Objects.requireNonNullElse(request.tableClass(), TableClass.STANDARD).name(),
            request.deletionProtection(),
            indexes,
            space,
            due);
    VectorRules.check(definition);
    definition = EncryptionRules.apply(definition, request.encryption(), settings.current());
    definition =
        StreamRules.create(definition, request.stream(), settings.current().streamShards());
    definition = policyRules().create(definition, request.policy());
    return TagOperations.withTags(definition, request.tags())
        .with(TableHistory.CLASS_REQUESTED, request.tableClass() == null ? null : true);
  }

  /**
   * Rejects a configured placement on an instance that is missing or that not all servers can
   * reach.
   */
  private void checkPlacement(String table, String instance, String remedy, Deadline deadline) {
    List<String> running =
        backends.instances().stream()
            .filter(state -> !state.rejected())
            .map(state -> "'" + state.name() + "'")
            .toList();
    if (!running.contains("'" + instance + "'")) {
      throw ServiceException.validation(
          "Table '"
              + table
              + "' is placed on the backend instance '"
              + instance
              + "', which is not running. "
              + (running.isEmpty()
                  ? "No backend instance is running."
                  : "Running: " + String.join(", ", running) + ".")
              + " "
              + remedy
              + ", or start the instance.");
    }
    placementRules
        .placementProblem(instance, deadline)
        .ifPresent(problem -> {
          throw ServiceException.validation(
              "Table '"
                  + table
                  + "' is placed on the backend instance '"
                  + instance
                  + "'. "
                  + problem
                  + " "
                  + remedy
                  + ".");
        });
  }

  /** Describes a table in any status. The sizes may be cached. */
  public Bytes describeTable(TableRequest request, CallContext context) {
    TableInfo table = find(request.table(), context);
    return description("Table", table, sizes(table));
  }

  /** Returns one page of the table names that the caller may see. */
  public Bytes listTables(Caller caller, ListTables request, CallContext context) {
    String start =
        request.exclusiveStartTableName() == null ? "" : request.exclusiveStartTableName();
    Predicate<String> visible = visibleTo(caller, LIST_TABLES);
    List<String> creating = finder.namesBeingCreated(caller.account(), context.deadline());
    // Table names are ASCII, so this is the order of the registry.
    NavigableSet<String> names = new TreeSet<>();
    String after = start;
    while (names.size() <= request.limit()) {
      List<TableRegistration> read =
          registry.list(caller.account(), after, LIST_PAGE_SIZE, context.deadline());
      read.stream().map(TableRegistration::name).filter(visible).forEach(names::add);
      if (read.size() < LIST_PAGE_SIZE) {
        break;
      }
      after = read.getLast().name();
    }
    creating.stream()
        .filter(name -> name.compareTo(start) > 0 && visible.test(name))
        .forEach(names::add);
    boolean more = names.size() > request.limit();
    List<String> page = names.stream().limit(request.limit()).toList();
    JsonWriter out = new JsonWriter().object();
    if (more) {
      out.member("LastEvaluatedTableName", page.getLast());
    }
    out.name("TableNames").array();
    page.forEach(out::value);
    return out.endArray().endObject().toBytes();
  }

  /** Updates a table and describes it, usually as UPDATING. A new index is backfilled later. */
  public Bytes updateTable(UpdateTable request, CallContext context) {
    TableInfo updated = alter(request, context);
    return description("TableDescription", awaitIfInstant(updated), sizes(updated));
  }

  private TableDefinition update(TableInfo table, UpdateTable request) {
    TableDefinition next = TableUpdate.apply(table, request, transitionDueAt(table.instance()));
    VectorRules.check(next);
    next =
        StreamRules.update(
            next, request.stream(), settings.current().streamShards(), now(), deletionClock);
    next = EncryptionRules.apply(next, request.encryption(), settings.current());
    return HistoryRules.recordChanges(table.definition(), next, clock.millis());
  }

  TableInfo awaitIfInstant(TableInfo table) {
    return settings.current().instantTables() ? new TransitionWaiter(finder).await(table) : table;
  }

  @Override
  public TableInfo alter(TableChange change, CallContext context) {
    // After a concurrent change, validate the request against the new definition.
    return Retry.on(StaleRevisionException.class)
        .call(
            context.deadline(),
            () ->
                lifecycle.update(awaitPreviousChange(change, context), change, context.deadline()));
  }

  /** Waits on behalf of a client that may have been told that the previous change was done. */
  private TableInfo awaitPreviousChange(TableChange change, CallContext context) {
    TableInfo table;
    do {
      table = find(change.table(), context);
    } while (table.isPending()
        && context.deadline().remainingNanos() > ALTER_RESERVE.toNanos()
        && Wait.pause(PENDING_POLL));
    return table;
  }

  /** Returns the listeners that take part in these operations. */
  public TableListeners listeners() {
    return lifecycle.listeners();
  }

  /** Deletes a table and describes it with the status DELETING, also on a repeated request. */
  public Bytes deleteTable(TableRequest request, CallContext context) {
    // After a concurrent change the table may be protected, so validate again.
    return Retry.on(StaleRevisionException.class)
        .call(context.deadline(), () -> delete(find(request.table(), context), context));
  }

  private Bytes delete(TableInfo table, CallContext context) {
    switch (table.status()) {
      case CREATING -> {
        // Without a due time, a job is filling the table. If that job is gone, the table would
        // never become ACTIVE, so it may be deleted.
        if (table.definition().dueAt() != null) {
          throw TableErrors.inUse(table.name(), "created");
        }
      }
      case UPDATING -> {
        requireNoIndexChange(table);
        throw TableErrors.deletionDuringUpdate(table.name());
      }
      case DELETING -> {
        // A database restore can bring back a sealed table without its intent.
        if (table.definition().status() != TableStatus.DELETING
            || new TableIntents(metadata).isActive(table.definition().id(), context.deadline())) {
          return description("TableDescription", awaitIfInstant(table), sizes(table));
        }
      }
      case ACTIVE -> requireNoIndexChange(table);
    }
    listeners().requireUnused(table);
    requireNoSwap(table);
    if (table.definition().isMigrating()) {
      throw TableErrors.inMigration(table.name());
    }
    if (table.definition().deletionProtection()) {
      throw ServiceException.validation(
          "Resource cannot be deleted as it is currently protected against deletion. Disable"
              + " deletion protection first.");
    }
    TableSizes.Sizes lastSizes = sizes(table);
    listeners().beforeDeletion(table.definition());
    if (settings.current().instantTables()) {
      lifecycle.deleteNow(List.of(table), Deadline.after(TransitionWaiter.LIMIT));
    } else {
      lifecycle.delete(table, transitionDueAt(table.instance()));
    }
    sizes.invalidate(table.definition().id());
    return description(
        "TableDescription",
        new TableInfo(table.definition(), TableStatus.DELETING, table.revision(), table.instance()),
        lastSizes);
  }

  /** Ignores local indexes: only a recovery rebuilds one, and no request could cancel that. */
  private static void requireNoIndexChange(TableInfo table) {
    for (IndexDefinition index : table.definition().indexes()) {
      if (index.kind() != IndexDefinition.Kind.LOCAL && index.status() != IndexStatus.ACTIVE) {
        throw TableErrors.deletionDuringIndexChange();
      }
    }
  }

  private static void requireNoSwap(TableInfo table) {
    if (table.definition().swap() != null) {
      throw TableErrors.inSwap(table.name());
    }
  }

  @Override
  public TableInfo find(TableRef ref, CallContext context) {
    return findIfPresent(ref, context).orElseThrow(() -> TableDirectory.notFound(ref.name()));
  }

  @Override
  public Optional<TableInfo> findIfPresent(TableRef ref, CallContext context) {
    return finder.findWithPending(ref, context);
  }

  /** Implements {@link DefinitionFinder}. */
  public Optional<TableDefinition> findDefinition(Access access, CallContext context) {
    StreamRef stream = access.streamRef();
    Optional<TableInfo> table =
        stream == null
            ? findIfPresent(Objects.requireNonNull(access.table()), context)
            : streams().findIfPresent(stream, context);
    return table.map(TableInfo::definition);
  }

  @Override
  public Predicate<String> visibleTo(Caller caller, Access listing) {
    return listings.visibleTo(caller, listing);
  }

  /** Returns null if a table serves, but could not be measured in time. */
  private TableSizes.@Nullable Sizes sizes(TableInfo table) {
    if (table.status() == TableStatus.CREATING || table.status() == TableStatus.DELETING) {
      return sizes.of(table, Deadline.after(Duration.ZERO)).orElse(NO_ITEMS);
    }
    return sizes.of(table).orElse(null);
  }

  private Bytes description(String member, TableInfo table, TableSizes.@Nullable Sizes sizes) {
    JsonWriter out = new JsonWriter(1024).object().name(member);
    DescriptionWriter.write(out, table, sizes, settings.current().region());
    return out.endObject().toBytes();
  }

  private Instant transitionDueAt(String instance) {
    return settings.current().instantTables()
        ? now()
        : now().plus(backends.controlPlaneDelay(instance));
  }

  /** Returns the operations on these tables' streams. */
  public StreamOperations streams() {
    return new StreamOperations(
        registry, finder, changeLogs, lifecycle.deletedStreams(), settings, listings);
  }

  PolicyRules policyRules() {
    return new PolicyRules(settings.current().region(), now());
  }

  Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }
}
