package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.AdminException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("OPS-25")
class LocalStateTest {
  @TempDir Path folder;
  private Path file;
  private LocalState state;

  @BeforeEach
  void saveRevocation() {
    file = folder.resolve("data/state.json");
    state = new LocalState(ServerFolder.at(folder));
    state.text("revoked").set(Optional.of("a\n\"b\""));
  }

  private String afterRestart(String section) {
    return new LocalState(ServerFolder.at(folder)).text(section).get().orElse("none");
  }

  @Test
  void keepsSectionsInPrivateFile() throws IOException {
    new LocalState(ServerFolder.at(folder)).text("other").set(Optional.of("x"));

    assertEquals("a\n\"b\"", afterRestart("revoked"));
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
  }

  @Test
  void staysSmallUnderFrequentEvidence() throws IOException {
    for (int stamp = 1; stamp <= 500; stamp++) {
      state.text("stamp").setWithoutSync(Optional.of("" + stamp));
    }

    assertEquals("500", afterRestart("stamp"));
    assertTrue(Files.readAllLines(file).size() < 250);
  }

  @Test
  void toleratesTornEvidenceButNoOtherTruncation() throws IOException {
    long synced = Files.size(file);
    state.text("stamp").setWithoutSync(Optional.of("1"));
    byte[] whole = Files.readAllBytes(file);

    for (int length = 0; length < whole.length; length++) {
      Files.write(file, Arrays.copyOf(whole, length));
      LocalState restarted = new LocalState(ServerFolder.at(folder));
      assertEquals(length < synced, restarted.damage().isPresent(), length + " bytes");
      assertEquals(length >= synced, restarted.text("revoked").get().isPresent());
    }
  }

  @Test
  void staysDamagedUntilDiscarded() throws IOException {
    Files.writeString(file, Files.readString(file).replace("revoked", "revokes"));
    LocalState damaged = new LocalState(ServerFolder.at(folder));
    damaged.text("later").set(Optional.of("x"));
    damaged.text("stamp").setWithoutSync(Optional.of("1"));
    assertTrue(new LocalState(ServerFolder.at(folder)).damage().isPresent());

    damaged.discardDamagedFile();

    assertEquals("x", afterRestart("later"));
  }

  @Test
  void holdsValueThatCannotBeSavedYet() throws IOException {
    Path obstacle = Files.createDirectories(folder.resolve("data/state.json.new/obstacle"));
    assertThrows(AdminException.class, () -> state.text("revoked").set(Optional.of("c")));
    assertEquals(Optional.of("c"), state.text("revoked").get());

    Files.delete(obstacle);
    state.text("stamp").setWithoutSync(Optional.of("1"));

    assertEquals("c", afterRestart("revoked"));
  }
}
