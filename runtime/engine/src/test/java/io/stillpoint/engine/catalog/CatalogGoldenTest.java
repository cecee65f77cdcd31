package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.Golden.ACCOUNT;
import static io.stillpoint.engine.codec.Golden.TABLE;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.format.table.TableDocument;
import io.stillpoint.protocol.json.Json;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class CatalogGoldenTest {

  @Test
  void tableDocument() {
    assertSameBytes("table-definition.json", TABLE, TableDocument::decode, TableDocument::encode);
  }

  @Test
  void tableRegistration() {
    assertSameBytes(
        "table-registration.json",
        new TableRegistration(ACCOUNT, "Music", TABLE_ID, "left", 3, 7),
        stored -> TableRegistration.decode(stored, 7),
        TableRegistration::encode);
  }

  @Test
  void swapRecord() {
    var copying =
        new SwapRecord.Member(
            "Music", TABLE_ID, "left", "right", SwapPhase.COPYING, Bytes.utf8("p"));
    assertSameBytes(
        "swap-record.json",
        new SwapRecord(
            "s1",
            ACCOUNT,
            List.of(copying),
            SwapRecord.State.MOVING,
            1,
            day(1),
            day(2),
            Optional.of("why"),
            Optional.of("busy"),
            Optional.of("t1"),
            7),
        stored -> SwapRecord.decode(stored, 7),
        SwapRecord::encode);
  }

  @Test
  void tableIntent() {
    assertSameBytes(
        "table-intent.json",
        new TableIntent("k", TableIntent.Kind.DELETE, TABLE, "left", day(2), null, null),
        stored -> intent("DeleteTable", stored),
        TableIntent::payload);
    Json.Obj request = new Json.Obj(Map.of("TableName", new Json.Str("Music")));
    var update = new TableIntent.Update("UpdateTimeToLive", request, 4);
    assertSameBytes(
        "table-intent.update.json",
        new TableIntent("k", TableIntent.Kind.UPDATE, TABLE, "left", day(2), update, null),
        stored -> intent("UpdateTable", stored),
        TableIntent::payload);
  }

  private static TableIntent intent(String kind, Bytes payload) {
    return TableIntent.of(new Intent("k", "scope", kind, payload, true, Bytes.EMPTY));
  }

  @Test
  void writeNotice() {
    assertSameBytes(
        "write-notice.json", new NoticeEntry(List.of(TABLE_ID), List.of()), NoticeEntry.CODEC);
  }

  @Test
  void closedWriteNotice() {
    assertSameBytes(
        "write-notice.closed.json",
        new NoticeEntry(
            List.of(TABLE_ID), List.of(new NoticeEntry.Closure(TABLE_ID, Long.MIN_VALUE))),
        NoticeEntry.CODEC);
  }
}
