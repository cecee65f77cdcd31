package io.stillpoint.engine.catalog;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceState;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the last listing of the name registry, which stands in for the registry while the metadata
 * store is unavailable, and tells whether it is.
 *
 * <p>A listed table is located by the usual rule, so a copy that the registry had ruled out stays
 * ruled out. A table that is too new for the listing is looked for on the instances. Thread-safe.
 */
@Component(service = RegistryCache.class)
public final class RegistryCache {
  private static final Logger LOG = LoggerFactory.getLogger(RegistryCache.class);

  /** How long to wait for the metadata store before requests stop waiting for it. */
  static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** The timeout after a first one. Only a second timeout counts as an outage. */
  private static final Duration LONG_TIMEOUT = Duration.ofSeconds(5);

  /** The pause between searches, which keeps requests for unknown names cheap. */
  private static final Duration SEARCH_INTERVAL = Duration.ofMillis(500);

  /**
   * How long before a listing a table that it lacks may have been created. This covers a slow
   * creation and clock skew. An older table is an orphan, and is never served.
   */
  private static final Duration MAX_REGISTRATION_DELAY = Duration.ofMinutes(1);

  private final BackendDirectory backends;
  private final EngineClock clock;
  private final Metadata metadata;
  private final NameRegistry registry;
  private final TableLocator locator;
  private final Object searchLock = new Object();

  /** Until the first listing, no table is known and none is new enough to be found. */
  private volatile Listing listing = Listing.of(List.of(), Instant.MAX);

  private volatile boolean hanging;

  /** Why the last listing failed although the home instance was serving, or null. */
  private volatile @Nullable String failure;

  /** The listing that the last search added to, or null. Guarded by {@link #searchLock}. */
  private @Nullable Listing searched;

  /** When that listing may be searched for again. Guarded by {@link #searchLock}. */
  private Deadline nextSearch = Deadline.after(Duration.ZERO);

  /** The registered tables, and the newer ones that a search has found, by account and name. */
  private record Listing(
      Map<String, TableRegistration> listed,
      Map<String, TableRegistration> found,
      Set<TableId> ids,
      Instant time) {
    static Listing of(List<TableRegistration> rows, Instant time) {
      Map<String, TableRegistration> listed = new ConcurrentHashMap<>();
      rows.forEach(row -> listed.put(key(row.account(), row.name()), row));
      Set<TableId> ids = rows.stream().map(TableRegistration::table).collect(Collectors.toSet());
      return new Listing(listed, new ConcurrentHashMap<>(), ids, time);
    }

    boolean isTooOldFor(TableDefinition table) {
      return !ids.contains(table.id())
          && table.created().isAfter(time.minus(MAX_REGISTRATION_DELAY));
    }
  }

  @Activate
  public RegistryCache(
      @Reference BackendDirectory backends,
      @Reference EngineClock clock,
      @Reference Metadata metadata,
      @Reference NameRegistry registry,
      @Reference TableLocator locator) {
    this.backends = backends;
    this.clock = clock;
    this.metadata = metadata;
    this.registry = registry;
    this.locator = locator;
  }

  /** Lists the registry again. Blocks, and fails as {@link Metadata} does. */
  List<TableRegistration> refresh() {
    Instant start = clock.instant();
    Deadline prompt = Deadline.after(TIMEOUT.dividedBy(2));
    try {
      Duration timeout = hanging ? LONG_TIMEOUT : TIMEOUT;
      // Before the registry, because a creation registers its table and then completes its intent.
      List<TableRegistration> unfinished = foundUnfinished(Deadline.after(timeout));
      List<TableRegistration> rows = registry.listAllByPage(timeout);
      locator.rememberCutovers(rows);
      Listing next = Listing.of(rows, start);
      unfinished.stream()
          .filter(row -> !next.ids().contains(row.table()))
          .forEach(row -> next.found().put(key(row.account(), row.name()), row));
      listing = next;
      if (failure != null) {
        LOG.info("The metadata store responds again");
      }
      hanging = false;
      failure = null;
      return rows;
    } catch (StorageException | ServiceException e) {
      boolean confirmed = hanging || !prompt.hasPassed();
      hanging = prompt.hasPassed();
      // First, because readiness may depend on a table that the search finds.
      search();
      if (e instanceof StorageException && confirmed) {
        if (failure == null) {
          LOG.warn(
              "The metadata store on '{}' is unavailable: {}", metadata.home(), e.getMessage());
        }
        failure = Throwables.message(e);
      }
      throw e;
    }
  }

