package io.stillpoint.backup;

import static io.stillpoint.backup.BackupServer.assertContains;
import static io.stillpoint.engine.table.lifecycle.TestEngine.ACCOUNT;
import static io.stillpoint.engine.testing.Waits.await;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.ReadKey;
import io.stillpoint.api.storage.Spaces;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.backup.admin.DisasterRecovery.Group;
import io.stillpoint.backup.admin.DisasterRecovery.GroupRequest;
import io.stillpoint.backup.admin.DisasterRecovery.Plan;
import io.stillpoint.backup.admin.DisasterRecovery.Request;
import io.stillpoint.backup.admin.DisasterRecovery.SourceKind;
import io.stillpoint.backup.admin.DisasterRecovery.Timing;
import io.stillpoint.backup.admin.SourceStore;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.job.TableWatcher;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.entry.EntryChecksum;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Restores tables to which each transaction adds 1, so that their totals must be equal. */
@Tag("BKP-15")
@Tag("ci")
class OneCutTest extends DeploymentsFixture {
  private static final List<String> TABLES = List.of("Alpha", "Beta", "Gamma");
  private static final String ADD =
      "{'Update':{'TableName':'%s','Key':{'k':{'N':'0'}},'UpdateExpression':'ADD amount :n','ExpressionAttributeValues':{':n':{'N':'1'}}}}";
  private static final String ADD_TO_ALL =
      TABLES.stream()
          .map(ADD::formatted)
          .collect(Collectors.joining(",", "{'TransactItems':[", "]}"));

  private BackupServer server;
  private volatile boolean writesOldRecords;
  private volatile String unlisted = "";

  @BeforeEach
  void createTables() {
    server =
        start(
            "first",
            TestBackend.inMemory()
                .around("commit", this::commit)
                .around("tables", this::listTables));
    for (String table : TABLES) {
      server.createTable(table, 0, 1);
      enableRecovery(server, table);
    }
    TABLES.forEach(table -> archive(server, table));
  }

  /** Commits a transaction, and returns a time between it and the next one. */
  private Instant addToAllAndWait() {
    Instant time = addToAll();
    // Writers take the real time, which is behind the test's clock.
    await("the time has passed", () -> Instant.now().isAfter(time));
    return time;
  }

  /** Commits a transaction, and returns a later time that all archives have reached. */
  private Instant addToAll() {
    server.client.ok("TransactWriteItems", ADD_TO_ALL);
    Instant time = archive(server, "Alpha");
    TABLES.forEach(table -> archive(server, table));
    return time;
  }

  /** Loses the deployment when the archive of Gamma lacks the second of two transactions. */
  private void loseWithGammaBehind(Duration lag) throws IOException {
    loseWithGammaBehind(lag, () -> {});
  }

  private void loseWithGammaBehind(Duration lag, Runnable last) throws IOException {
    addToAllAndWait();
    Path manifest = filesOf("Gamma", "archive.json").get(0);
    byte[] earlier = Files.readAllBytes(manifest);
    // Writers take the real time, so a transaction after the leap would be from a slow clock.
    addToAll();
    server.engine.clock.advance(lag);
    TABLES.forEach(table -> archive(server, table));
    last.run();
    saveAndLose(server);
    Files.write(manifest, earlier);
    server = start("next");
  }

  private List<Path> filesOf(String table, String part) throws IOException {
    try (Stream<Path> files =
        Files.walk(folder.resolve("store/continuous/" + ACCOUNT + "/" + table))) {
      return files
          .filter(Files::isRegularFile)
          .filter(file -> file.toString().contains(part))
          .toList();
    }
  }

  private void assertTotals(String expected, String suffix) {
    String totals =
        TABLES.stream()
            .map(table ->
                "{'TableName':'%s','ProjectionExpression':'amount'}".formatted(table + suffix))
            .flatMap(scan -> BackupFixture.values("N", server.client.ok("Scan", scan)).stream())
            .collect(Collectors.joining(" "));
    assertEquals(expected, totals, "[BKP-15/totals]");
  }

  private void disableRecovery(String table) {
    server.client.ok(
        "UpdateContinuousBackups",
        "{'TableName':'%s','PointInTimeRecoverySpecification':{'PointInTimeRecoveryEnabled':false}}"
            .formatted(table));
  }

  private static List<String> inCut(Plan plan) {
    return plan.tables().stream()
        .filter(step -> step.leftOutMillis() != null)
        .map(step -> step.table())
        .toList();
  }

