package io.stillpoint.engine.swap;

import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Where the instances of a server are that more than one process opens: 'local' is its home, a
 * table goes from 'left' to 'right'.
 *
 * @param folder of SQLite's files
 * @param port of the PostgreSQL server
 * @param database on it, with a schema for each instance
 * @param onPostgres whether all are there, so that two processes can serve at once; else 'right' is
 */
record Places(Path folder, int port, String database, boolean onPostgres) {
  /** As a program's arguments. */
  List<String> words() {
    return List.of(
        folder.toString(), Integer.toString(port), database, Boolean.toString(onPostgres));
  }

  static Places of(String... words) {
    return new Places(
        Path.of(words[0]), Integer.parseInt(words[1]), words[2], Boolean.parseBoolean(words[3]));
  }

  Map<String, TestBackend> open() {
    Map<String, TestBackend> instances = new LinkedHashMap<>();
    for (String name : List.of("local", "left", "right")) {
      instances.put(
          name,
          onPostgres || name.equals("right")
              ? TestBackend.onPostgres(address("side_" + name), null)
              : TestBackend.inFile(folder.resolve(name + ".db")));
    }
    return instances;
  }

  private Address address(String schema) {
    return new Address(
        "localhost", port, database, "postgres", SecretReference.NONE, schema, "disable", "");
  }
}
