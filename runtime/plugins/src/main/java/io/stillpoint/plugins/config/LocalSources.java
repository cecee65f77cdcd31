package io.stillpoint.plugins.config;

import io.stillpoint.plugins.BackendBundle;
import io.stillpoint.plugins.Owner;
import io.stillpoint.server.config.ConfigurationFile;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.osgi.framework.BundleContext;

/**
 * One reading of what a server's own files and options define. Immutable.
 *
 * @param definitions those of the files by name, and then those of the options. An unreadable file
 *     has one without values
 * @param unreadable why each such file cannot be read
 * @param modified when each file was saved. Saving one unchanged retries a failed update
 */
public record LocalSources(
    List<Definition> definitions, Map<Owner, String> unreadable, Map<Owner, Long> modified) {
  /** Reads the files and the options of a server. */
  public static LocalSources read(Path etc, BundleContext context) throws IOException {
    return read(etc, context::getProperty, BackendBundle.installedPids(context));
  }

  /**
   * Reads the files and the options.
   *
   * @param properties returns a framework property, or null if it is unset
   * @param backendPids those of the installed backends, which tell where a file's label begins
   * @throws IOException if the folder cannot be listed
   */
  static LocalSources read(Path etc, UnaryOperator<String> properties, Set<String> backendPids)
      throws IOException {
    List<Definition> definitions = new ArrayList<>();
    Map<Owner, String> unreadable = new HashMap<>();
    Map<Owner, Long> modified = new HashMap<>();
    for (Path path : ConfigurationFile.list(etc)) {
      Definition empty =
          Definition.of(
              new ConfigurationFile(path.getFileName().toString(), Map.of()), backendPids);
      modified.put(empty.owner(), path.toFile().lastModified());
      try {
        definitions.add(Definition.of(ConfigurationFile.read(path, properties), backendPids));
      } catch (IOException e) {
        definitions.add(empty);
        unreadable.put(
            empty.owner(),
            e instanceof FileSystemException ? "Check its owner and mode." : Failures.message(e));
      }
    }
    definitions.addAll(ServerOptions.read(properties));
    return new LocalSources(List.copyOf(definitions), Map.copyOf(unreadable), Map.copyOf(modified));
  }
}