  private static Request separately(String table) {
    return ALL.with(new Timing(null, Set.of(table)));
  }

  @Test
  void recoversToOneCutAndNamesTablesOfOtherInstants() throws IOException {
    createAndBackUp(server, "Plain", 1);
    loseWithGammaBehind(Duration.ofSeconds(20));

    Plan plan = server.recovery.plan(ALL);
    Plan done = recover(server, ALL);

    assertTotals("1 1 1", "");
    assertTrue(plan.cut().exact());
    assertTrue(plan.tables().get(0).leftOutMillis() > 10_000, plan::toString);
    assertEquals(TABLES, inCut(plan));
    assertEquals(plan.cut(), done.cut());
    assertEquals(TABLES, inCut(done));
  }

  @Test
  void keepsTableInTheCutWhoseBackupIsLaterThanItsArchive() throws IOException {
    loseWithGammaBehind(Duration.ofSeconds(20), () -> backUp(server, "Gamma"));

    Plan alone = server.recovery.plan(ALL.with(new Timing(null, Set.of("Alpha", "Beta"))));
    Plan done = recover(server, ALL);

    assertEquals(SourceKind.BACKUP, alone.tables().get(2).sourceKind());
    assertTotals("1 1 1", "");
    assertEquals(TABLES, inCut(done));
    assertEquals(SourceKind.ARCHIVE, done.tables().get(2).sourceKind());
    assertTrue(done.tables().get(2).leftOutMillis() > 10_000, done::toString);
  }

  @Test
  void asksBeforeItPrefersArchiveToMuchLaterBackup() throws IOException {
    loseWithGammaBehind(Duration.ofMinutes(5), () -> backUp(server, "Gamma"));

    assertActions("Alpha=BLOCKED Beta=BLOCKED Gamma=BLOCKED", recover(server, ALL));
    assertActions(
        "Alpha=RESTORED Beta=RESTORED Gamma=RESTORED", recover(server, separately("Gamma")));
    assertTotals("2 2 2", "");
  }

  @Test
  void takesTheSecondsThatItLeftOutForNoLaterData() throws IOException {
    loseWithGammaBehind(Duration.ofSeconds(20));
    var source = new SourceStore(folder.resolve("store").toString(), Map.of());
    server = start("staging", TestBackend.inMemory(), Map.of());

    Plan done = recover(server, new Request(null, null, null, false, Set.of(), source));

    assertEquals(TABLES, inCut(done));
    assertFalse(done.toString().contains("later data"), done::toString);
  }

  @Test
  void recoversEachTableToItsOwnEndOnRequest() throws IOException {
    loseWithGammaBehind(Duration.ZERO);

    assertThrows(AdminException.class, () -> server.recovery.start(separately("Gama")));
    assertNull(recover(server, separately(Timing.ALL)).cut());
    assertTotals("2 2 1", "");
  }

  @Test
  void asksBeforeLaggingArchiveCostsOtherTablesTheirData() throws IOException {
    loseWithGammaBehind(Duration.ofMinutes(5));

    Plan plan = recover(server, ALL);

    assertEquals(List.of(), inCut(plan), "[BKP-15/lag]");
    assertActions("Alpha=BLOCKED Beta=BLOCKED Gamma=BLOCKED", plan);
    assertContains("Add --separately Gamma,", plan.tables().get(0).note().orElseThrow());
    assertEquals(List.of("Alpha", "Beta"), inCut(recover(server, separately("Gamma"))));
    assertTotals("2 2 1", "");
  }

  @Test
  void acceptsTheLossIfTheOperatorGivesTime() throws IOException {
    loseWithGammaBehind(Duration.ofMinutes(5));

    for (Instant time : List.of(Instant.EPOCH, server.service.now())) {
      Plan plan = recover(server, ALL.with(new Timing(time, Set.of())));
      assertActions("Alpha=BLOCKED Beta=BLOCKED Gamma=BLOCKED", plan);
    }
    Instant end = server.recovery.archives(ACCOUNT, "Gamma").get(0).latest();
    Request accepted = ALL.with(new Timing(end, Set.of()));
    assertActions("Alpha=RESTORED Beta=RESTORED Gamma=RESTORED", recover(server, accepted));
    assertTotals("1 1 1", "");
  }

