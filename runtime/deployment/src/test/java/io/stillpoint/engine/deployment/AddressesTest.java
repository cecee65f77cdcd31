package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the addresses by which {@link Timelines} knows local databases. */
class AddressesTest {
  @ParameterizedTest
  @CsvSource({
    "/data/data/local.db, /data/local.db",
    "file:/data/x, file:/x",
    "file:///data/x, file:///x",
    "jdbc:h2:/data/x, jdbc:h2:/x",
    "/mnt/data/x, /mnt/data/x",
    "/database/x, /database/x"
  })
  void addressesOmitTheDataFolder(String location, String address) {
    assertEquals(address, Addresses.withoutFolder(location, Path.of("/data")));
  }
}
