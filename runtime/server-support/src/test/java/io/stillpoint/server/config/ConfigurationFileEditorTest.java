package io.stillpoint.server.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("OPS-24")
class ConfigurationFileEditorTest {
  @TempDir Path etc;

  @Test
  void changesOnlyTheNamedKeys() throws IOException {
    Path file =
        Files.writeString(
            etc.resolve("a.cfg"),
            "# host=old \\\nhost = a,\\\n  b\n\nport=1\nhost: c\nuser=${env:USER}");

    ConfigurationFileEditor.edit(file, Map.of("host", "new", "path", "a\\b"), List.of("port"));

    assertEquals(
        "# host=old \\\nhost=new\n\nuser=${env:USER}\npath=a\\\\b\n", Files.readString(file));
  }

  @Test
  void keepsTheLinkAndTheMode() throws IOException {
    Path target = Files.writeString(etc.resolve("target"), "port=1\n");
    Files.setPosixFilePermissions(target, PosixFilePermissions.fromString("rw-r-----"));

    ConfigurationFileEditor.edit(
        Files.createSymbolicLink(etc.resolve("a.cfg"), target), Map.of("port", "2"), List.of());

    assertEquals("port=2\n", Files.readString(target));
    assertEquals("rw-r-----", PosixFilePermissions.toString(Files.getPosixFilePermissions(target)));
  }
}
