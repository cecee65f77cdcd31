package io.stillpoint.engine.deployment;

import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.mapOf;
import static io.stillpoint.engine.codec.FieldType.objectOf;
import static io.stillpoint.engine.codec.FieldType.setOf;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.codec.RecordCodec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers in the {@link LocalState} where this server's data is, so that a wrong setting cannot
 * replace it with an empty database (OPS-5). The server is <em>bound</em> to its metadata store
 * once that is durable and has held a table or a key. Until then there is nothing to lose, and any
 * store will do.
 *
 * <p>Thread-safe. Reads do not block. A failure to save is logged, and repeated with the next
 * change.
 */
@Component(service = KnownDatabases.class)
public final class KnownDatabases {
  private static final Logger LOG = LoggerFactory.getLogger(KnownDatabases.class);

  /**
   * What is remembered.
   *
   * @param home the instance that holds the store; null if there is none, or it was abandoned
   * @param locations those of the durable instances, as their backends describe them
   * @param used the instances that hold data
   */
  record Facts(
      @Nullable String home,
      @Nullable StoreIdentity store,
      Map<String, String> locations,
      Set<String> used) {
    static final RecordCodec<Facts> CODEC =
        RecordCodec.json(
            "list of known databases",
            fields ->
                new Facts(
                    fields.optional("home", TEXT, Facts::home),
                    fields.optional("store", objectOf(StoreIdentity.LAYOUT), Facts::store),
                    fields.required("locations", mapOf(TEXT), Facts::locations),
                    fields.required("used", setOf(TEXT), Facts::used)));

    boolean isBound() {
      return home != null && used.contains(home) && locations.containsKey(home);
    }

    Facts withUsed(Stream<String> instances) {
      return new Facts(home, store, locations, instances.collect(Collectors.toSet()));
    }
  }

  private static final RecordCodec<Set<String>> FORMER_IDS =
      RecordCodec.json(
          "former deployment IDs", fields -> fields.required("ids", setOf(TEXT), ids -> ids));

  private final LocalState state;
  private final LocalState.Section<Set<String>> formerIds;
  private final LocalState.Section<Facts> saved;

  /** Changed only while synchronized. Unlike the saved facts, these cover instances in memory. */
  private volatile Facts facts;

  private volatile boolean homeVerified;

  /** Counts new placements, so that {@link #refreshUsed} can tell that its listing is outdated. */
  private final AtomicLong placements = new AtomicLong();

  @Activate
  public KnownDatabases(@Reference LocalState state) {
    this.state = state;
    saved = state.section("databases", Facts.CODEC, new Facts(null, null, Map.of(), Set.of()));
    facts = saved.get();
    formerIds = state.section("formerDeployments", FORMER_IDS, Set.of());
  }

  /** Returns whether an instance holds tables, or a metadata store that has been used. */
  public boolean isUsed(String instance) {
    return facts.used().contains(instance);
  }

  /** Records that an instance holds data, and that the metadata store is therefore in use. */
  public synchronized void markUsed(String instance) {
    if (!isHome(instance)) {
      placements.incrementAndGet();
    }
    addUsed(facts.used().stream(), Set.of(instance));
  }

  /** Records which instances hold tables. Other servers may have created, moved or deleted some. */
  void refreshUsed(Supplier<Set<String>> listing) {
    long before = placements.get();
    Set<String> holders = listing.get();
    synchronized (this) {
      boolean outdated = placements.get() != before;
      addUsed(facts.used().stream().filter(instance -> outdated || isHome(instance)), holders);
    }
  }

  private void addUsed(Stream<String> kept, Set<String> holders) {
    Stream<String> home = holders.isEmpty() ? Stream.empty() : Stream.ofNullable(facts.home());
    save(facts.withUsed(Stream.concat(kept, Stream.concat(holders.stream(), home))));
  }

  /** Returns the instance that holds the {@link #boundStore}. */
  Optional<String> boundHome() {
    return Optional.of(facts).filter(Facts::isBound).map(Facts::home);
  }

