package io.stillpoint.console.contract;

import io.stillpoint.server.config.NpmPackage;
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
 * Runs the TCK's coordination matrix in a child JVM. The class path combines the distribution's
 * lib/kit directory with the bundles installed in this server, so the run tests the code that is
 * actually deployed. Thread-safe.
 */
@Component(service = TckRunner.class)
public final class TckRunner {
  private static final String MAIN_CLASS = "io.stillpoint.tck.matrix.ContractRun";
  private static final List<String> BUNDLES =
      List.of(
          "io.stillpoint.api",
          "io.stillpoint.format",
          "io.stillpoint.sqlite",
          "io.stillpoint.postgres",
          "io.stillpoint.mongodb",
          "io.stillpoint.cassandra");

  private final BundleContext context;
  private final Set<Process> running = ConcurrentHashMap.newKeySet();
  private volatile boolean stopped;

  @Activate
  public TckRunner(BundleContext context) {
    this.context = context;
  }

  /**
   * Terminates the child processes, which would otherwise outlive the server. Each cleans up in a
   * shutdown hook.
   */
  @Deactivate
  void stop() {
    stopped = true;
    // Process.destroy() would also close the output stream that another thread is reading.
    running.forEach(process -> process.toHandle().destroy());
  }

  /**
   * The result of a run.
   *
   * @param summary the last line of output, or the reason why the run was canceled
   */
  public record Result(boolean passed, String summary) {}

  private static final Result STOPPED =
      new Result(false, "The run was canceled because the server is stopping.");

  /**
   * Runs the selected scenarios and waits for the result.
   *
   * @param folder the absolute path of the report directory, which must not exist
   * @param rows a regular expression that selects scenarios by title
   * @param settings environment variables for the child; unlike arguments, they can safely hold
   *     secrets
   * @param progress receives each line of output except the last; returns false to cancel the run
   * @throws IOException if the TCK is missing or the directory cannot be created
   */
  public Result run(
      Path folder, String rows, Map<String, String> settings, Predicate<String> progress)
      throws IOException {
    Path tckDirectory = Path.of(String.valueOf(context.getProperty("stillpoint.kit")));
    List<String> classPath = new ArrayList<>(listJars(tckDirectory));
    if (classPath.isEmpty()) {
      throw new IOException(
          "no TCK jars found in " + tckDirectory + NpmPackage.leavesOut("the TCK"));
    }
    Files.createDirectory(folder);
    // The child process deletes this directory when it exits.
    Path work = Files.createDirectory(folder.resolve("work"));
    for (Bundle bundle : context.getBundles()) {
      if (BUNDLES.contains(bundle.getSymbolicName())) {
        Path unpacked = work.resolve(bundle.getSymbolicName());
        unpack(bundle, unpacked);
        classPath.add(unpacked.toString());
        classPath.addAll(listJars(unpacked.resolve("OSGI-INF/lib")));
      }
    }
    ProcessBuilder builder =
        new ProcessBuilder(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-Xmx256m",
            "-Dstillpoint.tck.release=" + context.getBundle().getVersion(),
            "-cp",
            String.join(File.pathSeparator, classPath),
            MAIN_CLASS,
            folder.toString(),
            rows);
    builder.environment().putAll(settings);
    Process process = builder.directory(work.toFile()).redirectErrorStream(true).start();
    running.add(process);
    try {
      if (stopped) {
        // stop() may have missed this process; the finally block terminates it.
        return STOPPED;
      }
      Result result = awaitResult(process, progress);
      return stopped ? STOPPED : result;
    } finally {
      process.destroy();
      running.remove(process);
    }
  }

  private static Result awaitResult(Process process, Predicate<String> progress)
      throws IOException {
    String last = "";
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(process.getInputStream(), StandardCharsets.UTF_8))) {
      for (String line = lines.readLine(); line != null; line = lines.readLine()) {
        if (!last.isEmpty() && !progress.test(last)) {
          return new Result(false, "The run was canceled because the shell disconnected.");
        }
        last = line;
      }
      return new Result(process.waitFor() == 0, last);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return STOPPED;
    }
  }

  private static List<String> listJars(Path folder) throws IOException {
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
