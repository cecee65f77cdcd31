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
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.backup.store.DirectoryStore;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.format.entry.WriteTimes;
import io.stillpoint.format.table.TableDocument;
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
    Archive archive =
        new Archive(
            empty.id(),
            1,
            empty.table(),
            at(end),
            List.of(cycle),
            empty.position(),
            ClockFaults.NONE,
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
