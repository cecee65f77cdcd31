package io.stillpoint.tck.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Keeps the promise that a durable backend is short. {@link RocksContractTest} shows that it works.
 */
@Tag("VEND-1")
class RocksSizeTest {
  @Test
  void hasUnder200LinesWithImportsAndComments() throws IOException {
    Path sources = Path.of("src/test/java/io/stillpoint/tck/rocksdb");
    int lines =
        Files.readAllLines(sources.resolve("RocksStore.java")).size()
            + Files.readAllLines(sources.resolve("RocksComponent.java")).size();
    assertTrue(lines < 200, lines + " lines");
  }
}
