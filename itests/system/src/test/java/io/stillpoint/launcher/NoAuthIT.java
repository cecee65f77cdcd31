package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.Requests;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("DDB-10")
class NoAuthIT {
  @Test
  void servesAnyoneUntilAKeyHasExisted(@TempDir Path folder) throws Exception {
    try (Installation stillpoint = Installation.built(folder)) {
      // The server treats this spelling of the loopback address as any other address.
      String[] options = {"--no-auth", "--host=::ffff:127.0.0.1", "--port=0"};
      StillpointProcess server = stillpoint.serve(options);
      server.awaitLine("AUTHENTICATION IS OFF");
      Requests.request(Requests.endpoint(server), "ListTables", "{}");
      assertEquals(0, stillpoint.start("exec", "key:create app; key:revoke app").awaitExit());
      assertEquals(0, stillpoint.start("stop").awaitExit());

      StillpointProcess refused = stillpoint.start(options);
      assertEquals(2, refused.awaitExit(), refused::transcript);
      assertTrue(refused.transcript().contains("--no-auth is refused"), refused::transcript);
    }
  }
}
