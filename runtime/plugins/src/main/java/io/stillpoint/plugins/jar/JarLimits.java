package io.stillpoint.plugins.jar;

import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Locale;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;

/**
 * Limits the parts of a jar that the JDK and the framework hold in memory, so that no jar can
 * exhaust the heap. Everything else is streamed.
 */
final class JarLimits {
  static final int MIB = 1 << 20;

  /** Applies to a jar's table of contents, and to each class and component description. */
  private static final int MAX_IN_MEMORY_BYTES = 8 * MIB;

  /** Lower, because a parsed manifest or signature file can take 20 times its size. */
  private static final int MAX_MANIFEST_BYTES = 2 * MIB;

  /** The ZIP format's "end of central directory record" (PKWARE APPNOTE, section 4.3.16). */
  private static final int END_SIGNATURE = 0x06054b50;

  private static final int END_BYTES = 22;
  private static final int END_SIZE_OFFSET = 12;
  private static final int MAX_COMMENT_BYTES = 0xffff;

  private JarLimits() {}

  /** Signals an intact jar that exceeds a limit. */
  static final class ExceededException extends IOException {
    private static final long serialVersionUID = 1L;

    ExceededException(String part, long limit) {
      super(part + " takes more than " + limit / MIB + " MiB, which is the limit");
    }
  }

  /** Opens a jar whose table of contents, manifest and signatures are within the limit. */
  static JarFile open(Path file) throws IOException {
    requireSmallDirectory(file);
    try (ZipFile zip = new ZipFile(file.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        String name = entry.getName().toUpperCase(Locale.ROOT);
        if (name.startsWith("META-INF/") && TrustPolicy.isSignature(name)) {
          var _ = read(zip, entry, MAX_MANIFEST_BYTES);
        }
      }
    }
    return new JarFile(file.toFile(), false);
  }

  /** Reads the directory's size directly, because opening the file loads the whole directory. */
  private static void requireSmallDirectory(Path file) throws IOException {
    try (RandomAccessFile in = new RandomAccessFile(file.toFile(), "r")) {
      byte[] bytes = new byte[(int) Math.min(in.length(), END_BYTES + MAX_COMMENT_BYTES)];
      in.seek(in.length() - bytes.length);
      in.readFully(bytes);
      ByteBuffer tail = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
      for (int start = bytes.length - END_BYTES; start >= 0; start--) {
        if (tail.getInt(start) == END_SIGNATURE) {
          if (Integer.toUnsignedLong(tail.getInt(start + END_SIZE_OFFSET)) > MAX_IN_MEMORY_BYTES) {
            throw new ExceededException("its table of contents", MAX_IN_MEMORY_BYTES);
          }
          return;
        }
      }
    }
  }

  /** Reads a whole entry, without relying on the size that it declares. */
  static byte[] read(ZipFile zip, ZipEntry entry) throws IOException {
    return read(zip, entry, MAX_IN_MEMORY_BYTES);
  }

  private static byte[] read(ZipFile zip, ZipEntry entry, int limit) throws IOException {
    try (InputStream in = zip.getInputStream(entry)) {
      byte[] content = in.readNBytes(limit + 1);
      if (content.length > limit) {
        throw new ExceededException("its entry " + entry.getName(), limit);
      }
      if (content.length != entry.getSize()) {
        throw new ZipException("the entry " + entry.getName() + " is damaged");
      }
      return content;
    }
  }
}
