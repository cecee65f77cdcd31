package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows the runbook after a restore of the home: restore, recover, check. */
@Tag("OPS-22")
class RestoredIntentIT {
  @Test
  void oneCommandBringsBackAllButWhatWasRevoked(@TempDir Path folder) throws Exception {
    try (TestDeployment deployment = new TestDeployment(folder)) {
      ServerProcess server = deployment.join();
      String leaked = deployment.newOperator("eve");
      deployment.backUpHome();
      server.command("operator:revoke eve");
      deployment.newOperator("ada");
      server.command("key:create newer");

      deployment.restoreHome();
      assertTrue(deployment.remote(0, leaked, "table:list").contains("revoked"));
      server.command("operator:revoke ada");
      server.command("recover", "--yes");

      server.command("setting:set streamShards=2");
      assertTrue(server.command("key:list").contains("newer"));
      assertTrue(server.command("recover").contains("Nothing needs recovery."));
    }
  }
}
