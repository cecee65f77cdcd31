package io.stillpoint.launcher.data;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.plugins.jar.DeployFolder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens a used data folder after Kubernetes has made everything in it writable by the group. */
@Tag("RUN-2")
class GroupVolumeTest {
  @TempDir Path volume;

  @BeforeEach
  void remount() throws Exception {
    DataFolder.open(volume).close();
    Files.createFile(volume.resolve("deploy/a.jar"));
    for (String name : List.of("", "etc", "deploy", "etc/stillpoint.cfg", "deploy/a.jar")) {
      Path path = volume.resolve(name);
      Files.setAttribute(path, "unix:mode", Files.isDirectory(path) ? 02775 : 0664);
    }
  }

  @Test
  void trustsTheGroup() throws Exception {
    DataFolder.open(volume).close();
    new DeployFolder(volume.resolve("deploy"))
        .requireSafePermissions(volume.resolve("deploy/a.jar"));
  }

  @ParameterizedTest
  @CsvSource({
    "'', mode, 2777",
    "'', mode, 775",
    "etc, mode, 2777",
    "'', gid, 7777",
    "etc, gid, 7777"
  })
  void trustsNobodyElse(String name, String attribute, String octal) throws Exception {
    assumeTrue(attribute.equals("mode") || "root".equals(System.getProperty("user.name")));
    Files.setAttribute(volume.resolve(name), "unix:" + attribute, Integer.parseInt(octal, 8));
    String error = assertThrows(LaunchException.class, () -> DataFolder.open(volume)).getMessage();
    assertTrue(error.contains("is writable by other users"), error);
  }
}
