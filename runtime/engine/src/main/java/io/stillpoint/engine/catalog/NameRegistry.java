package io.stillpoint.engine.catalog;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.catalog.ServerRegistry.Reach;
import io.stillpoint.engine.catalog.ServerRegistry.Report;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ErrorType;
import io.stillpoint.protocol.error.ServiceException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Maps each account and table name to a table ID and the instance that holds the table.
 *
 * <p>The rows live in the metadata store. Methods that take a deadline block. They throw {@code
 * ServiceException} (SERVICE_UNAVAILABLE) while the home instance is unavailable, and propagate the
 * store's {@code StorageException}. Thread-safe.
 */
@Component(service = NameRegistry.class)
public final class NameRegistry {
  static final String COLLECTION = "table";
  private static final int PAGE_SIZE = 1_000;

  private final BackendDirectory directory;
  private final Supplier<String> home;
  private final InstanceIdentities identities;
  private final HomeLocator locator;
  private final Timelines timelines;
  private final ServerRegistry servers;
  private final DefinitionCache definitions = new DefinitionCache();

  /** The rows of the last complete listing. Several pollers list all tables every few seconds. */
  private volatile Map<VersionedRow, TableRegistration> decoded = Map.of();

  @Activate
  public NameRegistry(
      BundleContext context,
      @Reference BackendDirectory directory,
      @Reference SettingsSource settings) {
    this(
        directory,
        () -> settings.current().home(),
        settings::relocateHome,
        context.getProperty("stillpoint.data"));
  }

  private NameRegistry(
      BackendDirectory directory,
      Supplier<String> home,
      Consumer<String> relocate,
      @Nullable String dataFolder) {
    this.directory = directory;
    this.home = home;
    Path folder = dataFolder == null ? null : Path.of(dataFolder);
    identities = new InstanceIdentities(directory, this, home, folder);
    timelines = new Timelines(directory, this, folder);
    servers = new ServerRegistry(this, folder);
    directory.services().identifyServer(servers.id(), folder);
    locator = new HomeLocator(directory, home, relocate, identities);
    if (dataFolder != null) {
      directory.services().addListener(this::onInstanceChanged);
    }
  }

  private void onInstanceChanged(String instance) {
    if (isHome(instance) && !directory.isServing(instance)) {
      // Another server may move the store while this one is cut off.
      locator.doubt();
    }
  }

  /**
   * Creates a registry outside the OSGi framework. This is a factory method because Felix logs an
   * error for each public constructor that it cannot use.
   *
   * @param home supplies the currently configured name of the home instance
   */
  public static NameRegistry on(BackendDirectory directory, Supplier<String> home) {
    return new NameRegistry(directory, home, moved -> {}, null);
  }

  /** Creates a registry outside the OSGi framework that follows a move of the metadata store. */
  public static NameRegistry on(BackendDirectory directory, SettingsSource settings, Path folder) {
    return new NameRegistry(
        directory, () -> settings.current().home(), settings::relocateHome, folder.toString());
  }

  HomeLocator locator() {
    return locator;
  }

  public EngineClock clock() {
    return directory.clock();
  }

  public BackendDirectory backends() {
    return directory;
  }

  public InstanceIdentities identities() {
    return identities;
  }

  public Timelines timelines() {
    return timelines;
  }

  public DefinitionCache definitions() {
    return definitions;
  }

  public ServerRegistry servers() {
    return servers;
  }

  /** Returns whether the instance holds the metadata store. */
  public boolean isHome(String instance) {
    return home.get().equals(instance);
  }

