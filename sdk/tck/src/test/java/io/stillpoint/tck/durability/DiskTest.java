package io.stillpoint.tck.durability;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.FileOutputStream;
import java.io.RandomAccessFile;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the simulated disk sees each way in which Java code makes a file durable. */
@Tag("DDB-12")
class DiskTest {
  @Test
  void keepsOnlyWhatWasSynced(@TempDir Path folder, @TempDir Path work) throws Exception {
    Disk disk = Disk.compile(folder, work);
    String image =
        disk.run(() -> {
          Path files = Path.of(disk.folder());
          Files.writeString(files.resolve("unsynced"), "a");
          Files.writeString(
              files.resolve("dsync"), "a", StandardOpenOption.CREATE, StandardOpenOption.DSYNC);
          try (FileOutputStream stream = new FileOutputStream(files.resolve("stream").toFile());
              RandomAccessFile channel =
                  new RandomAccessFile(files.resolve("channel").toFile(), "rw");
              RandomAccessFile mapped =
                  new RandomAccessFile(files.resolve("mapped").toFile(), "rw")) {
            stream.write('a');
            stream.getFD().sync();
            stream.write('b');
            channel.write('a');
            channel.getChannel().force(false);
            MappedByteBuffer memory = mapped.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, 1);
            memory.put((byte) 'a');
            memory.force();
          }
          Files.move(files.resolve("channel"), files.resolve("renamed"));
          return disk.savePowerLoss();
        });
    disk.restore(image);
    assertEquals("", Files.readString(folder.resolve("unsynced")));
    for (String synced : List.of("dsync", "stream", "renamed", "mapped")) {
      assertEquals("a", Files.readString(folder.resolve(synced)), synced);
    }
  }
}
