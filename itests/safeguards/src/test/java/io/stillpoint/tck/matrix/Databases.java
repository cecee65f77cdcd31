package io.stillpoint.tck.matrix;

import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;

/** The scratch space of a run on each database server. SQLite needs none. Thread-safe. */
final class Databases implements AutoCloseable {
  private final Map<Store, AutoCloseable> open = new EnumMap<>(Store.class);

  synchronized void addPostgres(ScratchServer server) {
    open.put(Store.POSTGRES, server);
  }

  /** Creates a scratch database beside that of a MongoDB or Cassandra instance. */
  synchronized void addGeneric(Store store, Map<String, String> instance) throws IOException {
    GenericDatabase database =
        store == Store.MONGODB ? new MongoScratch(instance) : new CassandraScratch(instance);
    open.put(store, database);
    database.create();
  }

  /** Returns the PostgreSQL server, or null if the run has none. */
  synchronized ScratchServer postgres() {
    return (ScratchServer) open.get(Store.POSTGRES);
  }

  /** Returns the database of the generic store on a backend, or null if the run has none. */
  synchronized GenericDatabase generic(Store store) {
    return open.get(store) instanceof GenericDatabase database ? database : null;
  }

  /** Removes the scratch data from every server that responds. */
  @Override
  public synchronized void close() throws IOException {
    StringBuilder failures = new StringBuilder();
    open.forEach((store, scratch) -> {
      try {
        scratch.close();
      } catch (Exception e) {
        failures.append(" %s: %s".formatted(store.title(), e.getMessage()));
      }
    });
    open.clear();
    if (!failures.isEmpty()) {
      throw new IOException("Cannot remove all scratch databases." + failures);
    }
  }
}
