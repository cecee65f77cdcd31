package io.stillpoint.support.embedded;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.backend.Limits;
import io.stillpoint.api.error.InternalException;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.support.concurrent.Backoff;
import io.stillpoint.support.lifecycle.CreationRefusal;
import io.stillpoint.support.lifecycle.DelegatingStorage;
import io.stillpoint.support.lifecycle.ReconnectingInstance;
import io.stillpoint.support.lifecycle.StatusListener;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Opens a store in the background. After a failed write, it lets a durable store recover. */
final class EmbeddedInstance extends ReconnectingInstance<EmbeddedStorage> {
  private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(5));
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private final EmbeddedSettings settings;
  private final Callable<OrderedStore> opener;
  private final StorageEngine storage;
  private final SnapshotEngine snapshots =
      (account, table, deadline) ->
          requireSession().snapshots().openTableSnapshot(account, table, deadline);
  private boolean hasServed;

  EmbeddedInstance(
      String backend,
      EmbeddedSettings settings,
      Callable<OrderedStore> opener,
      StatusListener listener) {
    super(settings, listener, BACKOFF);
    this.settings = settings;
    this.opener = opener;
    Limits idle = EmbeddedStorage.limits(settings, settings.permits());
    storage =
        new DelegatingStorage(
            this::requireSession,
            () -> session().map(EmbeddedStorage::limits).orElse(idle),
            this::abort);
    startThread(backend);
  }

  @Override
  @SuppressWarnings("try") // the lock is only held
  protected void runSession() {
    Path folder = settings.folder();
    if (folder != null && Files.notExists(folder)) {
      requireCreationAllowed();
    }
    try (FolderLock lock = folder == null ? null : FolderLock.acquire(folder)) {
      serve(opener.call());
    } catch (StorageException e) {
      throw e;
    } catch (Exception e) {
      report(
          InstanceStatus.FAILED,
          "Cannot open the store in " + settings.location() + " (" + e + ").");
    }
  }

  private void serve(OrderedStore store) {
    AtomicReference<@Nullable String> failure = new AtomicReference<>();
    Consumer<String> onFailure =
        reason -> {
          failure.set(reason);
          wakeUp(reason);
        };
    try (EmbeddedStorage open =
        EmbeddedStorage.open(store, settings, this::requireCreationAllowed, onFailure)) {
      hasServed = true;
      setSession(open);
      report(InstanceStatus.SERVING, null);
      while (!isClosing() && failure.get() == null) {
        awaitWakeup(null);
      }
      if (!isClosing()) {
        report(
            shouldReconnect() ? InstanceStatus.CONNECTING : InstanceStatus.FAILED, failure.get());
      }
    } finally {
      setSession(null);
    }
  }

  private void requireCreationAllowed() {
    Optional<CreationRefusal> refusal = settings.durable() ? creationRefusal() : Optional.empty();
    if (refusal.isPresent()) {
      throw new InternalException(refusal.get().recordEmptyDatabase());
    }
  }

  /** A store in memory would come back empty. */
  @Override
  protected boolean shouldReconnect() {
    return settings.durable() || !hasServed;
  }

  @Override
  protected void abortSession(EmbeddedStorage open, String reason) {
    open.abort();
  }

  @Override
  public StorageEngine storage() {
    return storage;
  }

  @Override
  public SnapshotEngine snapshots() {
    return snapshots;
  }

  @Override
  public void close() {
    abort();
    beginClose();
    awaitClosed(CLOSE_TIMEOUT);
  }
}
