package io.stillpoint.engine.deployment;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.Servers;
import io.stillpoint.engine.deployment.ServerRegistry.Peer;
import io.stillpoint.engine.deployment.ServerRegistry.Report;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.format.table.DataFormat;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Starts servers on a deployment in a format that this version no longer writes. */
@Tag("RT-15")
@Tag("ci")
class FormatGateTest extends TimelineFixture {

  @ParameterizedTest
  @EnumSource(names = {"ORIGINAL", "CHECKSUMS"})
  void raisesFormatBeforeItServes(DataFormat format) {
    first.close();
    setFormat(home.database, format);
    list("peer", DataFormat.LATEST);

    start("first", extra).awaitServing();

    assertEquals(DataFormat.LATEST, storedFormat(), "[RT-15/format]");
  }

  @ParameterizedTest
  @EnumSource(names = {"ORIGINAL", "CHECKSUMS"})
  void servesNothingUntilSilentOlderServerIsDismissed(DataFormat readable) {
    first.close();
    setFormat(home.database, DataFormat.ORIGINAL);
    Report old = list("old", readable);

    Server server = start("new", extra);
    awaitWaitFor("old", server);
    ServerRegistry servers = server.deployment.servers;
    Duration silence = servers.others(deadline()).getFirst().silence().plusSeconds(20);
    await(
        "the older server has long been silent",
        () -> servers.others(deadline()).getFirst().silence().compareTo(silence) > 0);

    assertTrue(problems(server).contains("server:dismiss"), problems(server));
    assertFalse(server.backends.isServing(HOME), "[RT-15/older-server]");
    assertFalse(server.backends.isServing(EXTRA), "[RT-15/older-server]");
    assertEquals(DataFormat.ORIGINAL, storedFormat(), "[RT-15/older-server]");
    assertEquals(List.of(old), servers.others(deadline()).stream().map(Peer::report).toList());

    assertTrue(servers.dismiss(old, deadline()));
    server.awaitServing();
    assertEquals(DataFormat.LATEST, storedFormat());
  }

  @Test
  void upgradedServersDoNotWaitForEachOthersOldReports() {
    Server second = start("second", extra).awaitServing();
    List<String> ids = List.of(first.deployment.servers.id(), second.deployment.servers.id());
    first.close();
    second.close();
    setFormat(home.database, DataFormat.ORIGINAL);
    ids.forEach(id -> list(id, DataFormat.ORIGINAL));

    Server early = start("first", extra);
    awaitWaitFor(ids.getLast(), early);

    start("second", extra).awaitServing();
    early.awaitServing();
  }

  @Test
  void raisesFormatThatRollbackOfHomeHasLowered() throws IOException {
    TestBackend backup = outdatedCopy(home, HOME);
    setFormat(backup, DataFormat.ORIGINAL);
    first.close();
    home.database = backup;

    start("first", extra).awaitServing();

    assertEquals(DataFormat.LATEST, storedFormat(), "[RT-15/format]");
  }

  @Test
  void keepsLoweredFormatWhileOlderServerIsListed() {
    list("old", DataFormat.ORIGINAL);
    setFormat(home.database, DataFormat.ORIGINAL);

    first.deployment.verifier.refresh(deadline());

    awaitWaitFor("old", first);
    assertEquals(DataFormat.ORIGINAL, storedFormat());
  }

  private void awaitWaitFor(String id, Server server) {
    await(
        "[RT-15/older-server] the home waits for " + id,
        () -> problems(server).contains(id + " on host (0.1.0)"));
  }

  private static String problems(Server server) {
    return server.backends.instances().stream()
        .flatMap(each -> each.problem().stream())
        .toList()
        .toString();
  }

  private Report list(String id, DataFormat readable) {
    Servers.Activity none = new Servers.Activity(List.of(), Map.of(), 0, List.of(), List.of());
    ServerDetails details =
        new ServerDetails(
            "host", "", "0.1.0", readable.number(), false, Map.of(), "OK", List.of(), none);
    Report report = new Report(id, Instant.EPOCH, Map.of(), Map.of(), details);
    Rows.of(home.database.coordination())
        .create(ServerRegistry.COLLECTION, id, ServerRegistry.codec(id).encode(report), deadline());
    return report;
  }

  private DataFormat storedFormat() {
    return StoreIdentity.read(home.database.coordination(), deadline()).orElseThrow().format();
  }

  private static void setFormat(TestBackend database, DataFormat format) {
    StoreIdentity.update(
        database.coordination(),
        id -> new StoreIdentity(format, id.deployment(), id.moves(), id.inherited(), id.detached()),
        deadline());
  }
}
