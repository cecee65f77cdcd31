package io.stillpoint.engine.backup.files;

import io.airlift.compress.zstd.ZstdInputStream;
import io.stillpoint.engine.backup.store.BackupException;
import io.stillpoint.protocol.error.Throwables;
import io.stillpoint.protocol.model.ImportFormat;
import io.stillpoint.protocol.model.StoredItem;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decompresses and parses one file. Adds the file name and line number to every error. */
abstract class FileItems implements ItemSource.Items {
  private static final Logger LOG = LoggerFactory.getLogger(FileItems.class);

  private final String key;
  private final ImportFormat.Compression compression;
  private InputStream in;
  private @Nullable ItemParser parser;
  private long count;

  /** Takes ownership of the stream. */
  FileItems(String key, InputStream in, ImportFormat.Compression compression) {
    this.key = key;
    this.in = in;
    this.compression = compression;
  }

  abstract ItemParser createParser(InputStream uncompressed) throws IOException;

  /** Throws if the table cannot hold the item. */
  abstract void validate(StoredItem item);

  /** Checks the file after its last item. */
  abstract void finish(long items) throws IOException;

  @Override
  public final @Nullable StoredItem next() {
    try {
      if (parser == null) {
        in = decompress();
        parser = createParser(in);
      }
      StoredItem item = parser.next();
      if (item == null) {
        finish(count);
      } else {
        validate(item);
        count++;
      }
      return item;
    } catch (IOException | RuntimeException e) {
      // The CSV library wraps the failures of its input.
      Throwable cause =
          e instanceof BackupException || !(e.getCause() instanceof BackupException)
              ? e
              : e.getCause();
      throw cause instanceof BackupException known
          ? known
          : new BackupException(
              key + ", line " + (parser == null ? 1 : parser.line()) + ": " + describe(e), e);
    }
  }

  private static String describe(Exception e) {
    if (e instanceof CharacterCodingException || e.getCause() instanceof CharacterCodingException) {
      return "this or a later line is not valid UTF-8";
    }
    return e instanceof EOFException ? "the file is truncated" : Throwables.message(e);
  }

  private InputStream decompress() throws IOException {
    return switch (compression) {
      case NONE -> in;
      case GZIP -> new StrictGzipInputStream(in);
      case ZSTD -> new ZstdInputStream(new ZstdFrameInputStream(in));
    };
  }

  @Override
  public final void close() {
    try {
      in.close();
    } catch (IOException e) {
      LOG.debug("Cannot close {}", key, e);
    }
  }
}
