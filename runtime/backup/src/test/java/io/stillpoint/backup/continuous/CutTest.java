package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.Golden.TABLE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.TableId;
import io.stillpoint.api.storage.WriteId;
import io.stillpoint.backup.files.Position;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.format.entry.ChangeRecord;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.transfer.store.BackupStore;
import io.stillpoint.transfer.store.DirectoryStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cuts archives whose times are chosen here, in seconds after their base copies. */
@Tag("BKP-15")
class CutTest {
  private static final Instant START = Golden.day(2);
  private static final int NO_LIMIT = 1_000_000;

  private final Log first = new Log();
  private final Log second = new Log();
  private final Log third = new Log();

  /** The items that at least one published archive has. */
  private final Set<Bytes> archived = new HashSet<>();

  private BackupStore store;

  private static final class Log {
    final TableId table = TableId.random();
    final List<ItemVersion> versions = new ArrayList<>();
    Instant branchedAt;
    Instant branchBegan;
    ClockFaults clock = ClockFaults.NONE;
    Delays delays = Delays.noneSince(START);

    /** False for an archive of 0.2.0. */
    boolean recordsDelays = true;

    /** The time of the log when its versions were archived, if that was not at once. */
    Instant archivedAt = START;
  }

  @BeforeEach
  void openStore(@TempDir Path folder) {
    store = new DirectoryStore(folder);
  }

  @Test
  void keepsBatchThatOneLogHasAfterTheTime() {
    write("whole", 9, Map.of(first, 9, second, 12));
    write("later", 11, Map.of(first, 11, second, 13));

    assertCut(10, Set.of("whole"), 10, publish(first, 20), publish(second, 20));
  }

  @Test
  void endsWithTheShortestArchive() {
    write("whole", 9, Map.of(first, 9, second, 9));
    write("alone", 15, Map.of(first, 15));

    assertCut(12, Set.of("whole"), NO_LIMIT, publish(first, 20), publish(second, 12));
  }

  @Test
  void endsBeforeBatchThatAnArchiveLacks() {
    write("whole", 5, Map.of(first, 5, second, 5));
    write("split", 8, Map.of(first, 8, second, 13));
    write("dependent", 9, Map.of(first, 9, second, 9));

    assertCut(8, Set.of("whole"), NO_LIMIT, publish(first, 20), publish(second, 12));
  }

