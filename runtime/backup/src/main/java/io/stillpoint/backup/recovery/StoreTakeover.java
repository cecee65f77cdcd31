package io.stillpoint.backup.recovery;

import io.stillpoint.backup.BackupService;
import io.stillpoint.backup.config.OwnerToken;
import io.stillpoint.backup.config.StoreAccess.Forked;
import io.stillpoint.backup.config.StoreOwner;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.backup.files.Fork;
import io.stillpoint.backup.files.SavedState;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.codec.FieldType;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.deployment.LocalState;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.job.transfer.TableData;
import io.stillpoint.engine.time.Countdown;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the backup store over after a rollback of the home (BKP-12).
 *
 * <p>A rolled-back home and a copy both lack the store's token. The difference is that the original
 * of a copy goes on renewing the token, so the server watches it before it takes over. A server
 * that has seen such a rival remembers that. Otherwise a copy would get the store during the
 * original's next restart.
 *
 * <p>Thread-safe; methods block.
 */
@Component(service = StoreTakeover.class)
public final class StoreTakeover {
  /** How long a token must stay unchanged. Its owner has then missed six renewals. */
  public static final Duration SILENCE = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(StoreTakeover.class);

  private static final RecordCodec<String> CONTESTED =
      RecordCodec.json(
          "contested token", fields -> fields.required("contested", FieldType.TEXT, text -> text));

  private final FeatureHost host;
  private final BackupService service;
  private final StoreOwner owner;

  /** Names the home's token at the time when this server last saw a rival renew the store's. */
  private final LocalState.Section<String> contested;

  private @Nullable Watch watch;

  private record Watch(Forked seen, Countdown silence) {}

  @Activate
  public StoreTakeover(
      @Reference FeatureHost host, @Reference BackupService service, @Reference LocalState state) {
    this.host = host;
    this.service = service;
    owner = new StoreOwner(host, service.stores());
    contested = state.section("backupStore", CONTESTED, "");
  }

  /** Looks at the token once more, and takes over if that is due. */
  synchronized void advance(BackupStore store) {
    Watch last = watch;
    // A failure starts the wait again, because an outage of the store silences a live owner too.
    watch = null;
    // Before the read, or a pause of this server would pass for the owner's silence.
    boolean waited = last != null && last.silence().hasPassed();
    if (!(owner.examine(store) instanceof Forked forked)) {
      return;
    }
    if (last == null || !last.seen().stored().equals(forked.stored())) {
      watch = new Watch(forked, host.clock().after(SILENCE));
      if (last != null && isRenewalByRival(last.seen(), forked)) {
        rememberRival(forked);
      }
    } else {
      watch = last;
      if (waited && (forked.newTimeline() || !hasSeenRival(forked))) {
        takeOver(store, forked);
      }
    }
  }

  private static boolean isRenewalByRival(Forked before, Forked now) {
    return now.own().equals(before.own())
        && now.stored().isAfter(before.stored())
        && now.stored().isAfter(now.own());
  }

  private void rememberRival(Forked forked) {
    try {
      contested.set(nameOf(forked.own()));
    } catch (AdminException e) {
      LOG.warn("Cannot record that another copy uses the backup store: {}", e.getMessage());
    }
  }

  /** Returns whether another copy has renewed the store's token since the home last had it. */
  boolean hasSeenRival(Forked forked) {
    return contested.get().equals(nameOf(forked.own()));
  }

  private String nameOf(OwnerToken token) {
    return host.deploymentId() + "/" + token.nonce();
  }

  /**
   * Lists the other history's backups, keeps what it has left, and only then replaces its token.
   * Gives up if a token changes meanwhile.
   */
  void takeOver(BackupStore store, Forked forked) {
    String timeline = host.timelines().home();
    service.maintenance().sync();
    String deployment = host.deploymentId();
    Set<String> folders = new HashSet<>(store.folders(BackupInfo.ROOT, 3));
    folders.addAll(service.continuous().archiveFolders());
    SavedState state = SavedState.loadIntact(store, deployment).orElse(null);
    if (!owner.examine(store).equals(forked)) {
      return;
    }
    new Fork(folders, state).saveIfAbsent(store, Fork.key(deployment, forked.stored()));
    if (!forked.newTimeline() && timeline != null) {
      // Only the store shows this rollback. A new timeline tells the other features.
      host.timelines().reportHomeRollback(timeline, TableData.defaultDeadline());
    }
    LOG.info("Taking over the backup store {} from another history of this deployment", store);
    owner.takeOver(store, forked);
  }
}
