package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.Golden.KEY;
import static io.stillpoint.engine.codec.Golden.TABLE;
import static io.stillpoint.engine.codec.Golden.assertReads;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.assertSameFields;
import static io.stillpoint.engine.codec.Golden.day;

import io.stillpoint.backup.files.Position;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class ArchiveGoldenTest {

  private static final List<Cycle> CYCLES =
      List.of(
          new Cycle(
              100, day(2), new FileChain("100/base/", "f1", 5), new FileChain("100/log/", "f2", 6)),
          Cycle.start(Instant.ofEpochMilli(200)));

  private static final Archive ARCHIVE =
      new Archive(
          "a1",
          4,
          TABLE,
          day(5),
          CYCLES,
          new Position("d1", null, null, 2, 77),
          new ClockFaults(
              List.of(new ClockFaults.Period(day(1), day(2))),
              List.of(new ClockFaults.Period(day(3), day(4)))));

  @Test
  void manifest() {
    assertSameFields("archive-manifest.json", ARCHIVE, Archive.CODEC);
    assertReads(
        "archive-manifest.earlier.json",
        new Archive("a1", 4, TABLE, day(5), CYCLES, null, ClockFaults.NONE),
        Archive.CODEC::decode);
  }

  @Test
  void archiverState() {
    assertSameFields(
        "archiver-state.json",
        new ArchiverState(ARCHIVE, "s3://b", "s1", KEY),
        ArchiverState::decode,
        ArchiverState::encode);
    assertSameFields(
        "archiver-state.start.json",
        new ArchiverState(ARCHIVE, "s3://b", "s1", null),
        ArchiverState::decode,
        ArchiverState::encode);
  }

  @Test
  void pointInTime() {
    assertSameBytes(
        "archive-time.txt", new ArchiveTime(day(2), ARCHIVE.folder()), ArchiveTime.CODEC);
  }
}
