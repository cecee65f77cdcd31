package io.stillpoint.engine.deployment.timeline;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.assertSameFields;
import static io.stillpoint.engine.codec.Golden.day;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class TimelineGoldenTest {

  private static final History HISTORY =
      new History(
          "i1",
          List.of(
              new Timeline("t1", null, 0, Timeline.Cause.FIRST_USE, day(1)),
              new Timeline("t2", "t1", 5, Timeline.Cause.ROLLBACK, day(2))),
          new History.Stamp(9, "n"),
          Map.of("s1", 8L));

  @Test
  void history() {
    assertSameBytes("history.json", HISTORY, History.CODEC);
  }

  @Test
  void instanceRecord() {
    assertSameFields(
        "instance-record.json",
        new InstanceRecord(HISTORY, Set.of("db:5432"), 12, "t1", null, Set.of()),
        InstanceRecord::decode,
        InstanceRecord::encode);
  }

  @Test
  void instanceRecordOfClone() {
    UnconfirmedMove move = new UnconfirmedMove(Set.of("original:5432"), 7, true);
    assertSameFields(
        "instance-record.clone.json",
        new InstanceRecord(HISTORY, Set.of("db:5432"), 12, "t1", move, Set.of("extra")),
        InstanceRecord::decode,
        InstanceRecord::encode);
  }
}
