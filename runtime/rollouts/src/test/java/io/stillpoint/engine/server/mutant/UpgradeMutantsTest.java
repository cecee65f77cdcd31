package io.stillpoint.engine.server.mutant;

import io.stillpoint.engine.mutant.MutantSuite;
import io.stillpoint.tck.mutant.Mutant;
import java.util.List;

/** Checks that the tests of upgrades detect their mutant. */
class UpgradeMutantsTest extends MutantSuite {
  UpgradeMutantsTest() {
    super(
        List.of(
            List.of(
                Mutant.ofEngine(
                        "finalizes an upgrade despite an older server",
                        "io.stillpoint.engine.server.UpgradeAdminTest#finalizesOnlyWithoutOlderServers",
                        "RT-15/older-server")
                    .edit(
                        "deployment/DeploymentId.java",
                        "servers.unableToRead(format, deadline).isEmpty()",
                        "true"))));
  }
}
