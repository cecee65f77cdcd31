package io.stillpoint.tck.durability;

import io.stillpoint.tck.harness.Folders;
import io.stillpoint.tck.harness.Isolated;
import java.io.IOException;
import java.io.InputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;

/**
 * Simulates the disk under a database's folder, for a child process into which {@code disk.c} is
 * preloaded. It saves <em>images</em>: copies of the folder as a crash would leave it.
 *
 * @param work holds the library, its control file and the images
 */
record Disk(String folder, String work) implements Serializable {
  /** The calls that fail with EIO. */
  enum Fault {
    NONE,
    READ,
    WRITE,
    SYNC
  }

  /** Compiles the library, or skips the test if this platform cannot. */
  static Disk compile(Path folder, Path work) throws IOException, InterruptedException {
    Disk disk = new Disk(folder.toRealPath().toString(), work.toRealPath().toString());
    Assumptions.assumeTrue(
        System.getProperty("os.name").equals("Linux"),
        "not run: needs Linux, to observe syncs and disk errors");
    try (InputStream source = Disk.class.getResourceAsStream("disk.c")) {
      Files.copy(source, work.resolve("disk.c"));
    }
    Process compiler;
    try {
      compiler =
          new ProcessBuilder(
                  "cc", "-shared", "-fPIC", "-o", "disk.so", "disk.c", "-ldl", "-lpthread")
              .directory(work.toFile())
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      return lack("a C compiler as cc, to observe syncs and disk errors");
    }
    String output = new String(compiler.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    return compiler.waitFor() == 0 ? disk : lack("a cc that compiles disk.c: " + output);
  }

  /** Skips the test, or fails it in continuous integration, where nobody reads the report. */
  private static Disk lack(String tool) {
    if (Boolean.parseBoolean(System.getenv("CI"))) {
      throw new AssertionError("With CI=true, this test must run. It needs " + tool);
    }
    return Assumptions.abort("not run: needs " + tool);
  }

  /**
   * Runs a task in a child process, on this disk. The folder's current contents count as synced.
   */
  <T> T run(Isolated.Task<T> task) throws Exception {
    return Isolated.inProcess(
        Map.of("LD_PRELOAD", work + "/disk.so", "TCK_FOLDER", folder + "/", "TCK_WORK", work),
        () -> {
          send("begin");
          return task.run();
        });
  }

  /** Saves what a power loss would leave: each file as of its last completed sync. */
  String savePowerLoss() {
    return save("power");
  }

  /** Saves what a kill would leave: each file as it is. */
  String saveKill() {
    return save("kill");
  }

  /** Saves what a kill would leave at the writes and syncs that occur during a call. */
  List<String> saveKillsDuring(Runnable call) {
    String prefix = save("trace");
    call.run();
    send("end");
    return Stream.iterate(1, i -> i + 1)
        .map(i -> prefix + "-" + i)
        .takeWhile(image -> Files.exists(Path.of(work, image)))
        .toList();
  }

  private String save(String kind) {
    String image = UUID.randomUUID().toString();
    send(kind + " " + image);
    return image;
  }

  void fail(Fault fault) {
    send("fail " + fault);
  }

  /** Returns whether a call has failed since this was last asked. */
  boolean hasFailed() throws IOException {
    return Files.deleteIfExists(Path.of(work, "failed"));
  }

  /** Returns whether the library saw the database write or sync a file. */
  boolean sawWrites() {
    return Files.exists(Path.of(work, "written"));
  }

  /** The library carries out a command inside the write call. */
  private void send(String command) {
    try {
      Files.writeString(Path.of(work, "control"), command);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the folder's contents with an image. */
  void restore(String image) throws IOException {
    Folders.delete(Path.of(folder));
    Path source = Path.of(work, image);
    try (Stream<Path> files = Files.walk(source)) {
      for (Path file : files.toList()) {
        Path target = Path.of(folder).resolve(source.relativize(file));
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.move(file, target);
        }
      }
    }
  }
}
