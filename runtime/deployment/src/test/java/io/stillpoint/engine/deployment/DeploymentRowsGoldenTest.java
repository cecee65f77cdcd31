package io.stillpoint.engine.deployment;

import static io.stillpoint.engine.codec.Golden.ACCOUNT;
import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;

import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.admin.Usage;
import io.stillpoint.format.table.DataFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-12")
class DeploymentRowsGoldenTest {

  @Test
  void serverReport() {
    var instances = Map.of("left", ServerRegistry.Reach.SERVING, "*", ServerRegistry.Reach.NONE);
    var full =
        new ServerDetails(
            "h",
            "http://h:8000",
            "0.1.0",
            1,
            false,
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
        new ServerRegistry.Report("s1", day(1), instances, Map.of(), full),
        ServerRegistry.codec("s1"));
  }

  @Test
  void timeOfDeletions() {
    assertSameBytes(
        "deletion-time.json", new DeletionClock.Saved(day(2), day(1)), DeletionClock.Saved.CODEC);
  }

  @Test
  void knownDatabasesWithIdentityOfStore() {
    StoreIdentity store =
        new StoreIdentity(
            DataFormat.ORIGINAL, "d2", List.of("m1"), Set.of("d1"), Map.of("main", "d0"));
    assertSameBytes(
        "known-databases.json",
        new KnownDatabases.Facts("main", store, Map.of("main", "db"), Set.of("main")),
        KnownDatabases.Facts.CODEC::decode,
        KnownDatabases.Facts.CODEC::encode);
  }

  @Test
  void identityOfStoreHasNumberOfDataFormat() {
    StoreIdentity store =
        new StoreIdentity(DataFormat.ORIGINAL, "d", List.of(), Set.of(), Map.of());
    assertSameBytes("store-identity-1.json", store, StoreIdentity.CODEC);
    assertSameBytes(
        "store-identity-2.json", store.raisedTo(DataFormat.CHECKSUMS), StoreIdentity.CODEC);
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
  void folderPlace() {
    assertSameBytes(
        "folder-place.json", new FolderPlace("/srv/data", "(dev=1,ino=2)"), FolderPlace.CODEC);
  }
}
