package io.stillpoint.launcher.data;

import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** This process's user, groups and mounts. Outside Linux, only the user and its primary group. */
record ProcessAccess(long uid, List<Long> groups) {
  /** Prefers /proc: Java 17 reports root for a user without a name, as is common in containers. */
  static ProcessAccess current() throws IOException {
    List<String> status = proc("status");
    if (status.isEmpty()) {
      UnixSystem system = new UnixSystem();
      return new ProcessAccess(system.getUid(), List.of(system.getGid()));
    }
    return new ProcessAccess(ids(status, "Uid").get(0), ids(status, "Gid|Groups"));
  }

  private static List<Long> ids(List<String> status, String fields) {
    return status.stream()
        .filter(line -> line.matches("(" + fields + "):.*"))
        .flatMap(line -> Stream.of(line.split("\\s+")).skip(1))
        .map(Long::valueOf)
        .toList();
  }

  /** Not FileStore.isReadOnly, which misses a bind mount within one device. */
  static boolean isMountedReadOnly(Path path) throws IOException {
    Path real = path.toRealPath();
    boolean readOnly = false;
    int longest = 0;
    for (String line : proc("mounts")) {
      String[] fields = line.split(" ", -1);
      String mountPoint = fields[1].replace("\\040", " ");
      String prefix = mountPoint.endsWith("/") ? mountPoint : mountPoint + "/";
      if ((real + "/").startsWith(prefix) && prefix.length() >= longest) {
        longest = prefix.length();
        readOnly = fields[3].matches("ro(,.*)?");
      }
    }
    return readOnly;
  }

  private static List<String> proc(String name) throws IOException {
    Path file = Path.of("/proc/self", name);
    return Files.exists(file) ? Files.readAllLines(file, StandardCharsets.ISO_8859_1) : List.of();
  }
}
