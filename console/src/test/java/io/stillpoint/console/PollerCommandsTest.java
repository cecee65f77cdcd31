package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.admin.Poller;
import io.stillpoint.engine.admin.PollerStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the output of {@code poller:status}. */
@Tag("OPS-4")
class PollerCommandsTest {
  @Test
  void showsOneRowPerHolderAndWakeReasons() {
    List<String> modes = List.of("AccessShareLock");
    var export =
        new PollerStatus.Holder(
            "pid 6",
            Optional.of(new PollerStatus.Snapshot(3, "export")),
            Optional.empty(),
            modes,
            List.of("t_1", "t_2"));
    var dump =
        new PollerStatus.Holder(
            "pid 7 pg_dump", Optional.empty(), Optional.empty(), modes, List.of("t_1"));
    var drop = new PollerStatus.Drop("pg", "Music", Instant.EPOCH, List.of(export, dump));
    PollerStatus status =
        new PollerStatus(
            PollerStatus.State.WORKING,
            3300,
            Optional.of(Instant.EPOCH),
            Duration.ofMillis(4),
            Optional.empty(),
            Map.of("due", 11L, "instance", 7L),
            List.of(),
            List.of(),
            List.of(drop),
            Optional.empty());
    TestShell shell = new TestShell(TestShell.stub(Poller.class, Map.of("status", status)));
    assertEquals(
        """
        State:                 working
        Checks since startup:  3,300
        Last check:            1970-01-01T00:00:00Z
        Last check duration:   4 ms
        Next check:            within 10 s

        DEFERRED DROP  INSTANCE  SINCE                 SNAPSHOT  BLOCKED BY     LOCKS
        Music          pg        1970-01-01T00:00:00Z         3  export, pid 6  AccessShareLock on 2 objects
        Music          pg        1970-01-01T00:00:00Z            pid 7 pg_dump  AccessShareLock on 1 object

        To end a snapshot:  Run snapshot:close with its ID.
        To end a session:   If it is another server's, run poller:status there. Otherwise end it in the database.

        TRIGGERED BY                     TIMES
        Scheduled table or index change     11
        Backend instance changed             7\
        """,
        shell.run("poller:status"));
    shell.assertPrints("poller:status --json", "\"snapshot\":{\"id\":3,\"purpose\":\"export\"}");
    shell.assertPrints("poller:status --json", "\"session\":\"pid 7 pg_dump\",\"snapshot\":null");
    shell.assertPrints("poller:status --json", "\"wakes\":{\"due\":11,\"instance\":7}");
  }
}
