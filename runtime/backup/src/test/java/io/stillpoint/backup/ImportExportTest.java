package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.TABLE;
import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static io.stillpoint.engine.testing.Waits.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.airlift.compress.v3.zstd.ZstdOutputStream;
import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.TransientException;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.backup.job.BackupJob;
import io.stillpoint.backup.job.BackupQueue;
import io.stillpoint.backup.job.BackupStep;
import io.stillpoint.backup.job.SignedParts;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ExportRequest;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.dynamodb.dispatch.Client;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.testing.Waits;
import io.stillpoint.format.table.TableDefinition;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.model.FileFormat;
import io.stillpoint.protocol.model.ImportFormat;
import io.stillpoint.transfer.files.ImportReader;
import io.stillpoint.transfer.files.ItemSource;
import io.stillpoint.transfer.files.LocalFiles;
import io.stillpoint.transfer.store.BackupException;
import io.stillpoint.transfer.store.BackupStore;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests imports and exports on a bucket that is a directory. */
@Tag("BKP-6")
@Tag("DDB-6")
@Tag("ci")
class ImportExportTest extends BackupFixture {
  private static final String JSON = "'InputFormat':'DYNAMODB_JSON'";
  private static final String CSV = "'InputFormat':'CSV'";
  private static final String LINE = "{'Item':{'k':{'N':'1'},'g':{'S':'old'}}}\n";
  private static final String EXPORT =
      "{'TableArn':'Music','S3Bucket':'files','S3Prefix':'out','ClientToken':'t'}";

  private Path write(String name, String text) throws IOException {
    Path file = Files.createDirectories(folder.resolve("files")).resolve(name);
    try (OutputStream raw = Files.newOutputStream(file);
        OutputStream out =
            name.endsWith(".gz")
                ? new GZIPOutputStream(raw)
                : name.endsWith(".zst") ? new ZstdOutputStream(raw) : raw) {
      out.write(Bytes.utf8(text.replace('\'', '"')).array());
    }
    return file;
  }

  private static String request(String table, String prefix, String format) {
    return "{'S3BucketSource':{'S3Bucket':'files','S3KeyPrefix':'%s'},%s,'TableCreationParameters':{'TableName':'%s',%s}}"
        .formatted(prefix, format, table, BackupServer.SCHEMA);
  }

  private static String member(String response, String name) {
    return response.replaceFirst(".*?'" + name + "':'([^']*)'.*", "$1");
  }

  /** Returns the description of the finished import. */
  private String runImport(String table, String prefix, String format) {
    String arn =
        member(server.client.ok("ImportTable", request(table, prefix, format)), "ImportArn");
    server.awaitIdle();
    return server.client.ok("DescribeImport", "{'ImportArn':'" + arn + "'}");
  }

  private String scan(String table) {
    return server.client.ok("Scan", "{'TableName':'" + table + "'}");
  }

  /** Two servers that start together with one seed race in this way. */
  @Test
  @Tag("DEV-1")
  void cancelsImportThatLosesRaceForItsName() throws IOException {
    server.createTable("Raced", 0, 0);
    TableDefinition table = TableDocument.decode(server.stored("Raced").document());
    server.client.ok("DeleteTable", "{'TableName':'Raced'}");
    server.awaitAbsent("Raced");
    Path items = Files.writeString(folder.resolve("items.json"), "[]");
    var job =
        new TestJobs(server.service)
            .localImport(table, LocalFiles.encode(List.of(items)), LocalFiles.BY_NAME.encode());
    server.beforeSigning = () -> server.createTable("Raced", 1, 1);

    assertThrows(
        ServiceException.class, () -> server.service.submitter().startLoading(job, "local"));

    server.expect(job.id(), "CANCELED");
  }