  /**
   * Returns the found tables whose creation the outage has interrupted. Clients may be using them,
   * so they must not vanish between the end of the outage and their registration.
   */
  private List<TableRegistration> foundUnfinished(Deadline deadline) {
    if (listing.found().isEmpty()) {
      return List.of();
    }
    return new TableIntents(metadata)
        .active(deadline).stream()
            .filter(intent -> intent.kind() == TableIntent.Kind.CREATE)
            .map(TableIntent::registration)
            .filter(listing.found()::containsValue)
            .toList();
  }

  /** Returns whether the last listing timed out, so that requests should not wait for the store. */
  public boolean isHanging() {
    return hanging;
  }

  /** Returns why the metadata store is unavailable, or empty if it responds. Does not block. */
  public Optional<String> outage() {
    try {
      metadata.requireAvailable();
      return Optional.ofNullable(failure);
    } catch (ServiceException e) {
      return Optional.of(Throwables.message(e));
    }
  }

  /**
   * Returns whether this server can answer data requests: the metadata store responds, or a known
   * table is on another instance that is serving. Does not block.
   */
  public boolean isReady() {
    if (outage().isEmpty()) {
      return true;
    }
    Listing current = listing;
    List<String> instances = otherServingInstances();
    return Stream.concat(current.listed().values().stream(), current.found().values().stream())
        .anyMatch(row -> instances.contains(row.instance()));
  }

  /** Returns the tables of the last listing. Does not block. */
  List<TableRegistration> lastListing() {
    return List.copyOf(listing.listed().values());
  }

  /** Returns the instances on which the last listing has a table. Does not block. */
  public Set<String> listedInstances() {
    return listing.listed().values().stream()
        .map(TableRegistration::instance)
        .collect(Collectors.toSet());
  }

  /** Returns a table's last known instance if that is serving, or else null. Does not block. */
  @Nullable String servingInstance(String account, String name) {
    Listing current = listing;
    String key = key(account, name);
    TableRegistration row = current.found().getOrDefault(key, current.listed().get(key));
    return row != null && backends.isServing(row.instance()) ? row.instance() : null;
  }

  /**
   * Reads a registration from the registry or, if that fails, returns the last known one. Blocks.
   *
   * @return empty only if the registry says that the name is free
   */
  public Optional<TableRegistration> find(String account, String name, Deadline deadline) {
    String key = key(account, name);
    Optional<TableRegistration> known = hanging ? recall(key, deadline) : Optional.empty();
    if (known.isPresent()) {
      return known;
    }
    try {
      // Leave time for the table's instance.
      Deadline sooner = Deadline.after(Duration.ofNanos(deadline.remainingNanos() / 3 * 2));
      TableRegistration found = listing.found().get(key);
      return registry.find(account, name, sooner).or(() -> ifLive(found, deadline));
    } catch (StorageException | ServiceException e) {
      return Optional.of(recall(key, deadline).orElseThrow(() -> e));
    }
  }

  private Optional<TableRegistration> recall(String key, Deadline deadline) {
    return ifLive(listing.listed().get(key), deadline)
        .or(() -> ifLive(search().found().get(key), deadline));
  }

  private Optional<TableRegistration> ifLive(@Nullable TableRegistration row, Deadline deadline) {
    return Optional.ofNullable(row)
        .filter(known -> locator.follow(known, deadline).filter(LocatedTable::isLive).isPresent());
  }

  /** Adds the tables that were created too late for the listing, and returns the listing. */
  private Listing search() {
    synchronized (searchLock) {
      Listing current = listing;
      if (!current.equals(searched) || nextSearch.hasPassed()) {
        otherServingInstances().forEach(instance -> search(instance, current));
        searched = current;
        nextSearch = Deadline.after(SEARCH_INTERVAL);
      }
      return current;
    }
  }

  private void search(String instance, Listing current) {
    try (Lease<StorageEngine> lease = backends.lease(instance)) {
      lease.service().tables(Deadline.after(TIMEOUT)).stream()
          .map(stored -> LocatedTable.of(instance, stored))
          .filter(copy -> copy.isLive() && copy.swap() == null)
          .map(LocatedTable::definition)
          .filter(current::isTooOldFor)
          .map(table -> new TableRegistration(table.account(), table.name(), table.id(), instance))
          .forEach(row -> current.found().put(key(row.account(), row.name()), row));
    } catch (StorageException | ServiceException | IllegalArgumentException e) {
      LOG.debug("Cannot list the tables of instance '{}': {}", instance, e.getMessage());
    }
  }

  /** Discards a registration that is known to be outdated. */
  void invalidate(String account, String name) {
    listing.listed().remove(key(account, name));
  }

  private List<String> otherServingInstances() {
    return backends.instances().stream()
        .filter(InstanceState::isServing)
        .map(InstanceState::name)
        .filter(instance -> !metadata.isHome(instance))
        .toList();
  }

  private static String key(String account, String name) {
    return account + "/" + name;
  }
}
