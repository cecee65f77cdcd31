package io.stillpoint.launcher.data;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.error.LaunchException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("DDB-10")
class UnreadableConfigurationTest {
  @Test
  void refusesToStartWithDefaultsInstead(@TempDir Path folder) throws Exception {
    DataFolder.open(folder).close();
    Path file = folder.toRealPath().resolve("etc/io.stillpoint.http.cfg");
    Files.deleteIfExists(file);
    // A dangling link is unreadable even for root.
    Files.createSymbolicLink(file, folder.resolve("unmounted"));

    String message =
        assertThrows(LaunchException.class, () -> DataFolder.open(folder)).getMessage();
    assertTrue(message.contains("cannot read " + file), message);
  }
}