  boolean isHome(String instance) {
    return instance.equals(facts.home());
  }

  /** Returns whether a home has been admitted since the start. */
  boolean isHomeVerified() {
    return homeVerified;
  }

  /** Returns the metadata store that this server has last used. */
  Optional<StoreIdentity> lastStore() {
    return Optional.ofNullable(facts.store());
  }

  /** Returns the metadata store without which this server must not serve, if it is bound. */
  Optional<StoreIdentity> boundStore() {
    return Optional.of(facts).filter(Facts::isBound).map(Facts::store);
  }

  /** Records where the verified metadata store is. A bound server stays bound. */
  synchronized void setHome(String instance, StoreIdentity store) {
    boundStore()
        .map(StoreIdentity::deployment)
        .filter(id -> !id.equals(store.deployment()))
        .ifPresent(this::addFormerId);
    Facts next = new Facts(instance, store, facts.locations(), facts.used());
    save(
        facts.isBound()
            ? next.withUsed(Stream.concat(next.used().stream(), Stream.of(instance)))
            : next);
    homeVerified = true;
  }

  /** Returns whether this server, or its deployment, has left another one by a detachment. */
  boolean hasLeft(String deployment) {
    return formerIds.get().contains(deployment)
        || lastStore().filter(store -> store.detached().containsValue(deployment)).isPresent();
  }

  /** The save of the new ID syncs this too. */
  private void addFormerId(String deployment) {
    Set<String> ids = new HashSet<>(formerIds.get());
    ids.add(deployment);
    formerIds.setWithoutSync(ids);
  }

  /** Makes an admitted instance the home of a server that is not bound. Blocks. */
  StoreIdentity adoptHome(Lease<StorageEngine> home, CoordinationStore store, Deadline deadline) {
    StoreIdentity identity =
        StoreIdentity.readOrCreate(home.service(), store, lastStore(), deadline);
    setHome(home.properties().name(), identity);
    return identity;
  }

  /** Records an instance's location, or null if the instance is in memory. */
  synchronized void setLocation(String instance, @Nullable String location) {
    Map<String, String> locations = new HashMap<>(facts.locations());
    locations.compute(instance, (name, previous) -> location);
    save(new Facts(facts.home(), facts.store(), locations, facts.used()));
  }

  /** Gives up the metadata store, and the stamps that were registered in it. */
  synchronized void abandonHome() {
    Witness.forgetAll(state);
    homeVerified = false;
    save(
        new Facts(null, facts.store(), facts.locations(), Set.of())
            .withUsed(facts.used().stream().filter(instance -> !isHome(instance))));
  }

  /** Returns why an instance must not initialize an empty database, or empty if it may. */
  Optional<String> creationRefusal(String instance, String location) {
    String known = facts.locations().getOrDefault(instance, "");
    if (facts.isBound() && isHome(instance)) {
      return Optional.of(homeRefusal(location + " is missing or empty"));
    } else if (isUsed(instance) && !known.isEmpty() && !known.equals(location)) {
      return Optional.of(
          "There are tables on the instance '%s' in %s, but %s is missing or empty. Correct the settings, or restore the database. To abandon the tables, start the server with these settings and run recover."
              .formatted(instance, known, location));
    }
    return Optional.empty();
  }

  /**
   * Explains why a bound server refuses a home.
   *
   * @param finding a clause about the refused database
   */
  String homeRefusal(String finding) {
    Facts known = facts;
    String location = known.locations().getOrDefault(String.valueOf(known.home()), "");
    return "This server's metadata store is on the instance '%s'%s, but %s. Correct the settings, or restore the database. To abandon the metadata store, start the server with these settings and run recover."
        .formatted(known.home(), location.isEmpty() ? "" : " in " + location, finding);
  }

  private void save(Facts next) {
    facts = next;
    try {
      saved.set(next.withUsed(next.used().stream().filter(next.locations()::containsKey)));
    } catch (AdminException e) {
      LOG.warn("Cannot record which databases are in use; will retry. {}", e.getMessage());
    }
  }
}