  @Test
  void asksBeforeItRestoresBackupOfLaterTime() {
    Instant time = addToAllAndWait();
    createAndBackUp(server, "Plain", 1);
    saveAndLose(server);
    server = start("next");

    assertActions(
        "Alpha=RESTORE Beta=RESTORE Gamma=RESTORE Plain=BLOCKED",
        server.recovery.plan(ALL.with(new Timing(time, Set.of()))));
    assertActions(
        "Alpha=RESTORE Beta=RESTORE Gamma=RESTORE Plain=RESTORE",
        server.recovery.plan(ALL.with(new Timing(time, Set.of("Plain")))));
  }

  @Test
  void joinsTheCutOfAnEarlierRun() {
    Instant time = addToAllAndWait();
    addToAll();
    saveAndLose(server);
    server = start("next");
    server.createTable("Beta", 0, 1);

    Plan first = recover(server, ALL.with(new Timing(time, Set.of())));
    delete(server, "Beta");

    assertActions("Alpha=RESTORED Beta=BLOCKED Gamma=RESTORED", first);
    assertEquals(TABLES, inCut(recover(server, ALL)));
    assertTotals("1 1 1", "");
  }

  @Test
  void joinsTheCutOfTablesThatItsOwnStateAlreadyLists() {
    Instant time = addToAllAndWait();
    addToAll();
    TABLES.forEach(table -> delete(server, table));
    server.saver.run();
    assertContains("It had been deleted", server.recovery.plan(DELETED).toString());
    recover(server, DELETED.with(new Timing(time, Set.of())));
    disableRecovery("Beta");
    delete(server, "Beta");
    server.saver.run();
    String archive = server.recovery.archives(ACCOUNT, "Beta").get(0).id();

    recover(server, new Request(null, null, null, true, Set.of(archive)));

    assertTotals("1 1 1", "");
  }

  @Test
  void restoresNothingUntilTheOperatorLeavesOutDamagedArchive() throws IOException {
    addToAll();
    saveAndLose(server);
    Files.delete(filesOf("Beta", "/log/").get(0));
    server = start("next");

    assertActions("Alpha=BLOCKED Beta=BLOCKED Gamma=BLOCKED", recover(server, ALL));
    assertEquals(List.of("Alpha", "Gamma"), inCut(server.recovery.plan(separately("Beta"))));
  }

  @Test
  void callsTheCutOfOldRecordsApproximate() throws IOException {
    writesOldRecords = true;
    loseWithGammaBehind(Duration.ZERO);

    assertFalse(recover(server, ALL).cut().exact(), "[BKP-15/approximate]");
  }

  private Object commit(Object[] arguments, Supplier<Object> proceed) {
    if (writesOldRecords) {
      Batch batch = (Batch) arguments[0];
      List<Change> changes = batch.changes().stream().map(each -> asOld(batch, each)).toList();
      arguments[0] = new Batch(batch.writeId(), batch.tables(), changes);
    }
    return proceed.get();
  }

  /** Stores a change record as 0.1.0 did: without a checksum, and without its batch's tables. */
  private static Change asOld(Batch batch, Change change) {
    if (change.space() != Spaces.PENDING || change.value() == null) {
      return change;
    }
    ReadKey address = new ReadKey(change.table(), change.space(), change.key());
    Bytes plain = requireNonNull(EntryChecksum.remove(address, batch.writeId(), change.value()));
    ChangeRecord record = ChangeRecord.read(ByteBuffer.wrap(plain.array()));
    ChangeRecord old =
        new ChangeRecord(
            record.event(),
            record.batch(),
            record.streamId(),
            record.recoveryId(),
            record.digest(),
            record.hash(),
            record.size(),
            record.keys(),
            record.oldImage(),
            record.newImage(),
            null);
    return new Change(
        change.table(),
        change.space(),
        change.key(),
        change.expectation(),
        change.kind(),
        old.encode(),
        change.wantOld(),
        change.owner());
  }

  private Group restoreGroup(List<String> tables, Instant time) {
    Group group =
        server.recovery.restoreGroup(new GroupRequest(ACCOUNT, tables, time, "Old", null));
    group.jobs().forEach(job -> server.expect(job, "COMPLETED"));
    return group;
  }

  @Test
  void copiesAllTablesOfTimeIncludingOneThatWasDeletedSince() {
    Instant time = addToAllAndWait();
    addToAll();
    delete(server, "Beta");
    server.createTable("Later", 0, 1);
    enableRecovery(server, "Later");
    archive(server, "Later");

    Group group = restoreGroup(List.of(), time);

    assertEquals(List.of("AlphaOld", "BetaOld", "GammaOld"), group.tables());
    assertEquals(List.of("Later"), group.omitted());
    assertTotals("1 1 1", "Old");
  }

