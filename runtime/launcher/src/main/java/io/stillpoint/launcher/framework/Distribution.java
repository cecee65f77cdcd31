package io.stillpoint.launcher.framework;

import io.stillpoint.launcher.error.ExitStatus;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.plugins.jar.BundleFile;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The bundles shipped with the server. They are in subfolders of {@code bundles/} named {@code
 * <start level>-<topic>}. Shutdown runs through the levels in reverse: the endpoint stops first,
 * then the engine, then the backends.
 *
 * @param folder the {@code bundles/} folder
 * @param bundles the jars, ordered by start level and name
 */
public record Distribution(Path folder, List<BundleFile> bundles) {
  /** System property that overrides the folder containing {@code lib/} and {@code bundles/}. */
  private static final String HOME = "stillpoint.home";

  /**
   * Lists the distribution that this process runs from.
   *
   * @throws LaunchException if it is incomplete
   */
  public static Distribution find() throws LaunchException {
    String home = System.getProperty(HOME);
    try {
      return of(home == null ? folderOfThisJar() : Path.of(home));
    } catch (IOException | URISyntaxException e) {
      throw incomplete(e.toString());
    }
  }

  private static Path folderOfThisJar() throws URISyntaxException {
    Path jar =
        Path.of(Distribution.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    return jar.resolve("../..").normalize();
  }

  static Distribution of(Path home) throws IOException, LaunchException {
    List<BundleFile> bundles = new ArrayList<>();
    for (Path folder : sorted(home.resolve("bundles"))) {
      int level = Character.digit(folder.getFileName().toString().charAt(0), 10);
      if (level < 1 || !Files.isDirectory(folder)) {
        throw incomplete(folder + " is not named <start level>-<topic>");
      }
      for (Path jar : sorted(folder)) {
        bundles.add(new BundleFile(jar, level));
      }
    }
    if (bundles.isEmpty()) {
      throw incomplete("no bundles in " + home.resolve("bundles"));
    }
    return new Distribution(home.resolve("bundles"), bundles);
  }

  private static List<Path> sorted(Path folder) throws IOException {
    try (Stream<Path> paths = Files.list(folder)) {
      return paths.sorted().toList();
    }
  }

  private static LaunchException incomplete(String problem) {
    return new LaunchException(
        ExitStatus.FAILED,
        "the distribution is incomplete: "
            + problem
            + ". Rebuild it (docs/operating/README.md, Building).");
  }
}
