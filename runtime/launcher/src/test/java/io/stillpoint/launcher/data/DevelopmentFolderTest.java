package io.stillpoint.launcher.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.testing.FolderContent;
import io.stillpoint.support.config.Platform;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("DEV-6")
class DevelopmentFolderTest {
  @TempDir Path root;

  @Test
  void createsAndReopensFolderInNewVolume() throws Exception {
    Files.createDirectory(root.resolve("etc"), Platform.privateFolder());
    Files.createDirectories(root.resolve("lost+found/1"));
    openForDevelopment();
    openForDevelopment();
  }

  @Test
  void refusesOrdinaryFolder() throws Exception {
    DataFolder.open(root).close();
    assertRefusedUnchanged("was not created by --dev", this::openForDevelopment);
  }

  @ParameterizedTest
  @ValueSource(strings = {"package.json", "etc/stillpoint.cfg", "data/local.db"})
  void refusesFolderWithFile(String name) throws Exception {
    Files.createDirectories(root.resolve(name).getParent());
    Files.createFile(root.resolve(name));
    assertRefusedUnchanged("was not created by --dev", this::openForDevelopment);
  }

  @Test
  void servesOrdinaryServerOnlyOnceGivenUpForGood() throws Exception {
    openForDevelopment();
    assertRefusedUnchanged("Add --dev", () -> DataFolder.open(root).close());
    assertRefusedUnchanged("Add --dev", () -> DataFolder.openWithoutDefaults(root).close());

    Files.delete(root.resolve("data/development"));

    DataFolder.open(root).close();
    assertRefusedUnchanged("was not created by --dev", this::openForDevelopment);
  }

  @ParameterizedTest
  @CsvSource({
    "stillpoint.cfg, home=production",
    "io.stillpoint.sqlite-local.cfg, path=/srv/tables/data/local.db",
    "io.stillpoint.postgres-main.cfg, instance=local"
  })
  void refusesHomeElsewhere(String file, String line) throws Exception {
    openForDevelopment();
    Files.writeString(root.resolve("etc").resolve(file), line);
    assertRefusedUnchanged("Undo the change to etc/" + file, this::openForDevelopment);
  }

  @Test
  void refusesLinkToAnotherDatabase(@TempDir Path other) throws Exception {
    openForDevelopment();
    Files.createSymbolicLink(root.resolve("data/local.db"), Files.createFile(other.resolve("db")));
    assertRefusedUnchanged("has a link", this::openForDevelopment);
  }

  private void openForDevelopment() throws LaunchException {
    DataFolder.openForDevelopment(root).close();
  }

  private void assertRefusedUnchanged(String reason, Executable open) throws Exception {
    FolderContent before = FolderContent.of(root);
    String message = assertThrows(LaunchException.class, open).getMessage();
    assertTrue(message.contains(reason), message);
    assertEquals(before, FolderContent.of(root));
  }
}