  @Test
  void importsCompressedJsonAndKeepsLastDuplicate() throws IOException {
    write(
        "a1.gz",
        LINE
            + IntStream.range(2, 301)
                .mapToObj("{'Item':{'k':{'N':'%d'}}}\n"::formatted)
                .collect(Collectors.joining()));
    write("a2.zst", "\r\n{ 'Item': {'s':{'SS':['b','a']}, 'k':{'N':'1.0'}, 'g':{'S':'new'}} }");
    assertContains("'ImportedItemCount':301", runImport("Copy", "a", JSON));
    assertContains("'s':{'SS':['a','b']}", scan("Copy"));
    assertContains("'Count':300", scan("Copy"));
    assertContains("[{'g':{'S':'new'},'k':{'N':'1'}}]", server.contents("Copy").get(0));
  }

  @Test
  void estimatesItemsFromSizesOfFiles() throws IOException {
    Random random = new Random(1);
    for (String name : List.of("a1.json", "a2.gz")) {
      write(
          name,
          random
              .longs(4_000, 1L << 60, 1L << 61)
              .mapToObj("{'Item':{'k':{'N':'%d'},'v':{'S':'%1$x%1$o'}}}\n"::formatted)
              .collect(Collectors.joining()));
    }
    List<Progress> reports = new CopyOnWriteArrayList<>();
    server.onStep =
        step -> {
          if (step == BackupStep.CHECKPOINTED) {
            server.jobs.list().forEach(job -> reports.add(job.progress()));
          }
        };

    runImport("Copy", "a", JSON);

    assertTrue(reports.size() > 2, reports::toString);
    for (Progress report : reports.subList(0, reports.size() - 1)) {
      assertTrue(report.done() <= report.total(), reports::toString);
      assertTrue(report.total() < 2 * 8_000, reports::toString);
    }
    assertTrue(reports.get(0).done() < reports.get(0).total(), reports::toString);
    assertEquals(8_000, reports.get(reports.size() - 1).total());
  }

  @Test
  void importsCsv() throws IOException {
    write("a.csv", "\uFEFFk,g,v\r\n1,,'x,''y''\nz'\r\n2,b,007\r\n");
    runImport("One", "a", CSV);
    assertContains(
        "[{'k':{'N':'1'},'v':{'S':'x,\\'y\\'\\nz'}},{'g':{'S':'b'},'k':{'N':'2'},'v':{'S':'007'}}]",
        scan("One"));
    write("b.zst", "é|5");
    runImport(
        "Two",
        "b",
        CSV
            + ",'InputCompressionType':'ZSTD','InputFormatOptions':{'Csv':{'Delimiter':'|','HeaderList':['g','k']}}");
    assertContains("[{'g':{'S':'é'},'k':{'N':'5'}}]", scan("Two"));
    String token = member(server.client.ok("ListImports", "{'PageSize':1}"), "NextToken");
    assertContains(
        "table/One",
        member(server.client.ok("ListImports", "{'NextToken':'" + token + "'}"), "TableArn"));
  }

  @Test
  void skipsBadInputAndReportsFileAndLine() throws IOException {
    for (String line :
        List.of(
            "{'Item':",
            "{}",
            "{'Item':{'g':{'S':'no key'}}}",
            "{'Item':{'k':{'N':'1'},'g':{'N':'1'}}}",
            "{'Item':{'k':{'N':'" + "1".repeat(39) + "'}}}",
            "{'Item':{'k':{'N':'1'},'v':{'S':'" + "x".repeat(410_000) + "'}}}",
            "{'Item':{'k':{'N':'private'}}}",
            "{'Item':{'k':{'N':'1'},'v':{'SS':['private]\\n','private]\\n']}}}",
            "{'Item':{'k':{'N':'1'},'v':{'BS':['privateA','privateA']}}}",
            "private")) {
      assertSkips(
          write("bad", LINE + "\n" + line + "\n" + LINE.replace('1', '2')),
          JSON,
          "bad, line 3: ",
          2);
    }
    assertSkips(
        write("bad", LINE + "x".repeat(5 << 20) + "\n" + LINE), JSON, "rest of the file", 1);
    for (String line : List.of("private,a", ",a", "2", "2,a,b")) {
      assertSkips(write("bad", "k,v\n1,'a\nb'\n" + line + "\n3,c"), CSV, "bad, line 4: ", 2);
    }
    assertSkips(write("bad", "k,v\n1,a\n2,'open\n3,c\n"), CSV, "bad, line 3: ", 1);
    assertSkips(write("bad", LINE), JSON + ",'InputCompressionType':'GZIP'", "bad, line 1: ", 0);
  }

