package io.stillpoint.launcher.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("OPS-2")
class DefaultFilesTest {
  @TempDir Path etc;

  /** Felix File Install also accepts comments in any encoding. */
  @Test
  void readsHomeRegardlessOfCommentEncoding() throws Exception {
    Path file = etc.resolve("stillpoint.cfg");
    Files.writeString(file, "# f\u00fcr alle\nhome=main\n", StandardCharsets.ISO_8859_1);
    assertEquals("main", DefaultFiles.home(etc));
    Files.writeString(file, "# f\u00fcr alle\nhome=main\n");
    assertEquals("main", DefaultFiles.home(etc));
    Files.delete(file);
    assertEquals("local", DefaultFiles.home(etc));
  }
}
