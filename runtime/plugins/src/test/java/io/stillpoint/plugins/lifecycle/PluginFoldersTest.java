package io.stillpoint.plugins.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("RT-2")
class PluginFoldersTest {
  private static final String PID = "com.example.shelf";

  @TempDir private Path etc;

  private void write(String file, String... lines) throws IOException {
    Files.write(etc.resolve(file), List.of(lines));
  }

  private List<String> configured() {
    return new PluginFolders(etc, null, null, null).configuredInstances(PID);
  }

  @Test
  void readsInstanceNamesFromConfigurationFiles() throws IOException {
    write(PID + "-two.cfg", "# the second", "instance = two ", "url=x");
    write(PID + "-1.cfg", "instance=one");
    write(PID + "-nameless.cfg", "url=x");
    write(PID + "-elsewhere.cfg", "instance=${env:NAME}");
    write(PID + "-old.cfg.bak", "instance=old");
    write("com.example.shelves-a.cfg", "instance=other");
    assertEquals(List.of("one", "two"), configured());
  }

  @Test
  void findsNoInstancesWithoutFolder() throws IOException {
    Files.delete(etc);
    assertEquals(List.of(), configured());
    Files.createDirectory(etc);
  }
}
