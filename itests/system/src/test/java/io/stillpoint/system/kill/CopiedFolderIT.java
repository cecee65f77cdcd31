package io.stillpoint.system.kill;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies and renames a data folder whose home is on SQLite. */
@Tag("OPS-23")
@Tag("ci")
class CopiedFolderIT {
  @TempDir Path folder;
  private Path original;

  @BeforeEach
  void createOriginal() throws Exception {
    original = folder.resolve("original");
    Path definition = Files.writeString(folder.resolve("table.json"), DevelopmentIT.TABLE);
    Path items = Files.writeString(folder.resolve("none.json"), "[]");
    try (ServerProcess server = ServerProcess.start(original)) {
      server.command("instance:add inside --backend sqlite path=data/inside.db");
      server.command("instance:add outside --backend sqlite path=" + folder.resolve("outside.db"));
      server.command("setting:set default=inside");
      server.command("table:import Orders " + items + " --definition " + definition);
      server.stop();
    }
  }

  @Test
  void detachedCopyKeepsOnlyWhatWasCopiedWithIt() throws Exception {
    Path copy = folder.resolve("copy");
    assertEquals(
        0, new ProcessBuilder("cp", "-a", original.toString(), copy.toString()).start().waitFor());
    FileTime written = Files.getLastModifiedTime(folder.resolve("outside.db"));

    try (ServerProcess server = ServerProcess.start(copy)) {
      server.command("recover --yes --choose deployment/clone=detach");

      server.command("backup:create Orders");
      assertFalse(server.command("backend:list").contains("outside"));
      server.stop();
    }
    assertEquals(written, Files.getLastModifiedTime(folder.resolve("outside.db")));
  }

  @Test
  void renamedFolderNeedsNoOperator() throws Exception {
    try (ServerProcess server =
        ServerProcess.start(Files.move(original, folder.resolve("renamed")))) {
      assertTrue(server.command("recover").contains("Nothing needs recovery."));
    }
  }
}
