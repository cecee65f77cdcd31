package io.stillpoint.backup.config;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.DeploymentId;
import io.stillpoint.engine.deployment.KnownTimelines;
import io.stillpoint.engine.deployment.LocalState;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.OwnershipGuard;
import io.stillpoint.engine.deployment.ownership.Decision;
import io.stillpoint.engine.deployment.ownership.Decision.Code;
import io.stillpoint.engine.deployment.ownership.Observation.Activity;
import io.stillpoint.engine.time.Countdown;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.transfer.store.BackupException;
import io.stillpoint.transfer.store.BackupStore;
import io.stillpoint.transfer.store.ReadableStore;
import java.time.Duration;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The only source of a backup store that can be written (BKP-12). Copies of a deployment have the
 * same table IDs, so in one store they would mix their archives and delete each other's backups.
 *
 * <p>A deployment <em>claims</em> a store by writing an {@link OwnerToken}, first to its metadata
 * store and then to the backup store, and keeps replacing it. A copy of the metadata store soon
 * lacks the backup store's token, and a folder that is not mounted lacks any. {@link StoreCheck}
 * gathers the tokens, and {@code OwnershipRules} decides. See docs/internals/backups.md.
 *
 * <p>Methods take the settings that name the store, so that the check and its result are of the
 * same store. They block, and throw {@link BackupException} if the store fails. Those that return a
 * store throw a retryable one if it may not be written. Thread-safe.
 */
@Component(service = StoreOwner.class)
public final class StoreOwner {
  /** How long a token must stay unchanged. Its owner has then missed six renewals. */
  public static final Duration SILENCE = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(StoreOwner.class);
  private static final MetadataCollection COLLECTION = MetadataCollection.STORE_OWNER;

  private static final Duration RECHECK_INTERVAL = Duration.ofSeconds(5);

  /** One write for the file and one to remember it, and as many for a race with another server. */
  private static final int MAX_CLAIM_WRITES = 4;

  private static final RecordCodec<String> CONTESTED =
      RecordCodec.json(
          "contested token", fields -> fields.required("contested", FieldType.TEXT, text -> text));

  private final Metadata metadata;
  private final DeploymentId deploymentId;
  private final KnownTimelines timelines;
  private final OwnershipGuard ownership;
  private final EngineClock clock;
  private final BackupStores stores;

  /**
   * Names the home's token at the time when this server last saw a rival renew the store's.
   * Otherwise a copy would get the store during the original's next restart.
   */
  private final LocalState.Section<String> contested;

  /** Null unless the last check of the configured store has passed. */
  private volatile @Nullable Passed passed;

  /** Unlike {@link #passed}, this includes a store whose claim could not be written. */
  private volatile @Nullable BackupSettings allowed;

  /** Null unless the last {@link #watch} has found the store ahead. */
  private volatile @Nullable Watch watch;

  /** A check that has passed for one store, in one term of a deployment. */
  private record Passed(BackupSettings settings, String deployment, long term, Countdown recheck) {}

  private record Watch(OwnerToken own, OwnerToken stored, Countdown silence) {}

  @Activate
  public StoreOwner(
      @Reference Metadata metadata,
      @Reference DeploymentId deploymentId,
      @Reference KnownTimelines timelines,
      @Reference OwnershipGuard ownership,
      @Reference EngineClock clock,
      @Reference BackupStores stores,
      @Reference LocalState state) {
    this.metadata = metadata;
    this.deploymentId = deploymentId;
    this.timelines = timelines;
    this.ownership = ownership;
    this.clock = clock;
    this.stores = stores;
    contested = state.section("backupStore", CONTESTED, "");
  }

  // Deciding

  /** Decides as far as that is possible without the store. Does not block. */
  public Decision opening(BackupSettings settings) {
    return check(settings).opening();
  }

  /**
   * Returns whether the last {@link #examine} was of these settings, and allowed writes. Does not
   * block.
   */
  public boolean wasAllowed(BackupSettings settings) {
    return settings.equals(allowed);
  }

