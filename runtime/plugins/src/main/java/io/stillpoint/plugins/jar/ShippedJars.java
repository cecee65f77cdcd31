package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Finds the distribution's jar of a bundle. Thread safe. */
public final class ShippedJars {
  private final List<Path> jars;

  /** Only names are cached, because an operator may overwrite a jar with another version. */
  private final Map<Path, String> symbolicNames = new ConcurrentHashMap<>();

  public ShippedJars(List<Path> jars) {
    this.jars = jars;
  }

  /** Lists the jars below a folder. */
  public static ShippedJars in(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder, FileVisitOption.FOLLOW_LINKS)) {
      return new ShippedJars(files.filter(file -> file.toString().endsWith(".jar")).toList());
    }
  }

  /** Returns the jar with a symbolic name. */
  public Optional<Path> find(String bundle) {
    return jars.stream().filter(jar -> symbolicName(jar).equals(bundle)).findFirst();
  }

  /** Returns the symbolic name of a shipped backend, given that name or the backend's own. */
  public Optional<String> bundleOf(String backend) {
    for (Path jar : jars) {
      Optional<Release> release = PluginJar.release(jar);
      if (release.isPresent()
          && (release.get().backend().equals(backend) || symbolicName(jar).equals(backend))) {
        return Optional.of(symbolicName(jar));
      }
    }
    return Optional.empty();
  }

  private String symbolicName(Path jar) {
    // A jar that is being overwritten has no name yet.
    return symbolicNames.compute(
        jar,
        (file, known) -> known == null || known.isEmpty() ? PluginJar.symbolicName(file) : known);
  }
}