  private void assertSkips(Path source, String format, String message, int imported) {
    String table = "t" + UUID.randomUUID();
    String description = runImport(table, source.getFileName().toString(), format);
    assertContains("'ImportStatus':'FAILED'", description);
    assertContains("'FailureCode':'ItemValidationError'", description);
    assertFalse(description.contains("private"), description);
    assertContains(message, description);
    assertContains("'ImportedItemCount':" + imported + ",'ErrorCount':1", description);
    assertContains("'ProcessedItemCount':" + (imported + 1), description);
    assertContains("'Count':" + imported, scan(table));
  }

  @Test
  void countsEachErrorOnceAcrossRetriesAndFiles() throws IOException {
    write(
        "a1",
        IntStream.range(0, 100)
            .mapToObj("bad\n{'Item':{'k':{'N':'%d'}}}\n"::formatted)
            .collect(Collectors.joining()));
    write("a2", "bad\nbad");
    AtomicBoolean failed = new AtomicBoolean();
    server.onStep =
        step -> {
          if (step == BackupStep.CHECKPOINTED && !failed.getAndSet(true)) {
            throw new TransientException("interrupted");
          }
        };
    String description = runImport("Copy", "a", JSON);
    assertContains("'ImportedItemCount':100,'ErrorCount':102", description);
    assertContains("a1, line 1: ", description);
    assertContains("'Count':100", scan("Copy"));
  }

  @Test
  void appliesOrRejectsEveryMemberOfDefinition() throws IOException {
    Path file = write("a", LINE);
    String schema = "{" + BackupServer.SCHEMA;
    String settings =
        ",'Tags':[{'Key':'a','Value':'b'}],'DeletionProtectionEnabled':true,'WarmThroughput':{'ReadUnitsPerSecond':13000},"
            + "'StreamSpecification':{'StreamEnabled':true,'StreamViewType':'KEYS_ONLY'}}";
    server.expect(importInShell("Copy", file, schema + settings), "COMPLETED");
    String table = server.client.ok("DescribeTable", "{'TableName':'Copy'}");
    List.of("13000", "'DeletionProtectionEnabled':true", "'StreamEnabled':true")
        .forEach(setting -> assertContains(setting, table));
    assertContains(
        "'Key':'a'",
        server.client.ok(
            "ListTagsOfResource", "{'ResourceArn':'" + member(table, "TableArn") + "'}"));
    Map.of(
            "ProvisionedThroughput",
            schema + ",'ProvisionedThroughput':{'ReadCapacityUnits':5}}",
            "Replicas",
            schema + ",'Replicas':[{}]}",
            "GlobalSecondaryIndex",
            schema.replace("Indexes", "Index") + "}",
            "Projektion",
            schema.replace("'Projection'", "'Projektion'") + "}",
            "TimeToLive",
            "{'TimeToLive':{},'Table':" + schema + "}}",
            "encryptedAtRest",
            schema + ",'SSEDescription':{'SSEType':'KMS','KMSMasterKeyArn':'arn:key'}}")
        .forEach((name, definition) ->
            assertContains(
                name,
                assertThrows(AdminException.class, () -> importInShell("Other", file, definition))
                    .getMessage()));
  }

