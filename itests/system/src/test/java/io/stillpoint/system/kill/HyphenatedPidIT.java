package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.dynamics.BundleJar;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a backend whose PID contains the character that also begins the label of a file. */
@Tag("RT-2")
class HyphenatedPidIT {
  private static final String PID = "com.my-company.key-value";

  @TempDir static Path folder;
  private static ServerProcess server;

  @BeforeAll
  static void installAfterWritingAFile() throws Exception {
    server =
        ServerProcess.start(
            folder.resolve("server"),
            Map.of(PID + "-any-label.cfg", List.of("instance=filed", "path=data/filed.db")));
    server.command("backend:install", BundleJar.asVendor(folder.resolve("a.jar"), PID).toString());
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @Test
  void servesAndListsTheInstanceOfAFile() throws Exception {
    server.awaitServing("filed");
    String listing = server.command("instance:list");
    assertTrue(listing.matches("(?s).*filed +vendor .*"), listing);
  }

  @Test
  void startsWithAnAddedInstanceAsItsHome() throws Exception {
    server.command("instance:add new-home --backend vendor path=data/new.db");
    server.command("home:move --to new-home");
    server.stop();
    server.start();
    server.awaitServing("new-home");
  }

  @Test
  void refusesABundleThatWouldShareItsFiles() throws Exception {
    Path jar =
        BundleJar.withHeaders(
            folder.resolve("b.jar"),
            Map.of("Bundle-SymbolicName", "com.my", "Provide-Capability", "stillpoint.backend"));
    String result = server.shell("backend:install", jar.toString());
    assertTrue(result.contains("could belong to both"), result);
  }
}
