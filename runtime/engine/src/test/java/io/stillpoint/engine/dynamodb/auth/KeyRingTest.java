package io.stillpoint.engine.dynamodb.auth;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Grant;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Role;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import io.stillpoint.protocol.error.ServiceException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests several servers' key rings on one metadata store, including restores of that store. */
@Tag("DDB-10")
class KeyRingTest {
  @TempDir Path folders;
  private final TestBackend backend = TestBackend.inMemory();
  private final TestEngine engine = TestEngine.on(backend);
  private final VersionedKeyValueStore store = backend.coordination().keyValues();
  private final Deadline deadline = Deadline.after(Duration.ofMinutes(1));

  private record Unsigned(String query, boolean isLoopback) implements Envelope {
    @Override
    public List<String> headers(String name) {
      return List.of();
    }
  }

  @AfterEach
  void close() {
    engine.close();
    backend.close();
  }

  /** Starts or restarts a server. */
  private KeyRing server(String name) {
    return server(name, "");
  }

  private KeyRing server(String name, String masterKey) {
    return new KeyRing(
        engine.registry,
        new KeyFolder(
            folders.resolve(name),
            new SettingsSource(EngineSettings.of(Map.of("masterKey", masterKey)))));
  }

  private static String create(KeyRing ring, String name) {
    return ring.create(
        Caller.DEFAULT_ACCOUNT,
        new Grant(name, Role.READ_ONLY, List.of()),
        (key, secret) -> key.id());
  }

  private VersionedRow row(String name) {
    return store.get(KeyRows.COLLECTION, name, deadline).orElseThrow();
  }

  private void overwrite(String name, Bytes value) {
    store.update(KeyRows.COLLECTION, name, row(name).revision(), value, deadline);
  }

  private static Set<String> usable(KeyRing ring) {
    ring.refresh();
    return ring.state().usable().keySet();
  }

  private static boolean servesUnsigned(KeyRing ring, boolean loopback) {
    Caller caller = new Caller(Caller.DEFAULT_ACCOUNT, "localhost");
    try {
      return caller.equals(
          new SignatureAuthenticator(ring)
              .authenticate(
                  new Request(
                      caller, "ListTables", Bytes.EMPTY, "id", new Unsigned("", loopback))));
    } catch (ServiceException e) {
      return false;
    }
  }

  @Test
  void servesUnsignedRequestsOnlyOnLoopbackAndBeforeTheFirstKey() {
    KeyRing ring = server("a");
    assertTrue(servesUnsigned(ring, true));
    assertFalse(servesUnsigned(ring, false));
    create(ring, "app");
    assertFalse(servesUnsigned(ring, true));
    ring.revoke("app");
    assertFalse(servesUnsigned(ring, true));
    assertFalse(servesUnsigned(server("new"), true));
  }

  @Test
  void staysClosedAfterRestoreToBeforeTheFirstKey() {
    KeyRing ring = server("a");
    create(ring, "app");
    store.delete(KeyRows.COLLECTION, "app", row("app").revision(), deadline);
    assertEquals(Set.of(), usable(ring));
    assertFalse(servesUnsigned(ring, true));
    assertFalse(servesUnsigned(server("a"), true));
  }

  @Test
  void revokesAgainAfterRestore() {
    String id = create(server("a"), "app");
    Bytes backup = row("app").value();
    server("a").revoke(id);
    overwrite("app", backup);
    assertEquals(Set.of(), usable(server("a")));
    assertTrue(StoredKey.decode(row("app")).isRevoked());
  }

  @Test
  void keepsKeysDuringOutageAndServesNothingWithoutThem() {
    KeyRing ring = server("a");
    String id = create(ring, "app");
    engine.backends.close();
    assertThrows(ServiceException.class, ring::refresh);
    assertEquals(Set.of(id), ring.state().usable().keySet());
    assertFalse(servesUnsigned(server("new"), true));
  }

