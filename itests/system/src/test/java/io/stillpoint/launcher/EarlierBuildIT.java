package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.FolderContent;
import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests what a user of an earlier build meets. The archive was made with the last build whose data
 * folders had no format number. It has the folder {@code old} of a killed server, and the export of
 * its table, {@code Music.jsonl} and {@code Music.json}.
 */
@Tag("RT-12")
class EarlierBuildIT {
  private static final Path ARCHIVE =
      Path.of("src/test/resources/earlier-build.tar.gz").toAbsolutePath();

  @TempDir Path folder;

  private Installation stillpoint;

  @BeforeEach
  void unpack() throws Exception {
    stillpoint = Installation.built(folder);
    List<String> tar = List.of("tar", "--no-same-owner", "-xzf", ARCHIVE.toString());
    assertEquals(0, stillpoint.run(tar).awaitExit());
  }

  @AfterEach
  void stop() {
    stillpoint.close();
  }

  private String run(int status, String line) throws Exception {
    StillpointProcess process = stillpoint.start(line.split(" ", -1));
    assertEquals(status, process.awaitExit(), process::transcript);
    return process.transcript();
  }

  @Test
  void refusesItsFolderUntouched() throws Exception {
    FolderContent before = FolderContent.of(folder.resolve("old"));

    String error = run(6, "--data old --port 0");
    for (String client : List.of("stop", "shell", "table:list")) {
      run(3, client + " --data old");
    }

    for (String part : List.of("an earlier build", "snapshot:export", "table:import")) {
      assertTrue(error.contains(part), error);
    }
    assertEquals(before, FolderContent.of(folder.resolve("old")));
  }

  @Test
  void importsItsExport() throws Exception {
    stillpoint.serve("--port", "0");

    run(0, "table:import Music Music.jsonl --definition Music.json");

    run(0, "snapshot:export Music again.jsonl");
    assertEquals(
        Files.readAllLines(folder.resolve("Music.jsonl")),
        Files.readAllLines(folder.resolve("again.jsonl")));
    String definition = run(0, "table:describe Music --json");
    for (String index : List.of("local", "global", "multi", "vector")) {
      assertTrue(definition.contains("/index/" + index), definition);
    }
  }
}
