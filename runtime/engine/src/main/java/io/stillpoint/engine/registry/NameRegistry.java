package io.stillpoint.engine.registry;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.directory.Lease;
import io.stillpoint.engine.settings.SettingsSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Reads and writes the rows of the registry on the home instance. Every call blocks and throws a
 * {@code ServiceException} SERVICE_UNAVAILABLE while the home instance is away, and whatever its
 * coordination store throws. Thread safe.
 */
@Component(service = NameRegistry.class)
public final class NameRegistry {
  static final String COLLECTION = "table";
  private static final int PAGE = 1_000;

  private final BackendDirectory directory;
  private final Supplier<String> home;

  /** As the framework uses it. */
  @Activate
  public NameRegistry(@Reference BackendDirectory directory, @Reference SettingsSource settings) {
    this(directory, () -> settings.current().home());
  }

  private NameRegistry(BackendDirectory directory, Supplier<String> home) {
    this.directory = directory;
    this.home = home;
  }

  /**
   * The registry on a home instance. No second public constructor: Felix logs an error for each
   * that it cannot use.
   *
   * @param home the name of the home instance, as configured now
   */
  public static NameRegistry on(BackendDirectory directory, Supplier<String> home) {
    return new NameRegistry(directory, home);
  }

  /** Whether an instance is the home, which has the registry and the jobs. */
  public boolean isHome(String instance) {
    return home.get().equals(instance);
  }

  /** The table of a name, whatever its state. */
  public Optional<TableRegistration> find(String account, String name, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      return lease
          .service()
          .keyValues()
          .get(COLLECTION, key(account, name), deadline)
          .map(NameRegistry::row);
    }
  }

  /**
   * An account's tables in the order of their names' UTF-8 bytes.
   *
   * @param after only names greater than this one; empty for all
   * @param limit at most so many
   */
  public List<TableRegistration> list(String account, String after, int limit, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      return lease
          .service()
          .keyValues()
          .list(COLLECTION, key(account, after), limit, deadline)
          .stream()
          .map(NameRegistry::row)
          .filter(row -> row.account().equals(account))
          .toList();
    }
  }

  /** Every account's tables, by account, then name; one page at a time. */
  public List<TableRegistration> listAll(TableRegistration after, int limit, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      String afterKey = after == null ? "" : key(after.account(), after.name());
      return lease.service().keyValues().list(COLLECTION, afterKey, limit, deadline).stream()
          .map(NameRegistry::row)
          .toList();
    }
  }

  /** Every account's tables, by account, then name. */
  public List<TableRegistration> listAll(Deadline deadline) {
    List<TableRegistration> rows = new ArrayList<>();
    TableRegistration last = null;
    while (true) {
      List<TableRegistration> page = listAll(last, PAGE, deadline);
      rows.addAll(page);
      if (page.size() < PAGE) {
        return rows;
      }
      last = page.get(page.size() - 1);
    }
  }

  /** Adds a row; a row of the same table that is there already is the same. */
  public void add(TableRegistration row, Deadline deadline) {
    try (Lease<CoordinationStore> lease = lease()) {
      lease
          .service()
          .keyValues()
          .create(COLLECTION, key(row.account(), row.name()), row.encode(), deadline);
    } catch (StaleRevisionException e) {
      boolean same =
          find(row.account(), row.name(), deadline)
              .filter(there -> there.table().equals(row.table()))
              .isPresent();
      if (!same) {
        throw e;
      }
    }
  }

  /**
   * The row of a table that is known to be there.
   *
   * @throws StaleRevisionException if there is none, or it is another table's by now
   */
  public TableRegistration get(String account, String name, TableId table, Deadline deadline) {
    return find(account, name, deadline)
        .filter(there -> there.table().equals(table))
        .orElseThrow(() -> new StaleRevisionException("the registry has no such table " + name, 0));
  }

  /**
   * Says that a table is on another instance now; harmless again.
   *
   * @param row as it was read before the caller saw that the table is there
   * @throws StaleRevisionException if it was changed since
   */
  public void move(TableRegistration row, String instance, Deadline deadline) {
    if (row.instance().equals(instance)) {
      return;
    }
    try (Lease<CoordinationStore> lease = lease()) {
      lease
          .service()
          .keyValues()
          .update(
              COLLECTION,
              key(row.account(), row.name()),
              row.revision(),
              new TableRegistration(
                      row.account(), row.name(), row.table(), instance, row.revision())
                  .encode(),
              deadline);
    }
  }

  /** Removes the row of a table; one that is gone, or that is another table's by now, stays so. */
  public void remove(String account, String name, TableId table, Deadline deadline) {
    find(account, name, deadline)
        .filter(there -> there.table().equals(table))
        .ifPresent(there -> remove(there, deadline));
  }

  /**
   * Removes a row that is still as it was found; one that is gone stays so.
   *
   * @throws StaleRevisionException if it was changed meanwhile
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

  /** Whether other servers may have the same home instance. */
  public boolean isShared() {
    return directory.isShared(home.get());
  }

  /**
   * Why a table must not come to an instance: other servers have the same home instance now, and
   * would look for the table in a database of their own.
   *
   * @return a sentence; empty if it may
   */
  public Optional<String> outOfReach(String instance, Deadline deadline) {
    if (directory.isShared(instance)) {
      return Optional.empty();
    }
    try (Lease<CoordinationStore> lease = lease()) {
      return lease.service().hasOtherServers(deadline)
          ? Optional.of(
              "Other servers have the same home instance, and would not find a table on '"
                  + instance
                  + "', which each server has for itself.")
          : Optional.empty();
    }
  }

  /** The home instance's name, as configured now. */
  public String home() {
    return home.get();
  }

  /** Lends the home instance's coordination store. */
  public Lease<CoordinationStore> lease() {
    return directory.leaseCoordination(home.get());
  }

  private static String key(String account, String name) {
    return account + "/" + name;
  }

  private static TableRegistration row(VersionedRow row) {
    return TableRegistration.decode(row.value(), row.revision());
  }
}
