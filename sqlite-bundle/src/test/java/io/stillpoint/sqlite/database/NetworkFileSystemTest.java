package io.stillpoint.sqlite.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a database on a network file system opens with a warning. */
@Tag("LITE-5")
class NetworkFileSystemTest {
  @TempDir Path folder;
  private final List<String> warnings = new ArrayList<>();

  private Path acquire(NetworkFileSystem.TypeResolver types) throws Exception {
    try (DatabaseFile file = new DatabaseFile(folder.resolve("new/t.db"), types, warnings::add)) {
      Path real = file.acquire();
      assertEquals(real, file.acquire(), "acquiring twice is idempotent");
      return real;
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"nfs", "nfs4", "NFS4", "cifs", "smb3", "9p", "ceph", "fuse.sshfs"})
  void warnsOnceAboutNetworkFileSystem(String type) throws Exception {
    List<Path> asked = new ArrayList<>();
    Path real =
        acquire(on -> {
          asked.add(on);
          return type;
        });
    assertEquals(List.of(real.getParent()), asked, "the file's folder is checked");
    assertEquals(1, warnings.size(), warnings::toString);
    assertTrue(
        warnings.get(0).startsWith(real + " is on a network file system"), warnings::toString);
  }

  @ParameterizedTest
  @ValueSource(strings = {"ext4", "xfs", "btrfs", "zfs", "tmpfs", "overlay", "fuseblk", "apfs"})
  void acceptsLocalFileSystemSilently(String type) throws Exception {
    acquire(on -> type);
    assertEquals(List.of(), warnings);
  }

  @Test
  void acceptsUnknownFileSystemSilently() throws Exception {
    acquire(on -> {
      throw new IOException("no mount table");
    });
    assertEquals(List.of(), warnings);
  }

  @Test
  void readsTypeFromMountTable() throws Exception {
    assertTrue(!NetworkFileSystem.MOUNTED.of(folder).isEmpty(), "the type must not be empty");
  }
}
