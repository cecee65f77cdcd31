package io.stillpoint.bench.server;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Some processes with their descendants, such as all the processes of a database. */
public record ProcessTrees(List<ProcessHandle> roots) {
  private static final Duration CLOCK_TICK = Duration.ofMillis(10);

  /** Returns the processor time that they have used, including that of children that have ended. */
  public Duration cpuTime() throws IOException {
    Duration total = Duration.ZERO;
    for (ProcessHandle root : roots) {
      total =
          Stream.concat(Stream.of(root), root.descendants())
              .flatMap(process -> process.info().totalCpuDuration().stream())
              .reduce(total.plus(timeOfEndedChildren(root)), Duration::plus);
    }
    return total;
  }

  /** Reads cutime and cstime; see proc(5). PostgreSQL vacuums in processes that soon end. */
  private static Duration timeOfEndedChildren(ProcessHandle parent) throws IOException {
    String stat = Files.readString(Path.of("/proc/" + parent.pid() + "/stat"));
    String[] afterName = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return CLOCK_TICK.multipliedBy(Long.parseLong(afterName[13]) + Long.parseLong(afterName[14]));
  }
}
