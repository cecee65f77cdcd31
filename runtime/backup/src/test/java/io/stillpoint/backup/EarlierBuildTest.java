package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.TABLE;
import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.backup.recovery.StateSaver;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.testing.TestBackend;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Starts a new server on the files of a build from before the first release. That build has written
 * {@code earlier-build.zip}: a backup store and three exports of the table "Music".
 */
@Tag("RT-12")
class EarlierBuildTest {
  private static final String REFUSAL = "was written by an earlier build of Stillpoint (format 1)";

  @TempDir private Path folder;
  private final TestBackend backend = TestBackend.inMemory();
  private BackupServer server;
  private Map<Path, Bytes> original;

  @BeforeEach
  void start() throws IOException {
    try (var zip = new ZipInputStream(getClass().getResourceAsStream("/earlier-build.zip"))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        if (entry.isDirectory()) {
          Files.createDirectories(folder.resolve(entry.getName()));
        } else {
          Files.copy(zip, folder.resolve(entry.getName()));
        }
      }
    }
    server = new BackupServer(folder, backend);
    original = readStore();
    server.createTable(TABLE, 3, 1);
  }

  @AfterEach
  void leavesStoreUnchanged() throws IOException {
    server.close();
    backend.close();
    assertEquals(original, readStore());
  }

  @ParameterizedTest
  @ValueSource(strings = {"music.jsonl", "DYNAMODB_JSON", "ION"})
  void importsExportFromLocalFiles(String export) {
    Path path = folder.resolve("files").resolve(export);
    String definition = ("{" + BackupServer.SCHEMA + "}").replace('\'', '"');
    var request = new Backups.ImportRequest(ACCOUNT, "Copy", path, definition, null, null);

    server.expect(server.backups.importTable(request), "COMPLETED");

    assertEquals(server.contents(TABLE), server.contents("Copy"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"DYNAMODB_JSON", "ION"})
  void importsExportFromBucket(String format) {
    server.client.ok(
        "ImportTable",
        ("{'S3BucketSource':{'S3Bucket':'files','S3KeyPrefix':'%s/'},'InputFormat':'%s',"
                + "'InputCompressionType':'GZIP','TableCreationParameters':{'TableName':'Copy',%s}}")
            .formatted(format, format, BackupServer.SCHEMA));
    server.awaitIdle();

    assertEquals(server.contents(TABLE), server.contents("Copy"));
  }

  @Test
  void refusesToListBackups() {
    assertRefused(server.backups::list);
  }

  @Test
  void refusesToListArchives() {
    assertRefused(server.recovery::archives);
  }

  @Test
  void refusesToRecover() {
    assertRefused(() -> server.recovery.start(DeploymentsFixture.ALL));
  }

  @Test
  void savesNoState() {
    server.saver.run();

    assertContains(REFUSAL, server.saver.failure().map(StateSaver.Failure::message).orElseThrow());
  }

  @Test
  void writesNoBackup() {
    server.createTable("Other", 1, 1);
    String id = server.backups.create(ACCOUNT, "Other", "test", 0);

    assertContains(REFUSAL, server.expect(id, "FAILED").problem().orElseThrow());
  }

  @Test
  void startsNoArchive() {
    server.createTable("Other", 1, 1);
    DeploymentsFixture.enableRecovery(server, "Other");

    server.engine.clock.advanceUntil(
        "the archiver reports the refusal",
        () ->
            server.service.continuous().status().stream()
                .anyMatch(each -> each.problem().orElse("").contains(REFUSAL)));
  }

  private static void assertRefused(Executable command) {
    assertContains(REFUSAL, assertThrows(AdminException.class, command).getMessage());
  }

  private Map<Path, Bytes> readStore() throws IOException {
    Map<Path, Bytes> hashes = new TreeMap<>();
    for (Path file : server.files()) {
      hashes.put(file, Bytes.wrap(Files.readAllBytes(file)).sha256());
    }
    return hashes;
  }
}
