package io.stillpoint.plugins.lifecycle;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.plugins.jar.DeployFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("RT-3")
class JarStoreTest {
  @TempDir private Path data;

  @Test
  void deletesStaleCopies() throws IOException {
    Path deploy = Files.createDirectory(data.resolve("deploy"));
    Path copies = Files.createDirectory(data.resolve("copies"));
    Files.createFile(deploy.resolve("there.jar"));
    for (String copy : List.of("1-sqlite.jar", "start-there.jar", "start-gone.jar")) {
      Files.createFile(copies.resolve(copy));
    }
    new JarStore(new PluginFolders(data, new DeployFolder(deploy), copies, null))
        .deleteStaleCopies();
    try (Stream<Path> left = Files.list(copies)) {
      assertEquals(List.of(copies.resolve("start-there.jar")), left.toList());
    }
  }
}
