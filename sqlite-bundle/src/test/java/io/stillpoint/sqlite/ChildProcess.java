package io.stillpoint.sqlite;

import static io.stillpoint.sqlite.SqliteFixture.inSeconds;
import static io.stillpoint.sqlite.SqliteFixture.key;
import static io.stillpoint.sqlite.SqliteFixture.value;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.api.storage.Batch;
import io.stillpoint.api.storage.Change;
import io.stillpoint.api.storage.CommitOutcome;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.api.storage.Expectation;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.api.storage.StoredTable;
import io.stillpoint.api.storage.WriteId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** Runs the scenarios that need their own process, to be killed or given a faulty disk. */
public final class ChildProcess {
  static final int ENTRIES_PER_BATCH = 3;

  private ChildProcess() {}

  /** Returns the command line for a child with this process's JVM and class path. */
  static List<String> command(String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(ProcessHandle.current().info().command().orElse("java"));
    // Keep the JVM's native access warning out of the child's output.
    command.add("--enable-native-access=ALL-UNNAMED");
    command.addAll(
        List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:+UseSerialGC",
            "-cp",
            System.getProperty("java.class.path"),
            ChildProcess.class.getName()));
    command.addAll(List.of(arguments));
    return command;
  }

  public static void main(String[] arguments) throws Exception {
    Path file = Path.of(arguments[1]);
    switch (arguments[0]) {
      case "write" -> write(file);
      case "fill" -> fill(file, Path.of(arguments[2]));
      case "copy" -> copy(file, Path.of(arguments[2]));
      case "sync" -> sync(file, Path.of(arguments[2]));
      default -> throw new IllegalArgumentException(arguments[0]);
    }
  }

  /** Commits from four threads until killed, and prints each acknowledged key. */
  private static void write(Path file) {
    SqliteFixture started = SqliteFixture.serving(Settings.file("t", file));
    StoredTable table = started.table("a");
    for (int t = 0; t < 4; t++) {
      int thread = t;
      new Thread(
              () -> {
                for (int i = 0; ; i++) {
                  String name = thread + "-" + i;
                  if (put(started.storage(), table, name) instanceof CommitOutcome.Applied) {
                    print("acknowledged " + name);
                  }
                }
              })
          .start();
    }
  }

  private static void print(String line) {
    synchronized (System.out) {
      System.out.println(line);
      System.out.flush();
    }
  }

  private static CommitOutcome put(StorageEngine storage, StoredTable table, String name) {
    List<Change> changes = new ArrayList<>();
    for (int i = 0; i < ENTRIES_PER_BATCH; i++) {
      EntryKey key = key(name + "/" + i);
      changes.add(Change.put(table.id(), 0, key, Expectation.absent(), value(key, 400)));
    }
    return SqliteFixture.commit(
        storage, new Batch(WriteId.fresh(), List.of(table.at()), changes), inSeconds(20));
  }

  /** Fills a small disk, frees it again, and prints the outcomes. */
  private static void fill(Path file, Path ballast) throws IOException {
    Files.write(ballast, new byte[2 << 20]);
    SqliteFixture started = SqliteFixture.serving(Settings.file("t", file));
    StoredTable table = started.table("a");
    List<String> acknowledged = new ArrayList<>();
    CommitOutcome outcome = null;
    String name = null;
    for (int i = 0; i < 100_000; i++) {
      name = "k" + i;
      outcome = put(started.storage(), table, name);
      if (!(outcome instanceof CommitOutcome.Applied)) {
        break;
      }
      acknowledged.add(name);
    }
    print("refused " + outcome.getClass().getSimpleName());
    print("reason " + started.await(InstanceStatus.FAILED));
    print("later " + put(started.storage(), table, "later").getClass().getSimpleName());
    Files.delete(ballast);
    started.await(InstanceStatus.SERVING);
    print("lost " + acknowledged.stream().filter(n -> !isComplete(started, table, n)).count());
    print("appeared " + (isAbsent(started, table, name) ? 0 : 1));
    print("again " + put(started.storage(), table, "again").getClass().getSimpleName());
    started.close();
  }

  /** Copies the database to a disk that is too small, and prints the outcomes. */
  private static void copy(Path file, Path target) throws IOException {
    try (SqliteFixture started = SqliteFixture.serving(Settings.file("t", file))) {
      StoredTable table = started.table("a");
      try {
        started.instance.copies().copyTo(target, bytes -> {});
        print("copied");
      } catch (IOException e) {
        print("refused " + e.getMessage());
      }
      try (var left = Files.list(target.getParent())) {
        print("left " + left.count());
      }
      print("later " + put(started.storage(), table, "later").getClass().getSimpleName());
    }
  }

  /** Makes the preloaded library fail syncs temporarily, and prints the outcomes. */
  private static void sync(Path file, Path switchFile) throws IOException {
    SqliteFixture started = SqliteFixture.serving(Settings.file("t", file));
    StoredTable table = started.table("a");
    print("before " + put(started.storage(), table, "before").getClass().getSimpleName());
    Files.createFile(switchFile);
    print("failed " + put(started.storage(), table, "failed").getClass().getSimpleName());
    print("reason " + started.await(InstanceStatus.FAILED));
    print("closed " + put(started.storage(), table, "closed").getClass().getSimpleName());
    Files.delete(switchFile);
    started.await(InstanceStatus.SERVING);
    print("before " + isComplete(started, table, "before"));
    print("half " + !(isComplete(started, table, "failed") || isAbsent(started, table, "failed")));
    print("closed " + isAbsent(started, table, "closed"));
    print("again " + put(started.storage(), table, "again").getClass().getSimpleName());
    started.close();
  }

  static boolean isComplete(SqliteFixture started, StoredTable table, String name) {
    return count(started, table, name) == ENTRIES_PER_BATCH;
  }

  static boolean isAbsent(SqliteFixture started, StoredTable table, String name) {
    return count(started, table, name) == 0;
  }

  private static int count(SqliteFixture started, StoredTable table, String name) {
    int found = 0;
    for (int i = 0; i < ENTRIES_PER_BATCH; i++) {
      found +=
          started.read(table, key(String.format(Locale.ROOT, "%s/%d", name, i))) == null ? 0 : 1;
    }
    return found;
  }
}
