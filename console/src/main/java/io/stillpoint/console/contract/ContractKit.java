package io.stillpoint.console.contract;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;

/**
 * The distribution's contract kit (lib/kit), run as a process of its own with the API and the
 * backends as they are installed in this server. Any thread.
 */
@Component(service = ContractKit.class)
public final class ContractKit {
  private static final String PROGRAM = "io.stillpoint.tck.matrix.ContractRun";
  private static final List<String> BUNDLES =
      List.of(
          "io.stillpoint.api",
          "io.stillpoint.format",
          "io.stillpoint.sqlite",
          "io.stillpoint.postgres");

  private final BundleContext context;
  private final Set<Process> running = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  @Activate
  public ContractKit(BundleContext context) {
    this.context = context;
  }

  /** Ends the runs: nothing else would, once the server is gone. Each removes what it made. */
  @Deactivate
  void stop() {
    stopped = true;
    // Not by destroy(), which would close what is read here.
    running.forEach(process -> process.toHandle().destroy());
  }

  /**
   * How a run ended.
   *
   * @param answer its last line
   */
  public record Result(boolean matches, String answer) {}

  private static final Result STOPPED =
      new Result(false, "The run was ended, because the server stops.");

  /**
   * Runs rows of the matrix to their end.
   *
   * @param folder an absolute path, where there is nothing yet
   * @param rows a regular expression that finds their titles
   * @param settings goes to the process by its environment alone
   * @param progress is told each line but the last; false ends the run
   * @throws IOException if the kit is not there, or the folder cannot be made
   */
  public Result run(
      Path folder, String rows, Map<String, String> settings, Predicate<String> progress)
      throws IOException {
    Path kit = Path.of(String.valueOf(context.getProperty("stillpoint.kit")));
    List<String> classPath = new ArrayList<>(jars(kit));
    if (classPath.isEmpty()) {
      throw new IOException("the distribution has no contract kit in " + kit);
    }
    Files.createDirectory(folder);
    // The kit removes it at its end.
    Path work = Files.createDirectory(folder.resolve("work"));
    for (Bundle bundle : context.getBundles()) {
      if (BUNDLES.contains(bundle.getSymbolicName())) {
        Path unpacked = work.resolve(bundle.getSymbolicName());
        unpack(bundle, unpacked);
        classPath.add(unpacked.toString());
        classPath.addAll(jars(unpacked.resolve("lib")));
      }
    }
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-Dstillpoint.tck.release=" + context.getBundle().getVersion(),
            "-cp",
            String.join(File.pathSeparator, classPath),
            PROGRAM,
            folder.toString(),
            rows);
    builder.environment().putAll(settings);
    Process process = builder.directory(work.toFile()).redirectErrorStream(true).start();
    running.add(process);
    try {
      if (stopped) {
        // It was not among those that stop() has ended.
        return STOPPED;
      }
      Result result = result(process, progress);
      return stopped ? STOPPED : result;
    } finally {
      // Ends it if it has not ended; it removes what it made.
      process.destroy();
      running.remove(process);
    }
  }

  private static Result result(Process process, Predicate<String> progress) throws IOException {
    String last = "";
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!last.isEmpty() && !progress.test(last)) {
          return new Result(false, "The run was ended, because nobody listens any more.");
        }
        last = line;
      }
      return new Result(process.waitFor() == 0, last);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return STOPPED;
    }
  }

  private static List<String> jars(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(Path::toString).filter(file -> file.endsWith(".jar")).sorted().toList();
    }
  }

  private static void unpack(Bundle bundle, Path folder) throws IOException {
    for (URL entry : Collections.list(bundle.findEntries("/", "*", true))) {
      Path file = folder.resolve(entry.getPath().substring(1));
      if (entry.getPath().endsWith("/")) {
        Files.createDirectories(file);
      } else {
        Files.createDirectories(file.getParent());
        try (InputStream bytes = entry.openStream()) {
          Files.copy(bytes, file);
        }
      }
    }
  }
}