  /** Returns the registration for a name, regardless of the table's status. */
  public Optional<TableRegistration> find(String account, String name, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      return lease
          .call(store -> store.keyValues().get(COLLECTION, key(account, name), deadline))
          .map(NameRegistry::decode);
    }
  }

  /**
   * Lists an account's tables, ordered by the UTF-8 bytes of their names.
   *
   * @param after the exclusive start name, or empty to start at the first table
   * @param limit the maximum number of results
   */
  public List<TableRegistration> list(String account, String after, int limit, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      return lease
          .call(store -> store.keyValues().list(COLLECTION, key(account, after), limit, deadline))
          .stream()
          .map(NameRegistry::decode)
          .filter(row -> row.account().equals(account))
          .toList();
    }
  }

  /** Lists all tables, ordered by account and name. */
  public List<TableRegistration> listAll(Deadline deadline) {
    return listPages(() -> deadline);
  }

  /** Returns the tables that are registered on an instance. */
  Set<TableId> tablesOn(String instance, Deadline deadline) {
    return listAll(deadline).stream()
        .filter(row -> row.instance().equals(instance))
        .map(TableRegistration::table)
        .collect(Collectors.toSet());
  }

  /** Lists all tables with a timeout for each page, so that their number does not matter. */
  List<TableRegistration> listAllByPage(Duration timeout) {
    return listPages(() -> Deadline.after(timeout));
  }

  private List<TableRegistration> listPages(Supplier<Deadline> deadlines) {
    Map<VersionedRow, TableRegistration> rows = new LinkedHashMap<>();
    String after = "";
    while (true) {
      List<VersionedRow> page = listRows(after, deadlines.get());
      for (VersionedRow row : page) {
        TableRegistration known = decoded.get(row);
        rows.put(row, known != null ? known : decode(row));
        after = row.key();
      }
      if (page.size() < PAGE_SIZE) {
        decoded = rows;
        return new ArrayList<>(rows.values());
      }
    }
  }

  private List<VersionedRow> listRows(String afterKey, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      return lease.call(store -> store.keyValues().list(COLLECTION, afterKey, PAGE_SIZE, deadline));
    }
  }

  /**
   * Registers a table. Idempotent.
   *
   * @throws StaleRevisionException if the name belongs to a different table
   */
  public void add(TableRegistration row, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      lease
          .service()
          .keyValues()
          .create(COLLECTION, key(row.account(), row.name()), row.encode(), deadline);
    } catch (StaleRevisionException e) {
      boolean same =
          find(row.account(), row.name(), deadline)
              .filter(existing -> existing.table().equals(row.table()))
              .isPresent();
      if (!same) {
        throw e;
      }
    }
    identities.markUsed(row.instance(), deadline);
  }

  /**
   * Points a registration at an instance, and rules out copies below a cutover number.
   *
   * @param row the registration, read before the caller confirmed that the instance serves the
   *     table
   * @throws StaleRevisionException if the registration has changed since it was read
   */
  public void move(TableRegistration row, String instance, long cutoverNumber, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      lease
          .service()
          .keyValues()
          .update(
              COLLECTION,
              key(row.account(), row.name()),
              row.revision(),
              new TableRegistration(
                      row.account(),
                      row.name(),
                      row.table(),
                      instance,
                      cutoverNumber,
                      row.revision())
                  .encode(),
              deadline);
    }
    identities.markUsed(instance, deadline);
  }

  /** Unregisters a name if it still belongs to the given table. */
  public void remove(String account, String name, TableId table, Deadline deadline) {
    find(account, name, deadline)
        .filter(existing -> existing.table().equals(table))
        .ifPresent(existing -> remove(existing, deadline));
  }

  /**
   * Removes a registration. Does nothing if it was already removed.
   *
   * @throws StaleRevisionException if the registration has changed since it was read
   */
  public void remove(TableRegistration row, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      lease
          .service()
          .keyValues()
          .delete(COLLECTION, key(row.account(), row.name()), row.revision(), deadline);
    } catch (StaleRevisionException e) {
      if (e.currentRevision() != 0) {
        throw e;
      }
    }
  }

  /** Returns whether the home instance can be shared with other servers. */
  public boolean isShared() {
    return directory.isShared(home.get());
  }

  /**
   * Checks that every running server could reach a table on the given instance. Changes nothing.
   *
   * @return an explanation that names no host, or empty if the placement is allowed
   * @throws ServiceException SERVICE_UNAVAILABLE while another server is connecting to the instance
   */
  public Optional<String> placementProblem(String instance, Deadline deadline) {
    return directory.isShared(instance)
        ? reachProblem(instance, deadline)
        : privateInstanceProblem(instance, deadline);
  }

  /**
   * Registers an instance's database if necessary. Call it before a table is put on the instance.
   */
  public void prepareForTable(String instance, Deadline deadline) {
    timelines.registerIfNecessary(instance, deadline);
  }

  private Optional<String> reachProblem(String instance, Deadline deadline) {
    Map<Reach, String> ids =
        (isShared() ? servers.running(deadline) : List.<Report>of())
            .stream()
                .collect(
                    Collectors.groupingBy(
                        server -> server.reach(instance),
                        Collectors.mapping(Report::id, Collectors.joining(", "))));
    if (ids.containsKey(Reach.NONE)) {
      return Optional.of(
          "Not every server could serve a table on '%s': it is missing, refused or failed on %s (see server:list)."
              .formatted(instance, ids.get(Reach.NONE)));
    } else if (ids.containsKey(Reach.CONNECTING)) {
      throw new ServiceException(
          ErrorType.SERVICE_UNAVAILABLE,
          "Not every server can serve a table on '%s' yet: it is not connected on %s (see server:list)."
              .formatted(instance, ids.get(Reach.CONNECTING)));
    }
    return Optional.empty();
  }

  /**
   * Checks that this server sees all there is on an instance. One such as SQLite is private: each
   * server has a separate database under the same instance name.
   *
   * @return an explanation for the operator, or empty if the instance is shared or no other server
   *     is running
   */
  public Optional<String> privateInstanceProblem(String instance, Deadline deadline) {
    if (directory.isShared(instance)) {
      return Optional.empty();
    }
    try (Lease<CoordinationStore> lease = lease()) {
      return lease.service().hasOtherServers(deadline)
          ? Optional.of(
              "Other servers share the metadata store and would not find a table on '"
                  + instance
                  + "', which is private to each server.")
          : Optional.empty();
    }
  }

  /** Returns the name of the home instance. */
  public String home() {
    return home.get();
  }

  /**
   * Leases the metadata store, waiting briefly for a move. The same thread must close the lease.
   */
  public Lease<CoordinationStore> lease() {
    return locator.lease();
  }

  /** Like {@link #lease}, but lets the home instance use its own store in order to be admitted. */
  Lease<CoordinationStore> leaseToVerify(String instance) {
    return isHome(instance) && !directory.admission().isAdmitted(instance)
        ? directory.leaseCoordination(instance)
        : lease();
  }

  private static String key(String account, String name) {
    return account + "/" + name;
  }

  private static TableRegistration decode(VersionedRow row) {
    return TableRegistration.decode(row.value(), row.revision());
  }
}
