package io.stillpoint.backup.files;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.backup.store.BackupException;
import io.stillpoint.backup.store.BackupStore;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.List;
import java.util.Optional;

/**
 * Lists the files of a backup or export. It is written last, so its presence means that they are
 * complete (BKP-1).
 */
public record Manifest(BackupInfo info, List<DataFile> files) {
  public static final String FILE = "stillpoint-manifest.json";
  private static final int VERSION = 1;
  private static final int TRAILER_BYTES = trailer(Bytes.EMPTY).length();

  /**
   * Describes one gzip file of JSON lines. The checksums are hexadecimal and cover the compressed
   * bytes.
   *
   * @param path relative to the manifest's folder
   */
  public record DataFile(String path, long items, int size, String sha256, String md5) {}

  public Manifest {
    files = List.copyOf(files);
  }

  /** Encodes a JSON object whose last member is the SHA-256 of all preceding bytes. */
  public Bytes encode() {
    JsonWriter out =
        info.write(new JsonWriter().object().member("formatVersion", VERSION))
            .name("files")
            .array();
    for (DataFile file : files) {
      out.object()
          .member("path", file.path())
          .member("items", file.items())
          .member("size", file.size())
          .member("sha256", file.sha256())
          .member("md5", file.md5())
          .endObject();
    }
    Bytes body = out.endArray().toBytes();
    return body.concat(trailer(body));
  }

  private static Bytes trailer(Bytes body) {
    return Bytes.utf8(",\"sha256\":\"" + Digests.sha256(body) + "\"}\n");
  }

  /**
   * Reads a manifest, or returns empty if the key is absent.
   *
   * @throws BackupException if the manifest is damaged or has an unknown version
   */
  public static Optional<Manifest> read(BackupStore store, String key) {
    try {
      return store.get(key).map(Manifest::decode);
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new BackupException(
          "The manifest " + key + " cannot be used: " + e.getMessage() + ".", e);
    }
  }

  private static Manifest decode(Bytes json) {
    JsonFields in = JsonFields.parse(json);
    long version = in.number("formatVersion");
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "it has format version "
              + version
              + ", but this server reads version "
              + VERSION
              + ". Use a newer Stillpoint");
    }
    Bytes body = json.slice(0, Math.max(0, json.length() - TRAILER_BYTES));
    if (!json.equals(body.concat(trailer(body)))) {
      throw new IllegalArgumentException("its checksum does not match");
    }
    return new Manifest(
        BackupInfo.read(in),
        in.children("files").stream()
            .map(
                file ->
                    new DataFile(
                        BackupStore.requireInside(file.text("path")),
                        file.number("items"),
                        Math.toIntExact(file.number("size")),
                        file.text("sha256"),
                        file.text("md5")))
            .toList());
  }
}
