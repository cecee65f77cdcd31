package io.stillpoint.engine.catalog;

import static io.stillpoint.engine.codec.Golden.ACCOUNT;
import static io.stillpoint.engine.codec.Golden.TABLE;
import static io.stillpoint.engine.codec.Golden.TABLE_ID;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Intent;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.SwapPhase;
import io.stillpoint.engine.admin.Usage;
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
            7),
        stored -> SwapRecord.decode(stored, 7),
        SwapRecord::encode);
  }

  @Test
  void tableIntent() {
    assertSameBytes(
        "table-intent.json",
        new TableIntent("k", TableIntent.Kind.DELETE, TABLE, "left", day(2), null),
        stored -> intent("DeleteTable", stored),
        TableIntent::payload);
    Json.Obj request = new Json.Obj(Map.of("TableName", new Json.Str("Music")));
    var update = new TableIntent.Update("UpdateTimeToLive", request, 4);
    assertSameBytes(
        "table-intent.update.json",
        new TableIntent("k", TableIntent.Kind.UPDATE, TABLE, "left", day(2), update),
        stored -> intent("UpdateTable", stored),
        TableIntent::payload);
  }

  private static TableIntent intent(String kind, Bytes payload) {
    return TableIntent.of(new Intent("k", "scope", kind, payload, true, Bytes.EMPTY));
  }

  @Test
  void serverReport() {
    var instances = Map.of("left", ServerRegistry.Reach.SERVING, "*", ServerRegistry.Reach.NONE);
    var full =
        new ServerDetails(
            "h",
            "http://h:8000",
            "0.1.0",
            Map.of("a", "1.0", "b", "2.0"),
            "WARN",
            List.of("k1"),
            new Servers.Activity(
                List.of(new Servers.Finding("disk", false, "full")),
                Map.of("default", "1f"),
                2.5,
                List.of(new Usage.Traffic(ACCOUNT, "Music", 2.5, 1, 0.5, 0, 0.01)),
                List.of()));
    assertSameBytes(
        "server-report.json",
        new ServerRegistry.Report("s1", day(1), instances, full),
        ServerRegistry.codec("s1"));
  }

  @Test
  void moveMarker() {
    assertSameBytes(
        "move-marker.json",
        new MoveMarker(MoveMarker.State.LEAVING, "right", "store-2", 7),
        stored -> MoveMarker.decode(new VersionedRow("store", "move", 7, stored)),
        MoveMarker::encode);
  }

  @Test
  void writeNotice() {
    assertSameBytes("write-notice.json", List.of(TABLE_ID), NoticeBoard.CODEC);
  }
}
