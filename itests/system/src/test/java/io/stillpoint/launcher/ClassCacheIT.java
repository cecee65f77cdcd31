package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how bin/stillpoint creates, uses and rejects class-data archives. */
@Tag("RT-10")
class ClassCacheIT {
  @TempDir Path folder;

  private Installation stillpoint;
  private Path cache;

  @BeforeEach
  void install() throws Exception {
    cache = folder.resolve("parent/classes");
    stillpoint = Installation.built(folder).environment("STILLPOINT_CLASS_CACHE", cache.toString());
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  @Test
  @Tag("slow")
  void concurrentRunsCreateOneArchiveThatServersUse() throws Exception {
    StillpointProcess other = stillpoint.start("cache-classes");
    cacheClasses();
    assertEquals(0, other.awaitExit(), other::transcript);
    assertEquals(1, archives().size());
    assertTrue(startsFromArchive(""));
  }

  @Test
  void rejectsFolderThatOthersCanChange() throws Exception {
    setMode(Files.createDirectory(cache.getParent()), "rwxrwx---");
    assertEquals(1, stillpoint.start("cache-classes").awaitExit());
    assertFalse(Files.exists(cache));
  }

  @Test
  @Tag("slow")
  void ignoresUnsafeOrIncompatibleArchive() throws Exception {
    cacheClasses();
    assertFalse(startsFromArchive("-XX:-UseCompressedOops"));
    setMode(cache, "rwxrwxrwx");
    assertFalse(startsFromArchive(""));
  }

  @Test
  @Tag("slow")
  void replacesDamagedArchiveAlthoughServerIsKilled() throws Exception {
    cacheClasses();
    Path damaged = archives().get(0);
    byte[] bytes = Files.readAllBytes(damaged);
    bytes[bytes.length / 2] ^= 1;
    Files.delete(damaged);
    Files.write(damaged, bytes);
    assertFalse(startsFromArchive(""));

    long end = System.nanoTime() + Duration.ofMinutes(2).toNanos();
    while (Files.exists(damaged) || archives().isEmpty()) {
      assertTrue(end - System.nanoTime() > 0, "the archive was not replaced");
      Thread.sleep(100);
    }
    assertTrue(startsFromArchive(""));
  }

  private void cacheClasses() throws Exception {
    StillpointProcess run = stillpoint.start("cache-classes");
    assertEquals(0, run.awaitExit(), run::transcript);
  }

  private List<Path> archives() throws IOException {
    try (Stream<Path> files = Files.list(cache)) {
      return files.filter(file -> file.toString().endsWith(".jsa")).toList();
    }
  }

  private static void setMode(Path path, String mode) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(mode));
  }

  /** Starts and kills a server, which must print only its banner. */
  private boolean startsFromArchive(String options) throws Exception {
    stillpoint.environment(
        "STILLPOINT_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -Xlog:class+load:file=loaded " + options);
    StillpointProcess server = stillpoint.serve("--data", "d", "--port", "0");
    assertTrue(server.out().get(0).startsWith("Stillpoint "), server::transcript);
    assertEquals(List.of(), server.err());
    server.process().toHandle().destroyForcibly();
    server.awaitExit();
    return Files.readString(folder.resolve("loaded"))
        .contains("SqliteComponent source: shared objects file");
  }
}
