package io.stillpoint.engine.rollouts;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.LocalJars;
import io.stillpoint.engine.deployment.Metadata;
import io.stillpoint.engine.deployment.MetadataCollection;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Keeps the jars of plugins in parts in the metadata store, and copies them from and to the {@link
 * LocalJars}. The signed record names the digests, so the parts need no signature.
 *
 * <p>Methods block. They fail as {@link Metadata} does, or with {@link AdminException}.
 * Thread-safe.
 */
@Component(service = JarRepository.class)
public final class JarRepository {
  /**
   * Has the size of each jar in bytes, as decimal text, because listing the parts would read them
   * all.
   */
  private static final MetadataCollection JARS = MetadataCollection.JARS;

  private static final MetadataCollection PARTS = MetadataCollection.JAR_PARTS;
  private static final int PART_BYTES = 256 << 10;
  private static final int MAX_PARTS = LocalJars.MAX_SHARED_BYTES / PART_BYTES;

  private final Metadata metadata;
  private volatile @Nullable LocalJars local;

  @Activate
  public JarRepository(@Reference Metadata metadata) {
    this.metadata = metadata;
  }

  /** Sets this server's jars, or null while the plugins bundle is stopped. */
  void setLocal(@Nullable LocalJars local) {
    this.local = local;
  }

  /** Returns the digest of a declaration's jar, if it has one. */
  static Optional<String> digestOf(Declaration declaration) {
    return declaration instanceof Declaration.Plugin plugin
            && plugin.origin() == Declaration.Plugin.Origin.JAR
        ? Optional.of(plugin.sha256())
        : Optional.empty();
  }

  /**
   * Copies a jar to the metadata store if this server has it, and so replaces any damaged parts.
   */
  void publish(String digest) {
    if (!isLocal(digest)) {
      return;
    }
    boolean isNew = metadata.get(JARS, digest).isEmpty();
    metadata.put(JARS, digest, Bytes.utf8(Long.toString(localSize(digest))));
    try (InputStream in = requireLocal().open(digest)) {
      int part = 0;
      byte[] bytes;
      do {
        bytes = in.readNBytes(PART_BYTES);
        String key = partKey(digest, part++);
        if (!isNew || !createPart(key, Bytes.wrap(bytes))) {
          metadata.put(PARTS, key, Bytes.wrap(bytes));
        }
      } while (bytes.length == PART_BYTES);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private long localSize(String digest) {
    try (InputStream in = requireLocal().open(digest)) {
      return in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Takes one round trip, where a put takes two. Returns false if the part exists. */
  private boolean createPart(String key, Bytes bytes) {
    try {
      metadata.replace(PARTS, key, Optional.empty(), bytes);
      return true;
    } catch (StaleRevisionException e) {
      return false;
    }
  }

  /** Returns whether this server has a jar that is missing or altered in the metadata store. */
  boolean canRepair(String digest) {
    if (!isLocal(digest)) {
      return false;
    }
    try (InputStream in = requireLocal().open(digest)) {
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

  /** Copies a jar from the metadata store, unless this server has it. */
  void fetch(String digest) {
    try {
      if (!isLocal(digest) && !requireLocal().add(out -> download(digest, out)).equals(digest)) {
        throw new AdminException(
            "The jar with the SHA-256 "
                + digest
                + " is incomplete or altered in the metadata store. Install it again, or run recover on a server that has it.");
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private void download(String digest, OutputStream out) throws IOException {
    int part = 0;
    Bytes bytes;
    do {
      bytes = readPart(digest, part++);
      out.write(bytes.array());
    } while (bytes.length() == PART_BYTES && part < MAX_PARTS);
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

  private boolean isLocal(String digest) {
    try {
      return local != null && requireLocal().has(digest);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  private LocalJars requireLocal() {
    return Optional.ofNullable(local)
        .orElseThrow(() -> new AdminException("The plugin manager is not running."));
  }

  private static String partKey(String digest, int part) {
    return digest + "/" + part;
  }

  private static AdminException failure(IOException cause) {
    return new AdminException("Cannot read or write this server's copy of a jar: " + cause);
  }
}
