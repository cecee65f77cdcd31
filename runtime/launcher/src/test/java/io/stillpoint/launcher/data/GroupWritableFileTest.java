package io.stillpoint.launcher.data;

import static org.junit.jupiter.api.Assertions.assertThrows;

import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.plugins.jar.DeployFolder;
import io.stillpoint.plugins.jar.RejectedJarException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Opens a data folder to which a user with a umask of 002 has added files. */
@Tag("RUN-2")
class GroupWritableFileTest {
  @TempDir Path data;
  private Path jar;

  @BeforeEach
  void addFiles() throws Exception {
    DataFolder.open(data).close();
    jar = Files.setAttribute(Files.createFile(data.resolve("deploy/a.jar")), "unix:mode", 0664);
    Files.setAttribute(Files.createFile(data.resolve("etc/a.cfg")), "unix:mode", 0664);
  }

  @Test
  void acceptsFilesThatTheGroupCannotReach() throws Exception {
    DataFolder.open(data).close();
    new DeployFolder(jar.getParent()).requireSafePermissions(jar);
  }

  @ParameterizedTest
  @ValueSource(strings = {"710", "701", "hard link", "symbolic link"})
  void rejectsFileThatTheGroupMayReach(String way) throws Exception {
    Path open = Files.setAttribute(Files.createDirectory(data.resolve("open")), "unix:mode", 0755);
    switch (way) {
      case "hard link" -> Files.createLink(open.resolve("a.jar"), jar);
      case "symbolic link" -> Files.createSymbolicLink(jar, Files.move(jar, open.resolve("a.jar")));
      default -> Files.setAttribute(jar.getParent(), "unix:mode", Integer.parseInt(way, 8));
    }
    assertThrows(LaunchException.class, () -> DataFolder.open(data));
    DeployFolder deploy = new DeployFolder(jar.getParent());
    assertThrows(RejectedJarException.class, () -> deploy.requireSafePermissions(jar));
  }
}
