package io.stillpoint.backup.continuous;

import static io.stillpoint.engine.codec.FieldType.HEX_KEY;
import static io.stillpoint.engine.codec.FieldType.INT;
import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;
import static io.stillpoint.engine.codec.FieldType.objectOf;

import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.backup.files.BackupInfo;
import io.stillpoint.engine.changelog.Bookmark;
import io.stillpoint.engine.changelog.Chunk;
import io.stillpoint.engine.codec.Layout;
import io.stillpoint.engine.codec.RecordCodec;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The checkpoint of a {@link LoggedCopy}. It passes through the states in their order. */
sealed interface CopyState {
  String BASE_CHAIN = "staging/base/";
  String LOG_CHAIN = "staging/log/";

  RecordCodec<CopyState> CODEC =
      RecordCodec.json(
          "backup checkpoint",
          fields -> {
            Items items =
                fields.optional(
                    "items",
                    objectOf(Items.LAYOUT),
                    state -> state instanceof Items it ? it : null);
            Changes changes =
                fields.optional(
                    "changes",
                    objectOf(Changes.LAYOUT),
                    state -> state instanceof Changes it ? it : null);
            Merge merge =
                fields.optional(
                    "merge",
                    objectOf(Merge.LAYOUT),
                    state -> state instanceof Merge it ? it : null);
            return Stream.<CopyState>of(items, changes, merge)
                .filter(Objects::nonNull)
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("it has no state"));
          });

  /**
   * The part of the log that the copy still needs, and the means to tell that it is intact.
   *
   * @param token the value of the job's pin
   * @param firstChunk the first chunk that has not been staged
   * @param end the end of the log after the last page of items was read
   * @param timeline the timeline of the instance at that moment, or null if it had none
   */
  record Pinned(
      String token, long firstChunk, Bookmark end, String instance, @Nullable String timeline) {
    private static final Layout<Bookmark> BOOKMARK =
        fields ->
            new Bookmark(
                fields.required("position", LONG, Bookmark::position),
                fields.required("nonce", INT, Bookmark::nonce));
    private static final Layout<Pinned> LAYOUT =
        fields ->
            new Pinned(
                fields.required("token", TEXT, Pinned::token),
                fields.required("firstChunk", LONG, Pinned::firstChunk),
                fields.required("end", objectOf(BOOKMARK), Pinned::end),
                fields.required("instance", TEXT, Pinned::instance),
                fields.optional("timeline", TEXT, Pinned::timeline));

    long endChunk() {
      return Chunk.numberAt(end.position());
    }

    Pinned from(long chunk) {
      return new Pinned(token, chunk, end, instance, timeline);
    }
  }

  /**
   * The items are being staged.
   *
   * @param cursor where the scan continues, or null at its start
   * @param scanOrderSince identifies the scan order in which the cursor is valid
   */
  record Items(Pinned pinned, FileChain base, @Nullable EntryKey cursor, long scanOrderSince)
      implements CopyState {
    private static final Layout<Items> LAYOUT =
        fields ->
            new Items(
                fields.inline(Pinned.LAYOUT, Items::pinned),
                fields.required("base", objectOf(FileChain.layout(BASE_CHAIN)), Items::base),
                fields.optional("cursor", HEX_KEY, Items::cursor),
                fields.required("scanOrderSince", LONG, Items::scanOrderSince));
  }

  /**
   * The staged files of a copy whose instant is fixed.
   *
   * @param info describes the backup, but without its size
   */
  record Staged(BackupInfo info, FileChain base, FileChain log) {
    private static final Layout<Staged> LAYOUT =
        fields ->
            new Staged(
                fields.required("info", objectOf(BackupInfo.LAYOUT), Staged::info),
                fields.required("base", objectOf(FileChain.layout(BASE_CHAIN)), Staged::base),
                fields.required("log", objectOf(FileChain.layout(LOG_CHAIN)), Staged::log));
  }

  /**
   * The changes that were made during the scan are being staged.
   *
   * @param awaited a log time after all of them, or null once they are in the pinned part of the
   *     log
   */
  record Changes(Pinned pinned, Staged staged, @Nullable Long awaited) implements CopyState {
    private static final Layout<Changes> LAYOUT =
        fields ->
            new Changes(
                fields.inline(Pinned.LAYOUT, Changes::pinned),
                fields.inline(Staged.LAYOUT, Changes::staged),
                fields.optional("awaited", LONG, Changes::awaited));
  }

  /**
   * The last version of each item is being written to the data files.
   *
   * @param parts the number of staged files that have been merged
   * @param manifest the key of a manifest with their data files, or null before the first
   */
  record Merge(Staged staged, int parts, @Nullable String manifest) implements CopyState {
    private static final Layout<Merge> LAYOUT =
        fields ->
            new Merge(
                fields.inline(Staged.LAYOUT, Merge::staged),
                fields.required("parts", INT, Merge::parts),
                fields.optional("manifest", TEXT, Merge::manifest));
  }
}
