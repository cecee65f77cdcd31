package io.stillpoint.engine.table;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.engine.directory.BackendDirectory;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.registry.NameRegistry;
import io.stillpoint.engine.registry.TableRegistration;
import io.stillpoint.format.table.TableDefinition;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Finds the table of an account and name. What was found is kept, so that the common request does
 * no look-up, and goes on serving while the registry is away; the backend's fence tells when it is
 * outdated ({@link #reopen}). Whatever registry and instance throw passes through ({@code
 * StorageException}). Thread safe.
 */
@Component(service = TableDirectory.class)
public final class TableDirectory {
  private static final String NOT_FOUND = "Requested resource not found";

  private final NameRegistry registry;
  private final Sides sides;
  private final Pauses pauses;
  private final Map<Name, OpenTable> open = new ConcurrentHashMap<>();

  private record Name(String account, String table) {}

  @Activate
  public TableDirectory(@Reference BackendDirectory backends, @Reference NameRegistry registry) {
    this.registry = registry;
    this.sides = new Sides(backends);
    this.pauses = new Pauses(backends, this);
  }

  /** The table, if that needs no look-up; null if it does: then call {@link #open} on a worker. */
  public OpenTable cached(String account, String name) {
    return open.get(new Name(account, name));
  }

  /**
   * The table of a name. Does no I/O if it was opened before, else blocks.
   *
   * @throws ServiceException RESOURCE_NOT_FOUND if there is none or it does not serve yet or any
   *     more; SERVICE_UNAVAILABLE if registry or instance is away
   */
  public OpenTable open(String account, String name, Deadline deadline) {
    OpenTable cached = cached(account, name);
    return cached != null ? cached : look(account, name, deadline);
  }

  /**
   * The table again, after the backend said that the revision is not the current one. Blocks.
   *
   * @throws ServiceException as {@link #open}
   */
  public OpenTable reopen(OpenTable stale, Deadline deadline) {
    TableDefinition known = stale.definition();
    Name name = new Name(known.account(), known.name());
    OpenTable now = open.get(name);
    if (now != null && !now.equals(stale)) {
      // Somebody else was told before and has looked already.
      return now;
    }
    // The instances alone know the definition, so this works while the registry is away.
    Optional<PlacedTable> placed = sides.find(stale.instance(), known.id(), deadline);
    if (placed.isPresent() && placed.get().serves()) {
      // Whatever their revisions: the instance's database may have been put back to an older time.
      OpenTable fresh = opened(placed.get());
      return open.replace(name, stale, fresh) ? fresh : keep(placed.get());
    }
    open.remove(name, stale);
    return look(known.account(), known.name(), deadline);
  }

  /**
   * The table, after its instance could not be called: if the registry has another one for it by
   * now, it has moved there. Blocks.
   *
   * @return empty if it has not, or nobody can tell
   */
  public Optional<OpenTable> moved(OpenTable table, Deadline deadline) {
    TableDefinition known = table.definition();
    try {
      return registry
          .find(known.account(), known.name(), deadline)
          .filter(row -> !row.instance().equals(table.instance()))
          .map(
              row -> {
                open.remove(new Name(known.account(), known.name()), table);
                return open(known.account(), known.name(), deadline);
              });
    } catch (StorageException | ServiceException e) {
      return Optional.empty();
    }
  }

  /**
   * Waits until a table takes writes again that was changing sides when it was opened; ends the
   * change itself if that takes too long. Blocks.
   *
   * @throws ServiceException as {@link #open}
   * @throws io.stillpoint.api.error.TransientException if it still does not at the deadline
   */
  public OpenTable awaitWritable(OpenTable paused, Deadline deadline) {
    return pauses.await(paused, deadline);
  }

  /** Keeps what a change of the definition led to, or forgets the table if it does not serve. */
  public void changed(StoredTable table, String instance) {
    PlacedTable placed = PlacedTable.of(instance, table);
    if (placed.serves()) {
      keep(placed);
    } else {
      forget(table.account(), table.name());
    }
  }

  /** The next {@link #open} looks again. */
  public void forget(String account, String name) {
    open.remove(new Name(account, name));
  }

  /** The table that an instance has or, if it has moved, the instance it has moved to. */
  Optional<PlacedTable> find(String instance, TableId table, Deadline deadline) {
    return sides.find(instance, table, deadline);
  }

  private OpenTable look(String account, String name, Deadline deadline) {
    TableRegistration row =
        registry.find(account, name, deadline).orElseThrow(TableDirectory::notFound);
    return keep(
        sides
            .find(row.instance(), row.table(), deadline)
            .filter(PlacedTable::serves)
            .orElseThrow(TableDirectory::notFound));
  }

  private static OpenTable opened(PlacedTable placed) {
    return new OpenTable(placed.definition(), placed.stored().revision(), placed.instance());
  }

  private OpenTable keep(PlacedTable placed) {
    OpenTable found = opened(placed);
    // A slow look-up must not replace what a later one found. Revisions of two instances cannot be
    // compared; the fence tells of the wrong one.
    return open.merge(
        new Name(found.definition().account(), found.definition().name()),
        found,
        (old, fresh) ->
            old.id().equals(fresh.id())
                    && old.instance().equals(fresh.instance())
                    && old.revision() > fresh.revision()
                ? old
                : fresh);
  }

  /** The refusal of item operations on a table that is not there. */
  public static ServiceException notFound() {
    return new ServiceException(ErrorType.RESOURCE_NOT_FOUND, NOT_FOUND);
  }

  /** The refusal of DescribeTable and the other operations that name the table they miss. */
  public static ServiceException notFound(String table) {
    return new ServiceException(
        ErrorType.RESOURCE_NOT_FOUND, NOT_FOUND + ": Table: " + table + " not found");
  }
}
