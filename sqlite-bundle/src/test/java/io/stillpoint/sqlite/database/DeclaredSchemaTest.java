package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-19")
class DeclaredSchemaTest {
  @Test
  void bundleDeclaresItsLastMigration() throws IOException {
    assertTrue(
        Files.readString(Path.of("bnd.bnd")).contains(";schema=" + Migrations.newest() + ";"),
        "Raise schema= in bnd.bnd, so that the update needs confirmation.");
  }
}
