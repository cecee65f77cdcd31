package io.stillpoint.server.config;

import io.stillpoint.support.config.DurableFiles;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Combines a server's own files in {@code etc/} with its copies of the shared instances and
 * settings. Where both have an instance or a key, the server's own applies. Immutable.
 *
 * @param properties returns a framework property, or null if it is unset
 */
public record ConfigurationFolders(Path etc, UnaryOperator<String> properties) {
  /** The folder of the copies, relative to the data folder. */
  public static final String SHARED = "data/deployment";

  /** Returns the file for the shared keys of a configuration. It need not exist. */
  public Path sharedSettings(String pid) {
    return shared().resolve(pid + ".cfg");
  }

  /** Returns the file for a shared instance. It need not exist. */
  public Path sharedInstance(String pid, String name) {
    return shared().resolve(pid + "-" + name + ConfigurationFile.SHARED_INSTANCE);
  }

  private Path shared() {
    return etc.resolveSibling(SHARED);
  }

  /** Returns the files of the shared instances and settings. */
  public List<Path> listShared() throws IOException {
    return Files.isDirectory(shared()) ? ConfigurationFile.list(shared()) : List.of();
  }

  /** Returns one file for each configuration, to be passed to {@link #read}. */
  public List<Path> list() throws IOException {
    List<Path> files = new ArrayList<>(ConfigurationFile.list(etc));
    for (Path file : listShared()) {
      ConfigurationFile copy = readShared(file);
      boolean overridden =
          copy.hasLabel()
              ? ownInstance(copy.instance()).isPresent()
              : ownFile(copy.pid()).isPresent();
      if (!overridden) {
        files.add(file);
      }
    }
    return files;
  }

  /** Reads a file like {@link ConfigurationFile#read}, and adds the shared keys that it lacks. */
  public ConfigurationFile read(Path file) throws IOException {
    if (file.startsWith(shared())) {
      return readShared(file);
    }
    ConfigurationFile own = ConfigurationFile.read(file, properties);
    if (own.hasLabel()) {
      return own;
    }
    Map<String, String> values = new HashMap<>(readShared(sharedSettings(own.pid())).values());
    values.putAll(own.values());
    return new ConfigurationFile(own.name(), values);
  }

  /** Returns the keys that {@code etc/} sets for a configuration. */
  public Map<String, String> ownSettings(String pid) throws IOException {
    Optional<Path> file = ownFile(pid);
    return file.isEmpty() ? Map.of() : ConfigurationFile.read(file.get(), properties).values();
  }

  private Optional<Path> ownFile(String pid) {
    return Stream.of(pid + ".cfg", pid + ".config")
        .map(etc::resolve)
        .filter(Files::exists)
        .findFirst();
  }

  /** Returns the readable file in {@code etc/} that defines an instance. */
  public Optional<ConfigurationFile> ownInstance(String name) throws IOException {
    for (Path path : ConfigurationFile.list(etc)) {
      try {
        ConfigurationFile file = ConfigurationFile.read(path, properties);
        if (file.instance().equals(name)) {
          return Optional.of(file);
        }
      } catch (IOException e) {
        // Whoever loads the file reports that.
      }
    }
    return Optional.empty();
  }

  /**
   * Reads a copy, which has no values if it is missing. Variables are not substituted, or a remote
   * operator could read the server's environment.
   */
  public static ConfigurationFile readShared(Path file) throws IOException {
    Properties raw = new Properties();
    if (Files.exists(file)) {
      raw.load(new ByteArrayInputStream(Files.readAllBytes(file)));
    }
    Map<String, String> values = new HashMap<>();
    raw.forEach((key, value) -> values.put(key.toString(), value.toString()));
    return new ConfigurationFile(file.getFileName().toString(), values);
  }

  /** Replaces a copy durably, or deletes it if there are no values. */
  public static void writeShared(Path file, Map<String, String> values) throws IOException {
    if (values.isEmpty()) {
      Files.deleteIfExists(file);
      return;
    }
    Properties raw = new Properties();
    raw.putAll(values);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    raw.store(bytes, "A copy of what the deployment declares. Do not edit it.");
    DurableFiles.replace(file, bytes.toByteArray());
  }
}
