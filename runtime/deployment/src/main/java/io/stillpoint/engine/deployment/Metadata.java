package io.stillpoint.engine.deployment;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.InstanceAdmission;
import io.stillpoint.engine.backend.Lease;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Gives access to the metadata store, which is on the home instance.
 *
 * <p>Methods that call the store block. They throw {@code ServiceException} (SERVICE_UNAVAILABLE)
 * while the home instance is unavailable, and propagate the store's {@code StorageException}.
 * Thread-safe.
 */
@Component(service = Metadata.class)
public final class Metadata {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int PAGE_SIZE = 200;

  private final BackendDirectory backends;
  private final InstanceAdmission admission;
  private final HomeName home;
  private final HomeLocator locator;

  @Activate
  public Metadata(
      @Reference BackendDirectory backends,
      @Reference InstanceAdmission admission,
      @Reference HomeName home,
      @Reference HomeLocator locator) {
    this.backends = backends;
    this.admission = admission;
    this.home = home;
    this.locator = locator;
  }

  /** Returns the name of the home instance. */
  public String home() {
    return home.get();
  }

  /** Returns whether the instance holds the metadata store. */
  public boolean isHome(String instance) {
    return home.get().equals(instance);
  }

  /** Returns whether the home instance can be shared with other servers. */
  public boolean isShared() {
    return backends.isShared(home.get());
  }

  /**
   * Leases the metadata store, waiting briefly for a move. The same thread must close the lease.
   */
  public Lease<CoordinationStore> lease() {
    return locator.lease();
  }

  /** Like {@link #lease}, but lets the home instance use its own store in order to be admitted. */
  Lease<CoordinationStore> leaseToVerify(String instance) {
    return isHome(instance) && !admission.isAdmitted(instance)
        ? backends.leaseCoordination(instance)
        : lease();
  }

  /** Fails like {@link #lease} if the store is known to be unavailable. Does not block. */
  public void requireAvailable() {
    locator.requireAvailable();
  }

  public <T> T call(BiFunction<CoordinationStore, Deadline, T> call) {
    try (Lease<CoordinationStore> lease = lease()) {
      return lease.call(store -> call.apply(store, Deadline.after(TIMEOUT)));
    }
  }

  public Optional<VersionedRow> get(MetadataCollection collection, String key) {
    return call((store, deadline) -> Rows.of(store).get(collection, key, deadline));
  }

  /** Inserts a row unless it exists. */
  public void add(MetadataCollection collection, String key, Bytes value) {
    try {
      call((store, deadline) -> Rows.of(store).create(collection, key, value, deadline));
    } catch (StaleRevisionException e) {
      // Another thread or server has added the same row.
    }
  }

  /** Inserts or replaces a row, unless it has the value already. Fails if it changes meanwhile. */
  public void put(MetadataCollection collection, String key, Bytes value) {
    Optional<VersionedRow> row = get(collection, key);
    if (row.isEmpty() || !row.get().value().equals(value)) {
      replace(collection, key, row, value);
    }
  }

  /**
   * Writes a row if it is still as it was read.
   *
   * @param read empty if the row was absent
   * @throws StaleRevisionException if it has changed
   */
  public void replace(
      MetadataCollection collection, String key, Optional<VersionedRow> read, Bytes value) {
    call((store, deadline) ->
        read.isEmpty()
            ? Rows.of(store).create(collection, key, value, deadline)
            : Rows.of(store).update(collection, key, read.get().revision(), value, deadline));
  }

  public void delete(MetadataCollection collection, String key) {
    try (Lease<CoordinationStore> lease = lease()) {
      get(collection, key)
          .ifPresent(row ->
              Rows.of(lease.service())
                  .delete(collection, key, row.revision(), Deadline.after(TIMEOUT)));
    }
  }

  /** Decodes the rows whose keys extend a prefix, in key order. */
  public <T> List<T> list(
      MetadataCollection collection, String prefix, Function<VersionedRow, T> decoder) {
    List<T> values = new ArrayList<>();
    String last = prefix;
    while (true) {
      String after = last;
      List<VersionedRow> page =
          call((store, deadline) -> Rows.of(store).list(collection, after, PAGE_SIZE, deadline))
              .stream()
              .filter(row -> row.key().startsWith(prefix))
              .toList();
      page.forEach(row -> values.add(decoder.apply(row)));
      if (page.size() < PAGE_SIZE) {
        return values;
      }
      last = page.getLast().key();
    }
  }
}
