package io.stillpoint.console;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.SnapshotSummary;
import io.stillpoint.engine.admin.Snapshots;
import io.stillpoint.plugins.SharedConfiguration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-3")
class InstanceChangeTest {
  @Test
  void namesTheExportThatItsRestartEnds() {
    var export = new SnapshotSummary(1, "0", "Music", "main", Instant.EPOCH, 0, 0, "export to a");
    TestShell shell =
        new TestShell(
            TestShell.stub(Snapshots.class, Map.of("list", List.of(export))),
            TestShell.stub(Jobs.class, Map.of()),
            TestShell.stub(
                SharedConfiguration.class,
                Map.of("changeInstance", new SharedConfiguration.Change.RolledOut("rollout-1"))));

    shell.assertPrints(
        "instance:change main slots=2 --no-wait", "ends the snapshot of 'Music' (export to a)");
    assertFalse(shell.run("instance:change other slots=2 --no-wait").contains("Warning"));
  }
}