  /** Compares the tokens and decides. Writes nothing. */
  public Examination examine(BackupSettings settings) {
    Examination seen = check(settings).examine(rivals(null));
    allowed = seen.decision().serves() ? settings : null;
    return seen;
  }

  /** Like {@link #examine}, for a store that an operator is about to declare. */
  Examination examineProposed(BackupSettings settings) {
    return new StoreCheck(metadata, deploymentId, timelines, ownership, stores, settings, true)
        .examine(rivals(null));
  }

  /**
   * Like {@link #examine}, and also finds out whether a rival renews a token that is ahead. Call
   * this every few seconds, from one thread at a time.
   */
  public Examination watch(BackupSettings settings) {
    Watch last = watch;
    // A failure starts the wait again, because an outage of the store silences a live owner too.
    watch = null;
    // Before the read, or a pause of this server would pass for the owner's silence.
    boolean waited = last != null && last.silence().hasPassed();
    Examination now =
        check(settings).examine(rivals(last != null && waited ? last.stored() : null));
    if (now.code().isFork()) {
      boolean unchanged = last != null && last.stored().equals(now.stored());
      watch = unchanged ? last : new Watch(now.own(), now.stored(), clock.after(SILENCE));
      if (last != null && isRenewalByRival(last, now)) {
        rememberRival(now);
      }
    }
    return now;
  }

  private static boolean isRenewalByRival(Watch before, Examination now) {
    return now.own().equals(before.own())
        && now.stored().isAfter(before.stored())
        && now.stored().isAfter(now.own());
  }

  private void rememberRival(Examination seen) {
    try {
      contested.set(seen.deployment() + "/" + seen.own().nonce());
    } catch (AdminException e) {
      LOG.warn("Cannot record that another copy uses the backup store: {}", e.getMessage());
    }
  }

  private StoreCheck check(BackupSettings settings) {
    return new StoreCheck(
        metadata, deploymentId, timelines, ownership, stores, settings, stores.isStoreDeclared());
  }

  /** Combines what is remembered with a token that has long been in the store, or null. */
  private StoreCheck.Rivals rivals(@Nullable OwnerToken silent) {
    return (deployment, own, stored) ->
        Activity.of(contested.get().equals(deployment + "/" + own.nonce()), stored.equals(silent));
  }

  // Reading

  /**
   * Opens a store for reading, unless it has lost this deployment's claim: a folder that is not
   * mounted would seem to be empty. Opens any store that cannot be checked, because reading backups
   * matters most while the metadata store is unavailable.
   */
  public ReadableStore readable(BackupSettings settings) {
    Decision decision;
    try {
      decision = check(settings).examine(rivals(null)).decision();
    } catch (BackupException | StorageException | ServiceException e) {
      return stores.store(settings);
    }
    if (decision.code() == Code.CLAIM_MISSING) {
      throw new BackupException(decision.message(), true, null);
    }
    return stores.store(settings);
  }

  // Writing

  /** Checks a store now, claims it if it is new, and opens it. */
  public BackupStore writable(BackupSettings settings) {
    Examination seen = examine(settings);
    for (int writes = 0; seen.needsClaim() && writes < MAX_CLAIM_WRITES; writes++) {
      replace(seen, seen.own().term());
      seen = examine(settings);
    }
    return open(seen);
  }

  /**
   * Like {@link #writable}, for the archivers, which write every few seconds and need no metadata
   * store. A check counts for five seconds. While the metadata store is unavailable, it counts for
   * as long as the store has a token of the same term.
   */
  public BackupStore writableForArchives(BackupSettings settings) {
    Passed last = passed;
    if (last == null || !last.settings().equals(settings)) {
      return writable(settings);
    } else if (!last.recheck().hasPassed()) {
      return stores.openClaimed(settings, last.deployment());
    }
    try {
      return writable(settings);
    } catch (StorageException | ServiceException e) {
      // The owner of a later term may be a server of this history. Only the metadata store can
      // tell.
      if (!OwnerToken.read(stores.store(settings), last.deployment())
          .map(stored -> stored.term() <= last.term())
          .orElse(settings.store().isPrivate())) {
        throw new BackupException(
            "Cannot check who owns the backup store while the metadata store is unavailable.",
            true,
            e);
      }
      return pass(settings, last.deployment(), last.term());
    }
  }