  @Test
  void splitsNoTransactionOfSlowServerBetweenIdleAndBusyTable() {
    addToAll();
    // Writers take the real time, so each step makes them slower. Only the log of Beta follows.
    for (int step = 0; step < 40; step++) {
      server.engine.clock.advance(Duration.ofSeconds(5));
      archive(server, "Beta");
    }
    Instant time = server.service.now().minusSeconds(100);
    addToAll();

    AdminException refusal = assertThrows(AdminException.class, () -> restoreGroup(TABLES, time));

    String offered = refusal.getMessage().replaceAll(".*give its time: (.*)\\.", "$1");
    restoreGroup(TABLES, Instant.parse(offered));
    assertTotals("1 1 1", "Old");
  }

  @Test
  void finishesCopiesOnlyAtTheirOwnTime() {
    addToAll();
    Instant cut = restoreGroup(TABLES, null).cut().time();
    await("the cut has passed", () -> Instant.now().isAfter(cut));
    delete(server, "AlphaOld");
    addToAll();

    AdminException refusal = assertThrows(AdminException.class, () -> restoreGroup(TABLES, null));

    assertContains("is a copy as of " + cut, refusal.getMessage());
    assertFalse(server.engine.list("{}").contains("AlphaOld"));
    assertEquals(1, restoreGroup(TABLES, cut).jobs().size());
    assertTotals("1 1 1", "Old");
  }

  @Test
  void omitsTableWhoseRecoveryWasDisabled() {
    Instant time = addToAll();
    disableRecovery("Beta");

    assertEquals(List.of("Beta"), restoreGroup(List.of(), time).omitted());
  }

  @Test
  void refusesToOmitTableThatThisServerDoesNotArchive() {
    addToAll();
    unlisted = "Beta";
    await(
        "Beta has no archiver",
        () -> {
          server.engine.get(TableWatcher.class).survey();
          return server.service.continuous().status().size() == 2;
        });
    server.engine.clock.advance(Duration.ofMinutes(2));
    Instant time = archive(server, "Alpha");
    archive(server, "Gamma");

    assertThrows(AdminException.class, () -> restoreGroup(List.of(), time));
    assertThrows(AdminException.class, () -> restoreGroup(List.of(), null));
    assertFalse(server.engine.list("{}").contains("Old"));
  }

  /** Hides a table from the watcher, as an instance does that has not answered since the start. */
  private Object listTables(Object[] arguments, Supplier<Object> call) {
    return ((List<?>) call.get())
        .stream().filter(table -> !((StoredTable) table).name().equals(unlisted)).toList();
  }

  @Test
  void keepsTransactionFromBeforeRecoveryWasEnabled() {
    disableRecovery("Beta");
    server.client.ok("TransactWriteItems", ADD_TO_ALL);
    enableRecovery(server, "Beta");
    archive(server, "Beta");
    TABLES.forEach(table -> archive(server, table));

    assertTrue(restoreGroup(TABLES, null).cut().exact());
    assertTotals("1 1 1", "Old");
  }

  @Test
  void listsArchiveOfDisabledRecoveryOnlyOnceTableIsGone() {
    addToAll();
    disableRecovery("Beta");

    assertEquals(List.of(), server.recovery.archives(ACCOUNT, "Beta"));
    assertEquals(
        List.of("Alpha", "Gamma"),
        server.recovery.archives().stream().map(archive -> archive.table()).toList());

    server.client.ok("DeleteTable", "{'TableName':'Beta'}");
    server.awaitAbsent("Beta");
    assertEquals(1, server.recovery.archives(ACCOUNT, "Beta").size());
  }

  @Test
  void takesNoTableThatWasRestoredAloneForPartOfTheCut() {
    Instant time = addToAll();
    String job = server.recovery.restoreToTime(ACCOUNT, "Alpha", time, null, "AlphaOld", null);
    server.expect(job, "COMPLETED");

    assertThrows(AdminException.class, () -> restoreGroup(TABLES, time));
  }

  @Test
  void copiesNothingIfOneTableCannotBeRestored() {
    Instant time = addToAll();
    server.createTable("Plain", 0, 1);

    assertThrows(AdminException.class, () -> restoreGroup(List.of("Alpha", "Plain"), time));
    assertThrows(AdminException.class, () -> restoreGroup(List.of(), time.plusSeconds(3_600)));
    assertFalse(server.engine.list("{}").contains("Old"));
  }
}
