package io.stillpoint.engine.catalog;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.backend.Lease;
import io.stillpoint.engine.deployment.KnownDatabases;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.Rows;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Maps each account and table name to a table ID and the instance that holds the table.
 *
 * <p>The rows live in the metadata store. Methods block, and fail as those of {@link Metadata} do.
 * Thread-safe.
 */
@Component(service = NameRegistry.class)
public final class NameRegistry {
  static final MetadataCollection COLLECTION = MetadataCollection.TABLES;
  private static final int PAGE_SIZE = 1_000;

  private final Metadata metadata;
  private final KnownDatabases databases;

  /** The rows of the last complete listing. Several pollers list all tables every few seconds. */
  private volatile Map<VersionedRow, TableRegistration> decoded = Map.of();

  @Activate
  public NameRegistry(@Reference Metadata metadata, @Reference KnownDatabases databases) {
    this.metadata = metadata;
    this.databases = databases;
  }

  /** Returns the registration for a name, regardless of the table's status. */
  public Optional<TableRegistration> find(String account, String name, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return lease
          .call(store -> Rows.of(store).get(COLLECTION, key(account, name), deadline))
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
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return lease
          .call(store -> Rows.of(store).list(COLLECTION, key(account, after), limit, deadline))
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
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      return lease.call(store -> Rows.of(store).list(COLLECTION, afterKey, PAGE_SIZE, deadline));
    }
  }

  /**
   * Registers a table. Idempotent.
   *
   * @throws StaleRevisionException if the name belongs to a different table
   */
  public void add(TableRegistration row, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Rows.of(lease.service())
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
    databases.markUsed(row.instance());
  }

  /**
   * Points a registration at an instance, and rules out copies below a cutover number.
   *
   * @param row the registration, read before the caller confirmed that the instance serves the
   *     table
   * @throws StaleRevisionException if the registration has changed since it was read
   */
  public void move(TableRegistration row, String instance, long cutoverNumber, Deadline deadline) {
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Rows.of(lease.service())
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
    databases.markUsed(instance);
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
    try (Lease<CoordinationStore> lease = metadata.lease()) {
      Rows.of(lease.service())
          .delete(COLLECTION, key(row.account(), row.name()), row.revision(), deadline);
    } catch (StaleRevisionException e) {
      if (e.currentRevision() != 0) {
        throw e;
      }
    }
  }

  private static String key(String account, String name) {
    return account + "/" + name;
  }

  private static TableRegistration decode(VersionedRow row) {
    return TableRegistration.decode(row.value(), row.revision());
  }
}
