package io.stillpoint.console.web;

import io.stillpoint.engine.admin.AdminException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Receives one jar into a file. It arrives in small parts, so that no request needs a long deadline
 * or a large body, here or in a proxy. Not thread-safe.
 */
final class JarUpload {
  static final long MAX_BYTES = 256L << 20;
  private static final int MAX_NAME_LENGTH = 100;
  private static final int BUFFER_BYTES = 1 << 16;

  private final String id = UUID.randomUUID().toString();
  private final MessageDigest digest = Sessions.sha256();
  private final Path file;
  private long missingBytes;
  private @Nullable String sha256;

  /** Starts an upload in a subfolder of its own. */
  JarUpload(Path folder, String name, long size) {
    if (size < 1 || size > MAX_BYTES) {
      throw new HttpException(413, "A jar must have from 1 byte to " + (MAX_BYTES >> 20) + " MiB.");
    }
    // The name only labels messages, so it need not be kept exactly.
    String safe = name.replaceAll("[^\\w.-]|^\\.|^$", "_");
    file = folder.resolve(id).resolve(safe.substring(0, Math.min(safe.length(), MAX_NAME_LENGTH)));
    missingBytes = size;
    try {
      Files.createDirectories(file.getParent());
      Files.createFile(file);
    } catch (IOException e) {
      throw failure(e);
    }
  }

  String id() {
    return id;
  }

  /** Appends a part, up to the announced size. After a failure, the upload must be deleted. */
  void append(InputStream part) {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (OutputStream out = Files.newOutputStream(file, StandardOpenOption.APPEND)) {
      for (int read = part.read(buffer); read >= 0; read = part.read(buffer)) {
        if (read > missingBytes) {
          throw new HttpException(413, "The upload is larger than announced.");
        }
        out.write(buffer, 0, read);
        digest.update(buffer, 0, read);
        missingBytes -= read;
      }
    } catch (IOException e) {
      throw failure(e);
    }
  }

  /** Returns the absolute path of the complete jar. */
  Path file() {
    if (missingBytes > 0) {
      throw new HttpException(400, "The upload is incomplete. Upload the jar again.");
    }
    return file.toAbsolutePath();
  }

  /** Returns the digest of the complete jar in hexadecimal. */
  String sha256() {
    if (sha256 == null) {
      sha256 = HexFormat.of().formatHex(digest.digest());
    }
    return sha256;
  }

  /** Returns whether the digest was taken, which the audit trail needs before the jar may run. */
  boolean isInspected() {
    return sha256 != null;
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
      Files.deleteIfExists(file.getParent());
    } catch (IOException e) {
      // The next server start deletes it.
    }
  }

  private static AdminException failure(IOException cause) {
    return new AdminException("The upload failed: " + cause);
  }
}
