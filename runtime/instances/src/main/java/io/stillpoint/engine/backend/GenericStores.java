package io.stillpoint.engine.backend;

import io.stillpoint.api.backend.UpdateMode;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.backend.guard.CommitPurpose;
import io.stillpoint.server.metadata.GenericStore;
import io.stillpoint.server.metadata.Member;
import io.stillpoint.support.config.Note;
import io.stillpoint.support.coordination.EpochMark;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Gives a {@link GenericStore} to each storage service whose backend has registered no coordination
 * store before it. The choice lasts as long as the storage service, so an instance whose own store
 * is withdrawn for a moment does not get an empty one instead. Thread safe.
 */
final class GenericStores {
  private final Map<Registration<StorageEngine>, Attached> stores = new ConcurrentHashMap<>();
  private volatile Server server =
      new Server(UUID.randomUUID().toString(), instance -> new EpochMark(Note.inMemory()));

  private record Attached(GenericStore store, Registration<CoordinationStore> registration) {}

  private record Server(String id, Function<String, EpochMark> marks) {}

  void identifyServer(String id, Function<String, EpochMark> marks) {
    server = new Server(id, marks);
  }

  void attach(Registration<StorageEngine> storage) {
    StorageEngine records = CommitPurpose.METADATA.on(storage.guarded());
    GenericStore store = new GenericStore(records, () -> member(storage.properties()));
    stores.put(storage, new Attached(store, storage.companion(store)));
  }

  private Member member(InstanceProperties instance) {

    return new Member(
        server.id(),
        instance.durable() ? server.marks().apply(instance.name()) : null,
        instance.behavior().updateMode() == UpdateMode.OVERLAPPING);
  }

  @Nullable Registration<CoordinationStore> find(Registration<StorageEngine> storage) {
    Attached attached = stores.get(storage);
    return attached == null ? null : attached.registration();
  }

  /** Passes on a change of the storage service's properties. */
  void update(Registration<StorageEngine> storage) {
    Registration<CoordinationStore> store = find(storage);
    if (store != null) {
      store.update(storage.properties(), storage.rejection());
    }
  }

  /** Gives way to a store that the backend registers late, unless the generic one is in use. */
  void detachIfUnused(Registration<StorageEngine> storage) {
    Attached attached = stores.get(storage);
    if (attached != null && !attached.store().isInUse()) {
      detach(storage);
    }
  }

  /** Does not block. The server stays in the roster, because a new service usually follows. */
  void detach(Registration<StorageEngine> storage) {
    Attached attached = stores.remove(storage);
    if (attached != null) {
      attached.store().stop();
    }
  }

  /** Leaves the roster of each store that is in use, which takes at most two seconds. */
  void close() {
    stores.values().forEach(attached -> attached.store().close());
  }
}
