package io.stillpoint.engine.table.swap;

import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.postgres.database.Address;
import io.stillpoint.support.config.SecretReference;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Locates the databases that several test processes open. 'local' is the home instance, and tables
 * move from 'left' to 'right'.
 *
 * @param folder the directory of the SQLite files
 * @param port the PostgreSQL port
 * @param database the PostgreSQL database, with one schema per instance
 * @param onPostgres true if all instances use PostgreSQL, so that two processes can run at once;
 *     false if only 'right' does
 */
record InstanceLocations(Path folder, int port, String database, boolean onPostgres) {
  List<String> toArguments() {
    return List.of(
        folder.toString(), Integer.toString(port), database, Boolean.toString(onPostgres));
  }

  static InstanceLocations of(String... args) {
    return new InstanceLocations(
        Path.of(args[0]), Integer.parseInt(args[1]), args[2], Boolean.parseBoolean(args[3]));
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