  @Test
  void rejectsTruncatedArchives() throws IOException {
    for (String name : List.of("cut.gz", "cut.zst")) {
      Path file = write(name, LINE.repeat(10));
      byte[] whole = Files.readAllBytes(file);
      for (int length : List.of(2, whole.length / 2, whole.length - 4)) {
        assertFails(Files.write(file, Arrays.copyOf(whole, length)), name + ", line ");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"two.gz", "two.zst"})
  void readsEveryMemberOrFails(String name) throws IOException {
    Path file = write(name, "\uFEFF" + LINE + " \r\n");
    Bytes member = Bytes.wrap(Files.readAllBytes(file));
    byte[] both = member.concat(member).array();
    Files.write(file, both);
    assertContains("'ImportedItemCount':2", runImport("Copy", "two", JSON));
    for (int length = member.length() + 1; length < both.length; length++) {
      Files.write(file, Arrays.copyOf(both, length));
      assertThrows(BackupException.class, () -> countItems(name), length + " bytes");
    }
    both[member.length()] ^= 1;
    assertFails(Files.write(file, both), name + ", line");
  }

  private long countItems(String name) {
    BackupStore store = server.context.owner().writableBucket(ACCOUNT, "files");
    ImportFormat format = new ImportFormat(FileFormat.DYNAMODB_JSON, null, ',', List.of());
    TableDefinition table = TableDocument.decode(server.stored("Copy").document());
    try (ItemSource.Items items =
        new ImportReader(store, store.list(name), false, format, table, true).open(0)) {
      return Stream.generate(items::next).takeWhile(Objects::nonNull).count();
    }
  }

  /** The file has a skippable frame and several blocks, one of them run-length encoded. */
  @Test
  void importsOutputOfPzstd() throws IOException {
    Files.write(
        write("p.zst", ""),
        Base64.getDecoder()
            .decode(
                "UCpNGAQAAABNAAAAKLUv/QRYXAEAJAJ7Ikl0ZW0iOnsiayI6eyJOIjoiMSJ9LCJ2Ijp7IlMiOiJ4AQDa/s/BEwIAEHh1AAAweCJ9fX0KAQD9Ex0IAWoZ2Yg="));
    assertContains("'ImportedItemCount':1", runImport("Copy", "p", JSON));
  }

  @Test
  void rejectsUnfinishedExport() {
    server.createTable(TABLE, 5, 1);
    AtomicReference<String> response = new AtomicReference<>("");
    server.onStep =
        step -> {
          if (step == BackupStep.DATA_WRITTEN) {
            response.set(server.client.send("ImportTable", request("Copy", "out", JSON)).text());
          }
        };
    server.client.ok("ExportTableToPointInTime", EXPORT);
    server.awaitIdle();
    assertContains("incomplete", response.get());
  }

  private String importInShell(String table, Path source, String definition) {
    return server.backups.importTable(
        new Backups.ImportRequest(
            ACCOUNT, table, source, definition.replace('\'', '"'), null, null));
  }

  @Test
  @Tag("OPS-5")
  void importsNoLocalPathThatWasPlantedInTheDatabase() throws IOException {
    String real = importInShell("Real", write("real.json", LINE), "{" + BackupServer.SCHEMA + "}");
    server.awaitIdle();
    var template = (BackupJob.Import) server.service.jobs().find(real).orElseThrow().job();
    BackupJob planted =
        new TestJobs(server.service)
            .localImport(
                template.table(), write("secret.json", LINE).toString(), template.format());

    server.service.submitter().start(planted);

    assertContains(
        "is not signed",
        server.jobs.await(planted.id(), job -> job.problem().isEmpty()).problem().orElse(""));
    List<SensitiveRecord> waiting = server.signatures.unconfirmed();
    assertContains("secret.json", waiting.get(0).content());
    server.signatures.confirm(waiting);
    assertEquals(List.of(), server.signatures.unconfirmed());
  }

  @Test
  @Tag("OPS-5")
  void refusesSignatureOfEndedImportThatWasPutBack() throws IOException {
    Metadata metadata = server.engine.get(Metadata.class);
    Supplier<List<VersionedRow>> signatures =
        () -> metadata.list(MetadataCollection.SIGNATURES, "", row -> row);
    AtomicReference<VersionedRow> stolen = new AtomicReference<>();
    server.onStep = step -> stolen.set(signatures.get().get(0));
    String id = importInShell("Real", write("real.json", LINE), "{" + BackupServer.SCHEMA + "}");
    await("the signature is deleted", () -> signatures.get().isEmpty());

    metadata.add(MetadataCollection.SIGNATURES, stolen.get().key(), stolen.get().value());

    SensitiveRecord replayed =
        SignedParts.ofSource(server.service.jobs().find(id).orElseThrow().job()).orElseThrow();
    assertContains("is not signed", server.context.signer().findProblem(replayed).orElse(""));
  }

  /** The shell's import stops at the first error. */
  private void assertFails(Path source, String message) {
    String table = "t" + UUID.randomUUID();
    assertContains(
        message,
        server
            .expect(importInShell(table, source, "{" + BackupServer.SCHEMA + "}"), "FAILED")
            .toString());
    server.awaitAbsent(table);
  }

  @Test
  void remembersExportForNinetyDays() {
    server.createTable(TABLE, 5, 1);
    String arn = member(server.client.ok("ExportTableToPointInTime", EXPORT), "ExportArn");
    String backup = server.backUp();
    await(
        "the jobs have left the queue",
        () -> server.engine.jobs.unfinished(BackupQueue.NAME).isEmpty());
    server.engine.clock.advance(Duration.ofDays(89));
    server.engine.clock.advanceUntil(
        "the backup's job is forgotten",
        Duration.ofSeconds(1),
        () -> server.service.jobs().find(backup).isEmpty());
    assertContains(
        "'ItemCount':5", server.client.ok("DescribeExport", "{'ExportArn':'" + arn + "'}"));
    server.engine.clock.advance(Duration.ofDays(2));
    server.engine.clock.advanceUntil(
        "the export is forgotten",
        Duration.ofMinutes(1),
        () -> !server.client.ok("ListExports", "{}").contains(arn));
  }

  @Test
  void importsItsOwnExportAndDetectsIncompleteCopy() throws Exception {
    server.createTable(TABLE, 5, 1);
    String arn = member(server.client.ok("ExportTableToPointInTime", EXPORT), "ExportArn");
    assertContains(arn, server.client.ok("ExportTableToPointInTime", EXPORT));
    assertContains(
        "ExportConflict",
        server.client.fails("ExportTableToPointInTime", EXPORT.replace("'out'", "'other'")));
    server.awaitIdle();
    Path summary =
        folder
            .resolve("files")
            .resolve(
                member(
                    server.client.ok("DescribeExport", "{'ExportArn':'" + arn + "'}"),
                    "ExportManifest"));
    assertContains("\"itemCount\":5", Files.readString(summary));
    assertContains("\"s3SseKmsKeyId\":null", Files.readString(summary));
    assertTrue(Files.exists(summary.resolveSibling("_started")));
    for (String name : List.of("manifest-summary", "manifest-files")) {
      byte[] md5 =
          MessageDigest.getInstance("MD5")
              .digest(Files.readAllBytes(summary.resolveSibling(name + ".json")));
      assertEquals(
          Base64.getEncoder().encodeToString(md5),
          Files.readString(summary.resolveSibling(name + ".md5")));
    }
    runImport("Copy", "out", JSON);
    assertEquals(server.contents(TABLE), server.contents("Copy"));

    String data = server.context.owner().writableBucket(ACCOUNT, "files").list("out").get(1).key();
    Path replaced = write(data, LINE.repeat(5));
    assertContains("does not match the checksum", runImport("Damaged", "out", JSON));
    server.awaitAbsent("Damaged");
    Files.delete(replaced);
    assertFails(summary.getParent(), "is missing");
  }

  @Test
  void importsSnapshotExportWithDescribeTableOutput() throws IOException {
    server.createTable(TABLE, 5, 1);
    Path file = write("music.jsonl.other", "not JSON").resolveSibling("music.jsonl");
    server.snapshots.export(ExportRequest.of(ACCOUNT, TABLE, file), progress -> true);
    String description = server.client.send("DescribeTable", "{'TableName':'Music'}").text();
    server.expect(
        server.backups.importTable(
            new Backups.ImportRequest(ACCOUNT, "Copy", file, description, null, null)),
        "COMPLETED");
    assertEquals(server.contents(TABLE), server.contents("Copy"));
  }

  @Test
  void confinesClientsToTheirAccountAndBuckets() {
    server.createTable(TABLE, 1, 1);
    String export = member(server.client.ok("ExportTableToPointInTime", EXPORT), "ExportArn");
    String backup = server.service.jobs().find(server.backUp()).orElseThrow().job().arn();
    assertContains(
        "outside the store", server.client.fails("ImportTable", request("Copy", "../store", JSON)));
    assertContains(
        "outside the store",
        server.client.fails(
            "ExportTableToPointInTime",
            "{'TableArn':'Music','S3Bucket':'files','S3Prefix':'../store'}"));
    assertContains(
        "not configured",
        server.client.fails("ExportTableToPointInTime", "{'TableArn':'Music','S3Bucket':'store'}"));

    Caller stranger = new Caller("111111111111", "localhost");
    Client other =
        new Client((request, reply) ->
            server
                .client
                .handler()
                .handle(
                    new Request(stranger, request.operation(), request.body(), request.id()),
                    reply));
    assertContains("not configured", other.fails("ImportTable", request("Copy", "out", JSON)));
    assertEquals("{'BackupSummaries':[]}", other.ok("ListBackups", "{}"));
    assertEquals("{'ExportSummaries':[]}", other.ok("ListExports", "{}"));
    for (String account : List.of(ACCOUNT, stranger.account())) {
      boolean foreign = account.equals(ACCOUNT);
      assertContains(
          foreign ? "AccessDenied" : "ExportNotFound",
          other.fails(
              "DescribeExport", "{'ExportArn':'" + export.replace(ACCOUNT, account) + "'}"));
      for (String operation : List.of("DescribeBackup", "DeleteBackup", "RestoreTableFromBackup")) {
        assertContains(
            foreign ? "AccessDenied" : "BackupNotFound",
            other.fails(
                operation,
                "{'TargetTableName':'Copy','BackupArn':'"
                    + backup.replace(ACCOUNT, account)
                    + "'}"));
      }
    }
  }

  @ParameterizedTest
  @Tag("DEV-1")
  @ValueSource(
      strings = {
        "{'Items':[0.12345678901234567890123456789012345678,'}]'],'k':1}\n{'k':2,'n':null}",
        "[\n {'k':1,\n 'Items':[0.12345678901234567890123456789012345678,'}]']},\n {'k':{'N':'2'},'n':{'NULL':true}}\n]",
        "{'Count':1,'Items':[{'k':{'N':'1'},'Items':{'L':[{'N':'0.12345678901234567890123456789012345678'},{'S':'}]'}]}}],'NextToken':'t'}\n{'Items':[]}\n{'Items':[{'k':{'N':'2'},'n':{'NULL':true}}],'ConsumedCapacity':null}"
      })
  void importsPlainJsonAndScans(String text) throws IOException {
    server.expect(
        importInShell("Copy", write("a.json", text), "{" + BackupServer.SCHEMA + "}"), "COMPLETED");
    assertContains(
        "[{'Items':{'L':[{'N':'0.12345678901234567890123456789012345678'},{'S':'}]'}]},'k':{'N':'1'}},{'k':{'N':'2'},'n':{'NULL':true}}]",
        scan("Copy"));
  }

  @Test
  @Tag("DEV-1")
  void namesLineOfBadJson() throws IOException {
    for (String rest :
        List.of("", ",]", ",{'k':2", "{'k':2}]", ",{'k':'text'}]", ",{'k':2,'k':3}]", "]x")) {
      assertFails(write("bad.json", "[{\n'k':1}\n" + rest), "bad.json, line 3: ");
    }
  }

  @Test
  void reportsSizeOfFiles() throws IOException {
    long size = Files.size(write("a", LINE.repeat(7)));
    assertContains("'ProcessedSizeBytes':" + size + ",", runImport("Copy", "a", JSON));
  }

  @Test
  void importsAndExportsIon() throws IOException {
    String ion = "'InputFormat':'ION'";
    write(
        "a",
        "$ion_1_0 {Item:{k:1.,b:{{AAE=}},l:[true,null,{x:12d-3}],ns:$dynamodb_NS::[1,2.5],ss:$dynamodb_SS::['é']}}");
    runImport("Music", "a", ion);
    assertContains(
        "{'b':{'B':'AAE='},'k':{'N':'1'},'l':{'L':[{'BOOL':true},{'NULL':true},{'M':{'x':{'N':'0.012'}}}]},'ns':{'NS':['1','2.5']},'ss':{'SS':['é']}}",
        scan("Music"));
    assertContains(
        "'ExportFormat':'ION'",
        server.client.ok(
            "ExportTableToPointInTime", EXPORT.replace("}", ",'ExportFormat':'ION'}")));
    server.awaitIdle();
    runImport("Copy", "out/", ion + ",'InputCompressionType':'GZIP'");
    assertEquals(scan("Music"), scan("Copy"));
    assertSkips(write("bad", "{Item:{k:1,v:[private]}}\n{Item:{k:2}}"), ion, "bad, line 1: ", 1);
    assertSkips(write("bad", "{Item:{k:1}}\n{Item:{k:1private"), ion, "bad, line 2: ", 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void finishesExportOfDeletedTable(boolean losesSnapshot) {
    server.createTable("Music", 300, 10);
    String items = scan("Music");
    AtomicBoolean deleted = new AtomicBoolean();
    server.onStep =
        step -> {
          if (step == BackupStep.SNAPSHOT_OPENED && !deleted.getAndSet(true)) {
            server.client.ok("DeleteTable", "{'TableName':'Music'}");
            if (losesSnapshot) {
              throw new TransientException("interrupted");
            }
          }
        };
    server.client.ok("ExportTableToPointInTime", EXPORT);
    server.awaitIdle();
    server.awaitAbsent("Music");
    runImport("Copy", "out/", JSON);
    assertEquals(items, scan("Copy"));
  }

  @Test
  void exportsLastStateOfTableThatIsDeletedBeforeTheExportTime() {
    server.createTable("Music", 3, 10);
    String name = "{'TableName':'Music'";
    server.client.ok(
        "UpdateContinuousBackups",
        name + ",'PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':true}}");
    Waits.await(
        "the first window",
        () -> server.client.ok("DescribeContinuousBackups", name + "}").contains("Latest"));
    server.put("Music", 4, "late");
    String items = scan("Music");
    server.client.ok(
        "ExportTableToPointInTime",
        EXPORT.replace("}", ",'ExportTime':" + (server.service.now().getEpochSecond() + 14) + "}"));
    server.client.ok("DeleteTable", name + "}");
    server.awaitAbsent("Music");
    server.awaitIdle();
    runImport("Copy", "out/", JSON);
    assertEquals(items, scan("Copy"));
  }

  @Test
  void rejectsIonThatWouldExhaustTheServer() throws IOException {
    String growing =
        "$ion_symbol_table::{imports:$ion_symbol_table,symbols:['"
            + "x".repeat(1 << 20)
            + "']} {Item:{k:1}}\n";
    assertFails(write("symbols.ion", growing.repeat(8)), "symbol table is too large");
    assertFails(write("number.ion", "{Item:{k:" + "9".repeat(1_500_000) + "}}"), "too long");
  }
}