  /** Like {@link #writable}, and replaces the token, which excludes all copies made so far. */
  public BackupStore renew(BackupSettings settings) {
    Examination seen = examine(settings);
    if (seen.code() == Code.OURS) {
      replace(seen, seen.own().term());
      return open(seen);
    }
    return writable(settings);
  }

  /**
   * Starts a term, which excludes the other history. Does nothing if a token has changed.
   *
   * @param keep writes what must outlast the other history, before its token is replaced
   */
  public void takeOver(Examination seen, Consumer<BackupStore> keep) {
    if (isStillForked(seen, examine(seen.settings()))) {
      keep.accept(stores.open(seen.settings()));
      Examination now = examine(seen.settings());
      if (isStillForked(seen, now)) {
        replace(now, Math.max(seen.own().term(), seen.stored().term()) + 1);
      }
    }
  }

  private static boolean isStillForked(Examination before, Examination now) {
    return now.code().isFork()
        && now.own().equals(before.own())
        && now.stored().equals(before.stored());
  }

  /** Claims a store that has lost this deployment's token. Does nothing if that is back. */
  public void reclaim(BackupSettings settings) {
    Examination seen = examine(settings);
    if (seen.code().offers(Decision.Choice.RECLAIM)) {
      replace(seen, seen.own().term());
    }
  }

  /** Like {@link #writable}, to delete the token of a deployment, which may be in the way. */
  public BackupStore writableToRemove(BackupSettings settings) {
    Decision decision = examine(settings).decision();
    if (!decision.serves() && decision.code() != Code.STORE_OF_RELATIVE) {
      throw new BackupException(decision.message(), true, null);
    }
    return stores.open(settings);
  }

  /** Returns whether the buckets may be those of a clone's original. */
  public boolean isIsolated() {
    return !ownership.outside().serves();
  }

  /** Opens a bucket for an export. A possible clone has the buckets of its original. */
  public BackupStore writableBucket(String account, String name) {
    Decision decision = ownership.outside();
    if (!decision.serves()) {
      throw new BackupException(decision.message(), true, null);
    }
    return stores.openBucket(account, name);
  }

  private BackupStore open(Examination seen) {
    if (seen.code() != Code.OURS) {
      passed = null;
      throw refusal(seen.decision());
    }
    return pass(seen.settings(), seen.deployment(), seen.own().term());
  }

  private BackupStore pass(BackupSettings settings, String deployment, long term) {
    passed = new Passed(settings, deployment, term, clock.after(RECHECK_INTERVAL));
    return stores.openClaimed(settings, deployment);
  }

  /** Returns the retryable failure of work that a decision does not allow. */
  private static BackupException refusal(Decision decision) {
    return new BackupException(
        ("Backups and archives are waiting. " + decision.message()).strip(), true, null);
  }

  private void replace(Examination seen, long term) {
    OwnerToken own = seen.own();
    String home = metadata.home();
    // A renewal keeps the timeline, because this server may not have seen the latest one yet.
    boolean keepsTimeline =
        term == own.term()
            && own.home().equals(home)
            && own.timeline() != null
            && !seen.newTimeline();

    Bytes next =
        OwnerToken.CODEC.encode(
            new OwnerToken(
                term,
                own.number() + 1,
                UUID.randomUUID().toString(),
                StoreCheck.family(deploymentId, seen.deployment(), own),
                home,
                keepsTimeline ? own.timeline() : timelines.readHome(),
                seen.nextClaims()));
    try {
      metadata.replace(COLLECTION, OwnerToken.ROW, seen.row(), next);
      stores.open(seen.settings()).put(OwnerToken.fileOf(seen.deployment()), next);
    } catch (StaleRevisionException e) {
      // Another server of this deployment has replaced it.
    }
  }
}
