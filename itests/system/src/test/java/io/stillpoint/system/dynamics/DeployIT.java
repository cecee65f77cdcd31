package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.system.FelixServer;
import io.stillpoint.system.ServiceHandle;
import io.stillpoint.system.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the server follows changes to {@code deploy/} without failing client requests. */
@Tag("RT-2")
@Tag("RT-3")
class DeployIT {
  private static final String SQLITE = "io.stillpoint.sqlite";

  @TempDir private Path data;
  @TempDir private Path jars;

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static List<String> rejectedFiles(FelixServer server) {
    return ((List<?>)
            ServiceHandle.of(server.context(), "io.stillpoint.plugins.Plugins")
                .call("rejectedFiles"))
        .stream()
            .map(row -> new ServiceHandle(row, "io.stillpoint.plugins.RejectedFile"))
            .map(row -> row.call("name") + ": " + row.call("reason"))
            .toList();
  }

  @Test
  void followsDeployFolderUnderLoad() throws Exception {
    byte[] jar = Files.readAllBytes(BundleJar.withVersion(jars.resolve("x.jar"), "9.0.7"));
    try (FelixServer server =
            FelixServer.start(data, "path=" + data.resolve("data/local.db"), "readers=8");
        TableWorkload table = TableWorkload.start(server, "ours", 8)) {
      BundleControl sqlite = new BundleControl(server, SQLITE);
      String shipped = sqlite.version();
      Path deploy = data.resolve("deploy");
      Path copied = deploy.resolve("sqlite-new.jar");
      Files.write(copied, Arrays.copyOf(jar, jar.length / 2));
      Waits.until("the truncated jar is rejected", () -> !rejectedFiles(server).isEmpty());
      assertEquals(shipped, sqlite.version());
      assertEquals(1, rejectedFiles(server).size(), () -> "" + rejectedFiles(server));
      Files.write(
          copied, Arrays.copyOfRange(jar, jar.length / 2, jar.length), StandardOpenOption.APPEND);
      Waits.until("the complete jar is running", () -> sqlite.version().equals("9.0.7"));
      Waits.until("the rejection is cleared", () -> rejectedFiles(server).isEmpty());
      table.awaitAcknowledged();
      assertEquals(List.of("sqlite-new.jar"), names(deploy));
      BundleJar.withHeaders(
          copied,
          Map.of("Bundle-Version", "9.0.8", "Bundle-Activator", "io.stillpoint.sqlite.Settings"));
      Waits.until("the jar that cannot start is rejected", () -> !rejectedFiles(server).isEmpty());
      Files.write(copied, jar);
      Waits.until("the earlier jar is accepted", () -> rejectedFiles(server).isEmpty());
      assertEquals("9.0.7", sqlite.version());
      assertEquals(List.of(), rejectedFiles(server));
      Files.delete(copied);
      Waits.until("the shipped version is running again", () -> sqlite.version().equals(shipped));
      table.awaitAcknowledged();
      assertEquals(List.of(), names(deploy));
      assertEquals(List.of(), rejectedFiles(server));
      table.stop();
      table.assertNoErrors();
      table.checkHistory();
    }
  }
}