  @Test
  void sharesKeysBetweenServersWithOneMasterKey() throws IOException {
    KeyRing first = server("a");
    String id = create(first, "app");
    Path master = folders.resolve("a/master.key");
    assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(master)));
    KeyRing second = server("b", "file:" + master);
    assertEquals(Set.of(id), usable(second));
    assertThrows(ServiceException.class, () -> create(second, "app"));
    second.revoke("app");
    assertEquals(Set.of(), usable(first));
  }

  @Test
  void replacesLostMasterKeyOnlyAfterRevocation() {
    create(server("a"), "app");
    KeyRing ring = server("b");
    assertEquals(Set.of(), usable(ring));
    assertTrue(ring.lacksMasterKey());
    assertTrue(ring.problems().get(0).startsWith("Cannot decrypt the key 'app'"));
    assertThrows(ServiceException.class, () -> create(ring, "other"));
    ring.revoke("app");
    assertEquals(Set.of(create(ring, "app")), usable(ring));
    assertEquals(List.of(), ring.problems());
  }

  private void copyKey(String file, String from, String to) throws IOException {
    Files.copy(
        folders.resolve(from).resolve(file),
        Files.createDirectories(folders.resolve(to)).resolve(file));
  }

  @Test
  void rotatesMasterKeyOnceEveryServerHasTheNewOne() throws IOException {
    KeyRing first = server("a");
    Set<String> ids = Set.of(create(first, "one"), create(first, "two"));
    copyKey("master.key", "a", "b");
    copyKey("master.key", "a", "thief");
    KeyRing second = server("b");
    Function<String, List<String>> lacking =
        key -> second.rotation().fingerprints().contains(key) ? List.of() : List.of("b");
    assertThrows(ServiceException.class, () -> first.rotate(lacking));
    assertEquals(ids, usable(second));

    copyKey("master.key.new", "a", "b");
    first.rotate(lacking);
    for (KeyRing ring : List.of(first, second, server("a"), server("b"))) {
      assertEquals(ids, usable(ring));
      assertEquals(List.of(), ring.problems());
      assertEquals(1, ring.rotation().fingerprints().size());
    }
    assertEquals(Set.of(), usable(server("thief")));
  }

  @Test
  void resumesRotationAfterCrash() throws IOException {
    KeyRing ring = server("a");
    Set<String> ids = Set.of(create(ring, "one"), create(ring, "two"));
    copyKey("master.key", "a", "thief");
    ring.rotation().begin(ring.refresh(), key -> List.of(), deadline);
    assertEquals(1, usable(server("thief")).size());
    assertEquals(ids, usable(server("a")));
    assertEquals(Set.of(), usable(server("thief")));
    assertFalse(Files.exists(folders.resolve("a/master.key.new")));
  }

  @Test
  void rotatesConfiguredMasterKey() throws IOException {
    String old = "file:" + Files.writeString(folders.resolve("old"), MasterKey.generate());
    String next = "file:" + folders.resolve("next");
    String id = create(server("a", old), "one");
    assertThrows(ServiceException.class, () -> server("a", old).rotate(key -> List.of()));
    KeyRing ring =
        new KeyRing(
            engine.registry,
            new KeyFolder(
                folders.resolve("a"),
                new SettingsSource(Map.of("masterKey", old, "newMasterKey", next))));
    assertEquals(Set.of(id), usable(ring), "an unreadable new key does no harm");

    Files.writeString(folders.resolve("next"), MasterKey.generate());
    assertTrue(ring.rotate(key -> List.of()).contains("make it the masterKey"));
    assertEquals(Set.of(id, create(ring, "two")), usable(server("b", next)));
    assertEquals(Set.of(), usable(server("c", old)));
  }

  @Test
  void ignoresEditedAndUnreadableRows() {
    KeyRing ring = server("a");
    String id = create(ring, "intact");
    create(ring, "promoted");
    create(ring, "damaged");
    overwrite("promoted", Bytes.utf8(row("promoted").value().utf8().replace("READ_ONLY", "ADMIN")));
    overwrite("damaged", Bytes.utf8("{"));
    assertEquals(Set.of(id), usable(ring));
    assertEquals(2, ring.problems().size());
  }

  @Test
  void matchesWholeTableNames() {
    Grant grant = new Grant("app", Role.ADMIN, List.of("a.b", "ab*ba", "x*-*-z"));
    List.of("a.b", "abba", "ab-ba", "x--z", "x1-2-z")
        .forEach(name -> assertTrue(grant.covers(name), name));
    List.of("a-b", "a.b2", "A.B", "aba", "_abba", "x-z")
        .forEach(name -> assertFalse(grant.covers(name), name));
  }
}
