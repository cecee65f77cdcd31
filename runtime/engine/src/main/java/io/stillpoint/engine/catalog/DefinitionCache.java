package io.stillpoint.engine.catalog;

import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.TableId;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Component;

/**
 * Spares those who list the catalogs every few seconds the decoding of unchanged definitions. A
 * result is never outdated, because the caller supplies the stored record. Thread-safe.
 */
@Component(service = DefinitionCache.class)
public final class DefinitionCache {
  private final Map<String, Map<TableId, LocatedTable>> byInstance = new ConcurrentHashMap<>();

  /**
   * Returns the same as {@link LocatedTable#of}.
   *
   * @throws IllegalArgumentException if the definition is damaged
   */
  public LocatedTable decode(String instance, StoredTable stored) {
    LocatedTable known = byInstance.getOrDefault(instance, Map.of()).get(stored.id());
    return known != null && known.stored().equals(stored)
        ? known
        : LocatedTable.of(instance, stored);
  }

  /**
   * Decodes an instance's whole catalog, and caches it in place of the previous one. Leaves out
   * damaged definitions: requests report them, and they must not stop the work on other tables.
   */
  public Map<TableId, LocatedTable> decodeAll(String instance, List<StoredTable> catalog) {
    Map<TableId, LocatedTable> decoded = new LinkedHashMap<>();
    for (StoredTable stored : catalog) {
      try {
        decoded.put(stored.id(), decode(instance, stored));
      } catch (IllegalArgumentException damaged) {
        // Left out.
      }
    }
    byInstance.put(instance, decoded);
    return Collections.unmodifiableMap(decoded);
  }
}
