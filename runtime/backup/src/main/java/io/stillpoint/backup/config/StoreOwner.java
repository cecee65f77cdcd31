package io.stillpoint.backup.config;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Lets only one history of a deployment write to a backup store. Copies have the same table IDs, so
 * they would mix their archives and delete each other's backups.
 *
 * <p>The owner keeps replacing an {@link OwnerToken}, first in its metadata store and then in the
 * backup store. A copy of the metadata store soon lacks the backup store's token. So does a
 * restored one, which must then {@linkplain #takeOver take over}. Thread-safe; methods block.
 */
public final class StoreOwner {
  private static final MetadataCollection COLLECTION = MetadataCollection.STORE_OWNER;
  private static final String TOKEN = "token";
  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(5);

  private final FeatureHost host;
  private final BackupStores stores;
  private final Metadata metadata;
  private final KnownTimelines timelines;

  /** Null unless the last check has passed. */
  private volatile @Nullable Permit permit;

  /** A check that has passed in a term of a deployment. */
  private record Permit(String deployment, long term, Countdown recheck) {}

  /**
   * What the two stores held.
   *
   * @param newTimeline whether the home has left the timeline of its own token
   * @param awaitedStore why the store may not be the deployment's
   */
  private record Reading(
      String deployment,
      Optional<VersionedRow> row,
      OwnerToken own,
      OwnerToken stored,
      boolean newTimeline,
      Optional<String> awaitedStore) {}

  public StoreOwner(FeatureHost host, BackupStores stores) {
    this.host = host;
    this.stores = stores;
    metadata = host.metadata();
    timelines = host.timelines();
  }

  /** Compares the tokens, and changes nothing. */
  public StoreAccess examine(BackupStore store) {
    return judge(store, read(store));
  }

  /**
   * Checks that this deployment owns a store. A success counts for five seconds. While the metadata
   * store is unavailable, it counts until another history takes the store over.
   *
   * @throws BackupException retryable, if it does not or the store fails
   */
  public void require(BackupStore store) {
    Permit last = permit;
    if (last != null && !last.recheck().hasPassed()) {
      return;
    }
    try {
      Reading reading = read(store);
      requireOwned(judge(store, reading));
      grantPermit(reading.deployment(), reading.own().term());
    } catch (StorageException | ServiceException e) {
      if (last == null) {
        throw e;
      }
      if (storedToken(store, last.deployment()).orElse(OwnerToken.NONE).term() > last.term()) {
        // The new owner may be a server of this history. Only the metadata store can tell.
        throw new BackupException(
            "Cannot check who owns the backup store while the metadata store is unavailable.",
            true,
            e);
      }
      grantPermit(last.deployment(), last.term());
    }
  }

  private void grantPermit(String deployment, long term) {
    permit = new Permit(deployment, term, host.clock().after(RECHECK_INTERVAL));
  }

  /** Replaces the token, which excludes all copies made so far. Fails as {@link #require} does. */
  public void renew(BackupStore store) {
    Reading reading = read(store);
    requireOwned(judge(store, reading));
    replace(store, reading, reading.own().term());
  }

  /** Starts a term, which excludes the other history. Does nothing if a token has changed. */
  public void takeOver(BackupStore store, StoreAccess.Forked seen) {
    Reading reading = read(store);
    if (judge(store, reading) instanceof StoreAccess.Forked now
        && now.own().equals(seen.own())
        && now.stored().equals(seen.stored())) {
      replace(store, reading, Math.max(seen.own().term(), seen.stored().term()) + 1);
    }
  }

  private Reading read(BackupStore store) {
    // Before anything blocks, so that the answer is about the store that the caller has opened.
    Optional<String> awaitedStore = stores.awaitedStore();
    String deployment = host.deploymentId();
    // The file first: the row is then at least as new, unless another history wrote the file.
    OwnerToken stored = storedToken(store, deployment).orElse(OwnerToken.NONE);
    Optional<VersionedRow> row = metadata.get(COLLECTION, TOKEN);
    OwnerToken own =
        row.map(found -> OwnerToken.CODEC.decode(found.value())).orElse(OwnerToken.NONE);
    // A home that is restored to a time before its first token has only the stored one to go by.
    OwnerToken last = row.isPresent() ? own : stored;
    boolean newTimeline =
        metadata.isHome(last.home()) && timelines.superseded(Set.of()).contains(last.timeline());
    return new Reading(deployment, row, own, stored, newTimeline, awaitedStore);
  }

  private StoreAccess judge(BackupStore store, Reading reading) {
    OwnerToken own = reading.own();
    OwnerToken stored = reading.stored();
    if (reading.awaitedStore().isPresent()) {
      return new StoreAccess.Isolated(reading.awaitedStore().get());
    }
    // A store inside the data folder was copied along with the deployment.
    if (!stores.settings().store().isPrivate()) {
      Optional<String> isolation = host.isolation();
      if (isolation.isPresent()) {
        return new StoreAccess.Isolated(isolation.get());
      }
      Optional<StoreAccess.Detached> detached = compareWithOriginals(store, reading);
      if (detached.isPresent()) {
        return detached.get();
      }
    }
    boolean hasToken = own.equals(stored) || own.isAfter(stored);
    return stored.equals(OwnerToken.NONE) || (hasToken && !reading.newTimeline())
        ? new StoreAccess.Owned()
        : new StoreAccess.Forked(own, stored, reading.newTimeline());
  }

  private Optional<StoreAccess.Detached> compareWithOriginals(BackupStore store, Reading reading) {
    Set<String> originals = new HashSet<>(host.originalDeployments());
    originals.addAll(reading.own().deployments());
    originals.remove(reading.deployment());
    for (String original : originals) {
      if (storedToken(store, original).isPresent()) {
        return Optional.of(StoreAccess.Detached.sharingWith(original));
      }
    }
    // An original that has not used its present store has left no token by which to recognize it.
    // The detachment has removed a declared store, but it could not change a copied file.
    boolean unused =
        !reading.own().deployments().contains(reading.deployment())
            && reading.stored().equals(OwnerToken.NONE);
    return !originals.isEmpty() && unused && !stores.isStoreDeclared()
        ? Optional.of(StoreAccess.Detached.withUnconfirmedStore())
        : Optional.empty();
  }

  private void requireOwned(StoreAccess access) {
    if (access instanceof StoreAccess.Owned) {
      return;
    }
    permit = null;
    if (access instanceof StoreAccess.Isolated isolated) {
      throw new BackupException(
          "Backups and archives are waiting. " + isolated.reason(), true, null);
    }
    throw new BackupException(
        access instanceof StoreAccess.Detached detached
            ? detached.problem()
            : "Backups and archives are waiting: the home instance was rolled back, or another copy"
                + " of this deployment uses the backup store. After a rollback they resume within a"
                + " minute. Run recover.",
        true,
        null);
  }

  private void replace(BackupStore store, Reading reading, long term) {
    OwnerToken own = reading.own();
    Set<String> deployments = new HashSet<>(own.deployments());
    deployments.add(reading.deployment());
    String home = metadata.home();
    // A renewal keeps the timeline, because this server may not have seen the latest one yet.
    boolean keepsTimeline =
        term == own.term()
            && own.home().equals(home)
            && own.timeline() != null
            && !reading.newTimeline();
    Bytes next =
        OwnerToken.CODEC.encode(
            new OwnerToken(
                term,
                own.number() + 1,
                UUID.randomUUID().toString(),
                deployments,
                home,
                keepsTimeline ? own.timeline() : timelines.readHome()));
    try {
      metadata.replace(COLLECTION, TOKEN, reading.row(), next);
      store.put(fileOf(reading.deployment()), next);
    } catch (StaleRevisionException e) {
      // Another server of this deployment has replaced it.
    }
  }

  private static Optional<OwnerToken> storedToken(BackupStore store, String deployment) {
    return StoredRecords.readIntact(store, fileOf(deployment), OwnerToken.CODEC::decode);
  }

  private static String fileOf(String deployment) {
    return StoredRecords.DEPLOYMENTS + deployment + ".owner";
  }
}
