package io.stillpoint.triggers;

import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.triggers.admin.Triggers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TriggerGoldenTest {
  @Test
  void keepsStoredFormats() {
    Bookmark place = new Bookmark(7, 9);
    var definition =
        new Triggers.Definition(
            Golden.ACCOUNT,
            "Music",
            "http://f/",
            "env:S",
            100,
            Duration.ofMinutes(1),
            "Failed",
            5,
            List.of("{\"eventName\":[\"INSERT\"]}"),
            Duration.ofSeconds(2),
            Optional.of(4));
    Golden.assertSameBytes(
        "trigger.json",
        new Trigger(
            "trigger-1",
            definition,
            Golden.TABLE_ID,
            "us-east-1",
            "2026-01-01T00:00:00.000",
            2,
            place,
            Optional.of("t1")),
        Trigger.CODEC);
    Golden.assertSameBytes(
        "reset-triggers.json",
        List.of(Trigger.CODEC.decode(Golden.read("trigger.json"))),
        TriggerRenewal.ENDED);
    Golden.assertSameBytes(
        "trigger-checkpoint.json",
        List.of(
            new ShardState(
                Triggers.State.RETRYING,
                place,
                new Trail(List.of(new Bookmark(1, 2)), Optional.of("t2"), Optional.of("t1")),
                Golden.day(1),
                new Tally(3, 2, 1, new Triggers.LastError(Golden.day(1), "E: m")),
                Optional.of("No."))),
        ShardState.CHECKPOINT);
  }
}
