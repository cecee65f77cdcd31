package io.stillpoint.mongodb.storage;

import io.stillpoint.api.bytes.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.bson.BsonDocument;

/** Splits writes into chunks that each fit in one command, which MongoDB limits to 16 MiB. */
final class WriteChunks {
  private static final long MAX_BYTES = 4 << 20;
  private static final int MAX_STATEMENTS = 2_000;

  private final List<List<BsonDocument>> chunks = new ArrayList<>();
  private List<BsonDocument> current = new ArrayList<>();
  private long bytes;

  WriteChunks() {
    chunks.add(current);
  }

  /** Adds a statement or document that contains the value once and the ID at most twice. */
  void add(BsonDocument statement, String id, Bytes value) {
    long size = 2L * id.length() + value.length();
    if (!current.isEmpty() && (bytes + size > MAX_BYTES || current.size() == MAX_STATEMENTS)) {
      current = new ArrayList<>();
      chunks.add(current);
      bytes = 0;
    }
    current.add(statement);
    bytes += size;
  }

  /** Returns the chunks. If nothing was added, there is one empty chunk. */
  List<List<BsonDocument>> list() {
    return chunks;
  }
}
