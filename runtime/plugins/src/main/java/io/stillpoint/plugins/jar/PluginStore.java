package io.stillpoint.plugins.jar;

import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folder {@code data/plugins}, from which a server loads its declared and pinned plugins before
 * it can reach the metadata store. It holds jars named after their digests, and one index. A jar is
 * synced before the index names it, and replacing the index commits a change.
 *
 * <p>Any thread may read the states. One thread at a time may make changes.
 */
public final class PluginStore {
  private static final String FOLDER = "data/plugins";
  private static final String INDEX = "index";

  private final Path folder;
  private final Path index;
  private volatile Map<String, PluginState> states;

  /** Reads the store of a data folder. Creates nothing. */
  public PluginStore(Path dataFolder) throws IOException {
    folder = dataFolder.resolve(FOLDER);
    index = folder.resolve(INDEX);
    states = readIndex();
  }

  /** Deletes an index that cannot be decoded. The server then applies its declarations again. */
  public static void discardIfDamaged(Path dataFolder) throws IOException {
    try {
      PluginStore unused = new PluginStore(dataFolder);
    } catch (PluginIndex.DamagedException e) {
      Files.delete(dataFolder.resolve(FOLDER).resolve(INDEX));
    }
  }

  private Map<String, PluginState> readIndex() throws IOException {
    return Files.notExists(index)
        ? Map.of()
        : PluginIndex.decode(new String(Files.readAllBytes(index), StandardCharsets.UTF_8));
  }

  /** Returns the states of the plugins that were ever changed, ordered by symbolic name. */
  public List<PluginState> states() {
    return List.copyOf(states.values());
  }

  public PluginState stateOf(String bundle) {
    return states.getOrDefault(bundle, PluginState.initial(bundle));
  }

  /** Replaces a plugin's state atomically and durably. */
  public void save(PluginState state) throws IOException {
    if (!state.equals(stateOf(state.bundle()))) {
      Map<String, PluginState> next = new TreeMap<>(states);
      next.put(state.bundle(), state);
      DurableFiles.replace(
          index, PluginIndex.encode(next.values()).getBytes(StandardCharsets.UTF_8));
      states = next;
    }
  }

  /** Copies a jar into the store, and so replaces a damaged copy. */
  public Source.Stored add(PluginJar jar) throws RejectedJarException {
    Source.Stored stored = new Source.Stored(jar.sha256());
    if (jar.file().equals(fileOf(stored))) {
      return stored;
    }
    try {
      Path incoming = Files.createDirectories(folder).resolve("incoming");
      // From a stream, so that the copy does not inherit the jar's permissions.
      try (InputStream in = Files.newInputStream(jar.file())) {
        Files.copy(in, incoming, StandardCopyOption.REPLACE_EXISTING);
      }
      sync(incoming);
      Files.move(incoming, fileOf(stored), StandardCopyOption.ATOMIC_MOVE);
      sync(folder);
      sync(folder.resolve(".."));
      return stored;
    } catch (IOException e) {
      throw new RejectedJarException(
          jar.title() + " cannot be saved in " + folder + ": " + e.getMessage() + ".");
    }
  }

  /** Reads a stored jar, and checks it against its digest and the trust policy. */
  public PluginJar read(String bundle, Source.Stored stored, TrustPolicy trust)
      throws RejectedJarException {
    String displayName = "This server's copy of " + bundle;
    PluginJar jar = PluginJar.read(fileOf(stored), displayName);
    if (!jar.sha256().equals(stored.sha256())) {
      throw new RejectedJarException(displayName + " was changed after it was installed.");
    }
    trust.check(jar, displayName);
    return jar;
  }

  /** Deletes the jars that the index does not name. */
  public void deleteUnused() throws IOException {
    if (Files.notExists(folder)) {
      return;
    }
    Set<Path> used = new HashSet<>(Set.of(index));
    // From the file: a save that reported a failure may still have replaced it.
    Collection<PluginState> saved = readIndex().values();
    for (Source source :
        Stream.concat(saved.stream(), states().stream()).flatMap(PluginState::sources).toList()) {
      if (source instanceof Source.Stored stored) {
        used.add(fileOf(stored));
      }
    }
    try (Stream<Path> files = Files.list(folder)) {
      for (Path file : files.filter(each -> !used.contains(each)).toList()) {
        Files.delete(file);
      }
    }
  }

  private Path fileOf(Source.Stored stored) {
    return folder.resolve(stored.sha256() + ".jar");
  }

  private static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
