package io.stillpoint.backup.continuous;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.EntryKey;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonWriter;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/**
 * What the archiver keeps in a table's {@link ArchiveCheckpoint}.
 *
 * @param archive the manifest, which is committed here before it is published to the store
 * @param store the configured location of the store
 * @param server the server that ran the last pass
 * @param cursor where the base copy resumes, or null for the beginning
 */
record ArchiverState(Archive archive, String store, String server, @Nullable EntryKey cursor) {
  Bytes encode() {
    JsonWriter out = new JsonWriter().object().member("store", store).member("server", server);
    out.member("cursor", cursor == null ? "" : cursor.joined().hex());
    return archive.write(out.name("archive")).endObject().toBytes();
  }

  static ArchiverState decode(Bytes json) {
    JsonFields in = JsonFields.parse(json);
    Bytes cursor = Bytes.wrap(HexFormat.of().parseHex(in.text("cursor")));
    return new ArchiverState(
        Archive.read(in.child("archive")),
        in.text("store"),
        in.text("server"),
        cursor.isEmpty() ? null : EntryKey.split(cursor));
  }
}