  @Test
  void endsBeforeBatchThatBranchHasLostLongBefore() {
    write("whole", 5, Map.of(first, 5, second, 5));
    write("lost", 8, Map.of(first, 8, second, NO_LIMIT));
    second.branchedAt = at(599);

    assertCut(8, Set.of("whole"), NO_LIMIT, publish(first, 600), publish(second, 700));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void endsBeforeBatchOfSlowClockThatOnlyIdleLogHasEarly(boolean recordsDelays) {
    first.recordsDelays = recordsDelays;
    second.recordsDelays = recordsDelays;
    write("whole", 5, Map.of(first, 5, second, 5));
    write("slow", 300, Map.of(first, 300, second, 500));
    RecoveryWindow[] archives = {publish(first, 900), publish(second, 900)};

    assertCut(300, Set.of("whole"), 400, archives);
    assertCut(510, Set.of("whole", "slow"), 510, archives);
    assertCut(800, Set.of("whole", "slow"), 800, archives);
  }

  @Test
  void endsBeforeBatchOfSlowClockThatBusyArchiveHasYetToGet() {
    write("slow", 300, Map.of(first, 300, second, 500));
    first.archivedAt = at(500);

    assertCut(300, Set.of(), NO_LIMIT, publish(first, 502), publish(second, 499));
  }

  @Test
  void endsBeforeBatchThatArchiveLacksAfterLeapingIntoTheFuture() {
    write("split", 300, Map.of(first, 300, second, 9_001));
    second.clock = second.clock.afterPass(new ClockFaults.Period(at(200), at(9_000)), at(9_000));

    assertCut(300, Set.of(), NO_LIMIT, publish(first, 600), publish(second, 9_000));
  }

  @Test
  void endsBeforeBatchOfSlowClockThatFollowedShortRecovery() {
    List<TableId> others = List.of(ChangeRecord.unarchived(second.table));
    first.versions.add(version("slow", item("slow"), -5, batch(-5, others)));
    first.archivedAt = at(30);
    RecoveryWindow archive = publish(first, 40);

    assertFalse(find(NO_LIMIT, archive, publish(second, 20)).isServedBy(archive));
  }

  @Test
  void readsNoOldFileOfLogsThatWereOnTime() {
    for (int time = 100; time < 900; time += 100) {
      write("b" + time, time, Map.of(first, time, second, time + 1));
    }
    RecoveryWindow archive = publish(first, 900);
    store.list(archive.folder()).stream()
        .filter(file -> file.key().contains("/log/" + WriteTimes.of(at(100))))
        .forEach(file -> store.put(file.key(), Bytes.EMPTY));

    assertEquals(at(850), find(850, archive, publish(second, 900)).time());
  }

  @Test
  void mixesNoOldArchiveWithBranchBeyondTheEndOfItsOwnOldArchive() {
    second.branchedAt = at(300);
    second.branchBegan = at(600);
    RecoveryWindow branch = publish(second, 700);

    assertEquals(at(300), find(500, publish(first, 590), branch).time());
    assertEquals(at(500), find(500, publish(third, 700), branch).time());
  }

  @Test
  void endsBeforeBatchThatBranchHasLostLongBeforeItsOldArchiveEnded() {
    write("lost", 8, Map.of(first, 8, second, NO_LIMIT));
    second.branchedAt = at(300);
    second.branchBegan = at(600);

    assertCut(8, Set.of(), 500, publish(first, 700), publish(second, 700));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void distrustsShortGapOfLogsThatWereInTheFuture(boolean recordsDelays) {
    first.recordsDelays = recordsDelays;
    first.delays = first.delays.afterPass(at(3_602), at(100));
    first.clock = first.clock.afterPass(new ClockFaults.Period(at(3_601), at(3_602)), at(100));
    RecoveryWindow longer = publish(first, 3_602);
    Cut cut = find(NO_LIMIT, longer, publish(second, 3_600));

    assertTrue(cut.losesMuchOf(longer.latest(), null, at(3_700)));
    assertFalse(cut.losesMuchOf(longer.latest(), cut.time(), at(3_700)));
  }

  @ParameterizedTest
  @ValueSource(ints = {190, 900})
  void distrustsCutBeforeWriteThatWasDatedLessThanOneMinuteAhead(int now) {
    write("ahead", 200, Map.of(first, 200));
    first.delays = first.delays.afterPass(at(201), at(145));
    RecoveryWindow longer = publish(first, 201);
    Cut cut = find(NO_LIMIT, longer, publish(second, 189));

    assertEquals(Set.of(), restore(longer, cut));
    assertTrue(cut.losesMuchOf(longer.latest(), null, at(now)));
    assertTrue(cut.losesMuchOf(longer.latest(), at(201), at(now)));
    assertFalse(cut.losesMuchOf(longer.latest(), cut.time(), at(now)));
  }

  @Test
  void distrustsLogThatIsAheadBeforeItsArchiverHasNoticed() {
    write("ahead", 200, Map.of(first, 200));
    RecoveryWindow longer = publish(first, 201);
    Cut cut = find(NO_LIMIT, longer, publish(second, 170));

    assertTrue(cut.losesMuchOf(longer.latest(), null, at(171)));
  }

  @Test
  void trustsLogThatIsAheadByTheDifferenceOfHealthyClocks() {
    first.delays = first.delays.afterPass(at(201), at(198));
    RecoveryWindow longer = publish(first, 201);
    Cut cut = find(NO_LIMIT, longer, publish(second, 197));

    assertFalse(cut.losesMuchOf(longer.latest(), null, at(198)));
  }

  @Test
  void trustsShortGapOnceClocksHaveOvertakenTheLogs() {
    first.delays = first.delays.afterPass(at(3_602), at(100));
    first.clock = first.clock.afterPass(new ClockFaults.Period(at(3_601), at(3_602)), at(100));
    RecoveryWindow longer = publish(first, 4_002);

    assertFalse(
        find(NO_LIMIT, longer, publish(second, 4_000))
            .losesMuchOf(longer.latest(), null, at(4_100)));
  }

  @Test
  void remembersSlowBatchAmongManyLaterOnes() {
    write("slow", 300, Map.of(first, 300, second, 500));
    for (int time = 1_000; time < 5_000; time += 100) {
      write("b" + time, time, Map.of(first, time, second, time + 20));
    }

    assertCut(300, Set.of(), 400, publish(first, 6_000), publish(second, 6_000));
  }

  @Test
  void remembersFastClockAfterClockThatIsWeeksBehind() {
    ClockFaults.Period pass = new ClockFaults.Period(at(3_601), at(3_602));

    ClockFaults clock = first.clock.afterPass(pass, at(100)).afterPass(pass, at(-2_000_000));

    assertTrue(clock.at(at(105)).isPresent());
  }

  @Test
  void ignoresTableThatIsNotRestored() {
    write("whole", 8, Map.of(first, 8, second, 9, third, 30));

    assertCut(20, Set.of("whole"), NO_LIMIT, publish(first, 20), publish(second, 20));
  }

  @Test
  void keepsNoItemWhoseEarlierDeletionIsLeftOut() {
    first.versions.add(version("item", "", 11, batch(11, List.of())));
    first.versions.add(version("item", item("item"), 12, batch(9, List.of())));

    assertCut(9, Set.of(), 10, publish(first, 20), publish(second, 20));
  }

  @Test
  void reportsBaseCopyThatIsYoungerThanTheCut() {
    write("split", -1, Map.of(first, 1, second, 13));
    RecoveryWindow archive = publish(first, 20);

    assertFalse(find(NO_LIMIT, archive, publish(second, 12)).isServedBy(archive));
  }

  @Test
  void cutsFilesWithoutBatchesByTheirTimesAndSaysSo() {
    first.versions.add(version("early", item("early"), 9, null));
    first.versions.add(version("late", item("late"), 13, null));
    RecoveryWindow archive = publish(first, 20);

    Cut cut = find(NO_LIMIT, archive, publish(second, 12));

    assertFalse(cut.exact(), "[BKP-15/approximate]");
    assertEquals(Set.of("early"), restore(archive, cut));
  }

  @Test
  void distrustsShortGapWhileLogsAreInTheFuture() {
    RecoveryWindow longer = publish(first, 3_602);
    Cut cut = find(NO_LIMIT, longer, publish(second, 3_600));

    assertFalse(cut.losesMuchOf(longer.latest(), null, at(3_700)));
    assertTrue(cut.losesMuchOf(longer.latest(), null, at(100)));
  }

  @RepeatedTest(5)
  void splitsNoBatchOfRandomHistory() {
    long seed = Long.getLong("stillpoint.seed", new Random().nextLong());
    System.out.println("-Dstillpoint.seed=" + seed);
    Random random = new Random(seed);
    List<Log> logs = List.of(first, second, third);
    List<Set<String>> written = List.of(new TreeSet<>(), new TreeSet<>(), new TreeSet<>());
    for (int stamp = 60; stamp < 400; stamp += 1 + random.nextInt(4)) {
      int omitted = random.nextInt(4);
      Map<Log, Integer> times = new HashMap<>();
      for (int i = 0; i < logs.size(); i++) {
        if (i != omitted) {
          times.put(logs.get(i), stamp + (random.nextInt(10) == 0 ? random.nextInt(50) : 0));
          written.get(i).add("b" + stamp);
        }
      }
      write("b" + stamp, stamp, times);
    }
    RecoveryWindow[] archives =
        logs.stream()
            .map(log -> publish(log, random.nextInt(350, 400)))
            .toArray(RecoveryWindow[]::new);

    for (int limit : new int[] {NO_LIMIT, random.nextInt(60, 400), random.nextInt(60, 400)}) {
      Cut cut = find(limit, archives);
      assertTrue(cut.time().isAfter(at(Math.min(limit, 350) - 51)), cut::toString);
      for (int i = 0; i < logs.size(); i++) {
        Set<String> expected = new TreeSet<>(written.get(i));
        expected.removeIf(key -> !at(Integer.parseInt(key.substring(1))).isBefore(cut.time()));
        // A batch that reached each of its logs after that archive's end is missing as a whole.
        expected.removeIf(key -> !archived.contains(Bytes.utf8(item(key))));
        assertEquals(expected, restore(archives[i], cut), "[BKP-15/whole]");
      }
    }
  }

  private void assertCut(int time, Set<String> keys, int limit, RecoveryWindow... archives) {
    Cut cut = find(limit, archives);
    for (RecoveryWindow archive : archives) {
      assertEquals(keys, restore(archive, cut), "[BKP-15/whole]");
    }
    assertEquals(at(time), cut.time());
    assertTrue(cut.exact());
  }

  private Cut find(int limit, RecoveryWindow... archives) {
    return Cut.find(store, List.of(archives), at(limit));
  }

  /** Adds a batch that puts an item twice, so that a file can end within it, to some logs. */
  private static void write(String key, int timestamp, Map<Log, Integer> times) {
    WriteId id = batch(timestamp, List.of()).id();
    times.forEach((log, time) -> {
      List<TableId> others =
          times.keySet().stream().filter(each -> each != log).map(each -> each.table).toList();
      ItemVersion version = version(key, item(key), time, new ItemVersion.Batch(id, others));
      log.versions.addAll(List.of(version, version));
    });
  }

  private static ItemVersion.Batch batch(int timestamp, List<TableId> others) {
    return new ItemVersion.Batch(WriteTimes.freshId(WriteTimes.of(at(timestamp))), others);
  }

  private static ItemVersion version(String key, String json, int time, ItemVersion.Batch batch) {
    Bytes digest = Bytes.utf8(key).sha256().slice(0, ItemVersion.DIGEST_LENGTH);
    return new ItemVersion(WriteTimes.of(at(time)), digest, Bytes.utf8(json), Bytes.EMPTY, batch);
  }

  private static String item(String key) {
    return "{\"k\":{\"S\":\"" + key + "\"}}";
  }

  private static Instant at(int second) {
    return START.plusSeconds(second);
  }

  /** Stores an archive of what a log has before a time, in files of three versions. */
  private RecoveryWindow publish(Log log, int end) {
    String document = TableDocument.encode(TABLE).utf8();
    Archive empty =
        Archive.start(
            TableDocument.decode(
                Bytes.utf8(document.replace(TABLE.id().toString(), log.table.toString()))),
            START,
            new Position("d1", null, null, 1, 0, null));
    List<ItemVersion> versions =
        log.versions.stream()
            .filter(version -> version.time() < WriteTimes.of(at(end)))
            .sorted(Comparator.comparingLong(ItemVersion::time))
            .toList();
    versions.forEach(version -> archived.add(version.json()));
    FileChain chain = empty.newest().log();
    for (int i = 0; i < versions.size(); i += 3) {
      List<ItemVersion> file = versions.subList(i, Math.min(versions.size(), i + 3));
      chain = chain.append(store::put, empty.dataFolder(), file);
    }
    Cycle cycle = new Cycle(empty.newest().started(), START, empty.newest().base(), chain);
    List<Cycle> cycles = new ArrayList<>(List.of(cycle));
    if (log.branchBegan != null) {
      Cycle own = cycle.successor(log.branchBegan);
      cycles.add(new Cycle(own.started(), log.branchBegan, own.base(), own.log()));
    }
    Delays delays = log.delays;
    for (ItemVersion version : versions) {
      Instant time = WriteTimes.toInstant(version.time());
      delays = delays.with(version, time.isAfter(log.archivedAt) ? time : log.archivedAt);
    }
    Archive archive =
        new Archive(
            empty.id(),
            1,
            empty.table(),
            at(end),
            cycles,
            empty.position(),
            log.recordsDelays ? log.clock.with(delays) : log.clock,
            log.branchedAt);
    archive.publish(store);
    return RecoveryWindow.wholeOf(archive);
  }

  private Set<String> restore(RecoveryWindow archive, Cut cut) {
    ArchiveTime point = ArchiveTime.CODEC.decode(Bytes.utf8(archive.source(cut)));
    PointInTimeSource source = PointInTimeSource.of(store, point);
    assertTrue(source.prepare(Deadline.after(Duration.ofMinutes(1))));
    return Stream.iterate(0, part -> part < source.parts(), part -> part + 1)
        .flatMap(part -> Stream.generate(source.open(part)::next).takeWhile(Objects::nonNull))
        .map(item -> item.json().utf8().split("\"")[5])
        .collect(Collectors.toSet());
  }
}
