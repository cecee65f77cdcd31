package io.stillpoint.launcher.data;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.server.config.ServerKeys;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("OPS-2")
class DefaultFilesTest {
  @TempDir Path etc;

  @Test
  void readsHomeRegardlessOfCommentEncoding() throws Exception {
    Path file = etc.resolve("stillpoint.cfg");
    Files.writeString(file, "# f\u00fcr alle\nhome=main\n", StandardCharsets.ISO_8859_1);
    assertEquals("main", ServerKeys.home(DefaultFiles.settings(etc)));
    Files.writeString(file, "# f\u00fcr alle\nhome=main\n");
    assertEquals("main", ServerKeys.home(DefaultFiles.settings(etc)));
    Files.delete(file);
    assertEquals("local", ServerKeys.home(DefaultFiles.settings(etc)));
  }

  @ParameterizedTest
  @CsvSource({
    "main,,true",
    "local,,false",
    "main,region=eu-west-1,true",
    "main,home=main,false",
    "main,home=${env:NOT_SET:-main},false",
    "main,home=main;default=local,true"
  })
  void addsDefaultInstanceIfUsedButNotDefined(String instance, String settings, boolean added)
      throws Exception {
    Files.writeString(etc.resolve("io.stillpoint.postgres-main.cfg"), "instance=" + instance);
    if (settings != null) {
      Files.writeString(etc.resolve(DefaultFiles.SERVER_FILE), settings.replace(';', '\n'));
    }
    DefaultFiles.writeMissing(etc, false);
    assertEquals(added, Files.exists(etc.resolve(DefaultFiles.INSTANCE_FILE)));
  }
}
