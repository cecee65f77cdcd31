package io.stillpoint.plugins.jar;

import io.stillpoint.support.config.DurableFiles;
import io.stillpoint.support.config.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * The folder {@code data/plugins}, from which a server loads its declared and pinned plugins before
 * it can reach the metadata store. It holds jars named after their digests, and one index. A jar is
 * synced before the index names it, and replacing the index commits a change.
 *
 * <p>Any thread may read, and add jars. One thread at a time may save states, and {@link
 * #deleteUnused} must run alone.
 */
public final class PluginStore {
  private static final String FOLDER = "data/plugins";
  private static final String INDEX = "index";

  private final Path folder;
  private final Path index;
  private volatile Map<String, PluginState> states;

  /** The jars that the current change has written, so that it need not hash them again. */
  private final Set<Source.Stored> justWritten = ConcurrentHashMap.newKeySet();

  /** The bytes of a jar. */
  @FunctionalInterface
  public interface Content {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Reads the store of a data folder. Creates nothing. */
  public PluginStore(Path dataFolder) throws IOException {
    folder = dataFolder.resolve(FOLDER);
    index = folder.resolve(INDEX);
    states = readIndex();
  }

  /** Deletes an index that cannot be decoded. The server then applies its declarations again. */
  public static void discardIfDamaged(Path dataFolder) throws IOException {
    try {
      var _ = new PluginStore(dataFolder);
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
      return add(out -> Files.copy(jar.file(), out));
    } catch (IOException e) {
      throw new RejectedJarException(
          jar.title() + " cannot be saved in " + folder + ": " + e.getMessage() + ".");
    }
  }

  /** Writes a jar into the store, and computes its digest on the way. Checks nothing. */
  public Source.Stored add(Content content) throws IOException {
    Path incoming = Files.createDirectories(folder).resolve("incoming-" + UUID.randomUUID());
    MessageDigest digest = newDigest();
    try (OutputStream out = new DigestOutputStream(Files.newOutputStream(incoming), digest)) {
      content.writeTo(out);
    }
    Source.Stored stored = new Source.Stored(HexFormat.of().formatHex(digest.digest()));
    Platform.sync(incoming);
    Files.move(incoming, fileOf(stored), StandardCopyOption.ATOMIC_MOVE);
    Platform.sync(folder);
    Platform.sync(folder.resolve(".."));
    justWritten.add(stored);
    return stored;
  }

  /** Returns whether the store has a jar, and its content matches its digest. */
  public boolean isIntact(Source.Stored stored) throws IOException {
    return Files.exists(fileOf(stored))
        && (justWritten.contains(stored)
            || DurableFiles.sha256(fileOf(stored)).equals(stored.sha256()));
  }

  public InputStream open(Source.Stored stored) throws IOException {
    return Files.newInputStream(fileOf(stored));
  }

  /** Reads the stored jar of a bundle, and checks it against its digest and the trust policy. */
  public PluginJar read(String bundle, Source.Stored stored, TrustPolicy trust)
      throws RejectedJarException {
    return readAs("This server's copy of " + bundle, stored, trust);
  }

  /** Like {@link #read}, with another name for the jar in error messages. */
  public PluginJar readAs(String displayName, Source.Stored stored, TrustPolicy trust)
      throws RejectedJarException {
    PluginJar jar =
        justWritten.contains(stored)
            ? PluginJar.read(fileOf(stored), stored.sha256(), displayName)
            : PluginJar.read(fileOf(stored), displayName);
    if (!jar.sha256().equals(stored.sha256())) {
      throw new RejectedJarException(displayName + " was changed after it was installed.");
    }
    trust.check(jar, displayName);
    return jar;
  }

  /** Ends a change: deletes the jars that neither the index nor the given digests name. */
  public void deleteUnused(Set<String> needed) throws IOException {
    justWritten.clear();
    if (Files.notExists(folder)) {
      return;
    }
    Set<Path> used = new HashSet<>(Set.of(index));
    needed.forEach(digest -> used.add(fileOf(new Source.Stored(digest))));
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

  Path fileOf(Source.Stored stored) {
    return folder.resolve(stored.sha256() + ".jar");
  }

  private static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("the Java platform must support SHA-256", e);
    }
  }
}
