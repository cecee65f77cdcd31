package io.stillpoint.console.socket;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("OPS-2")
class SocketLocationTest {
  @TempDir Path folder;

  private Path runDirectoryForPathLength(int bytes) throws Exception {
    int rest = bytes - folder.toString().length() - "//shell.sock".length();
    return Files.createDirectory(folder.resolve("x".repeat(rest)));
  }

  @Test
  void relocatesSocketOnlyWhenPathIsTooLong() throws Exception {
    Path fits = runDirectoryForPathLength(SocketLocation.MAX_PATH_BYTES);
    assertEquals(fits.resolve("shell.sock"), SocketLocation.prepare(fits).socket());

    Path tooLong = runDirectoryForPathLength(SocketLocation.MAX_PATH_BYTES + 1);
    SocketLocation location = SocketLocation.prepare(tooLong);
    assertNotEquals(tooLong, location.socket().getParent());
    assertEquals(location.socket().toString(), Files.readString(tooLong.resolve("shell.path")));

    location.remove();
    assertFalse(Files.exists(location.socket().getParent()));
    assertFalse(Files.exists(tooLong.resolve("shell.path")));
  }

  @Test
  void deletesSocketOfKilledServer() throws Exception {
    Path tooLong = runDirectoryForPathLength(SocketLocation.MAX_PATH_BYTES + 1);
    SocketLocation killed = SocketLocation.prepare(tooLong);
    Files.createFile(killed.socket());

    SocketLocation next = SocketLocation.prepare(tooLong);

    assertNotEquals(killed.socket(), next.socket());
    assertFalse(Files.exists(killed.socket().getParent()));
    next.remove();
  }

  @Test
  void ignoresForgedPointerFile() throws Exception {
    Path precious = Files.createFile(folder.resolve("precious"));
    Path run = Files.createDirectory(folder.resolve("run"));
    Files.writeString(run.resolve("shell.path"), precious.toString());

    SocketLocation.prepare(run);

    assertTrue(Files.exists(precious));
  }
}
