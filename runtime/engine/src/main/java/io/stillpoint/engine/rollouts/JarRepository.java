package io.stillpoint.engine.rollouts;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import io.stillpoint.engine.deployment.ServerFolder;
import io.stillpoint.support.config.DurableFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Keeps the jars of plugins by digest: in parts in the metadata store, and whole in a local folder.
 * The signed record names the digests, so the parts need no signature.
 *
 * <p>Methods block. They fail as {@link Metadata} does, or with {@link AdminException}. One thread
 * at a time may use the local folder.
 */
record JarRepository(Metadata metadata, Path folder) {
  /** Has one small row for each jar, because listing the parts would read them all. */
  private static final MetadataCollection JARS = MetadataCollection.JARS;

  private static final MetadataCollection PARTS = MetadataCollection.JAR_PARTS;
  private static final int PART_BYTES = 256 << 10;
  private static final int MAX_PARTS = 1_024;

  static JarRepository of(ServerFolder data, Metadata metadata) {
    return new JarRepository(metadata, data.resolve("data/deployment/jars").toAbsolutePath());
  }

  /** Returns the digest of a declaration's jar, if it has one. */
  static Optional<String> digestOf(Declaration declaration) {
    return declaration instanceof Declaration.Plugin plugin
            && plugin.origin() == Declaration.Plugin.Origin.JAR
        ? Optional.of(plugin.sha256())
        : Optional.empty();
  }

  /** Copies a jar to the local folder. */
  void add(Path jar) {
    try {
      if (Files.size(jar) > (long) MAX_PARTS * PART_BYTES) {
        throw new AdminException(
            "A jar for all servers may have at most 256 MiB. Use --local on each server.");
      }
      keep(Files.copy(jar, temporary(), StandardCopyOption.REPLACE_EXISTING));
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * Copies a jar to the metadata store if this server has it, and so replaces any damaged parts.
   */
  void publish(String digest) {
    if (Files.notExists(file(digest))) {
      return;
    }
    metadata.put(JARS, digest, Bytes.utf8(digest));
    try (InputStream in = Files.newInputStream(file(digest))) {
      int part = 0;
      byte[] bytes;
      do {
        bytes = in.readNBytes(PART_BYTES);
        metadata.put(PARTS, partKey(digest, part++), Bytes.wrap(bytes));
      } while (bytes.length == PART_BYTES);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns whether this server has a jar that is missing or altered in the metadata store. */
  boolean canRepair(String digest) {
    if (Files.notExists(file(digest))) {
      return false;
    }
    try (InputStream in = Files.newInputStream(file(digest))) {
      int part = 0;
      Bytes bytes;
      do {
        bytes = Bytes.wrap(in.readNBytes(PART_BYTES));
        if (!bytes.equals(readPart(digest, part++))) {
          return true;
        }
      } while (bytes.length() == PART_BYTES);
      return false;
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private Bytes readPart(String digest, int part) {
    return metadata.get(PARTS, partKey(digest, part)).map(VersionedRow::value).orElse(Bytes.EMPTY);
  }

  /** Returns the local file of a jar, which it first fetches if necessary. */
  Path fetch(String digest) {
    try {
      if (Files.notExists(file(digest)) && !keep(download(digest)).equals(digest)) {
        throw new AdminException(
            "The jar with the SHA-256 "
                + digest
                + " is incomplete or altered in the metadata store. Install it again, or run recover on a server that has it.");
      }
      return file(digest);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private Path download(String digest) throws IOException {
    Path copy = temporary();
    try (OutputStream out = Files.newOutputStream(copy)) {
      int part = 0;
      Bytes bytes;
      do {
        bytes = readPart(digest, part++);
        out.write(bytes.array());
      } while (bytes.length() == PART_BYTES && part < MAX_PARTS);
    }
    return copy;
  }

  /** Syncs a file, names it after its digest, and returns that. */
  private String keep(Path temporary) throws IOException {
    try (FileChannel written = FileChannel.open(temporary, StandardOpenOption.WRITE)) {
      written.force(true);
    }
    String digest = DurableFiles.sha256(temporary);
    Files.move(temporary, file(digest), StandardCopyOption.ATOMIC_MOVE);
    return digest;
  }

  /** Deletes the local jars that none of the declarations names. */
  void retainLocally(Collection<Declaration> needed) {
    List<Path> kept = digests(needed).stream().map(this::file).toList();
    try (Stream<Path> files = Files.list(Files.createDirectories(folder))) {
      for (Path file : files.filter(each -> !kept.contains(each)).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /**
   * Deletes the stored jars that are not needed. A rollout names its jar before it publishes it.
   */
  void retainInStore(Supplier<Collection<Declaration>> needed) {
    for (String digest : metadata.list(JARS, "", VersionedRow::key)) {
      if (!digests(needed.get()).contains(digest)) {
        delete(digest);
      }
    }
  }

  /** Deletes the last part first, so that another attempt finds the remaining ones. */
  private void delete(String digest) {
    int parts = 0;
    while (metadata.get(PARTS, partKey(digest, parts)).isPresent()) {
      parts++;
    }
    for (int part = parts - 1; part >= 0; part--) {
      metadata.delete(PARTS, partKey(digest, part));
    }
    metadata.delete(JARS, digest);
  }

  static List<String> digests(Collection<Declaration> declarations) {
    return declarations.stream().flatMap(each -> digestOf(each).stream()).distinct().toList();
  }

  private Path temporary() throws IOException {
    return Files.createDirectories(folder).resolve("incoming");
  }

  private Path file(String digest) {
    return folder.resolve(digest + ".jar");
  }

  private static String partKey(String digest, int part) {
    return digest + "/" + part;
  }

  private AdminException failure(IOException cause) {
    return new AdminException("Cannot keep a jar in " + folder + ": " + cause);
  }
}
