package io.stillpoint.engine.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.VersionedKeyValueStore;
import io.stillpoint.api.coordination.VersionedRow;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.role.KnownRoles;
import io.stillpoint.engine.access.session.Sessions;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.SensitiveRecord;
import io.stillpoint.engine.deployment.masterkey.KeyFolder;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import io.stillpoint.engine.deployment.masterkey.RecordSignatures;
import io.stillpoint.engine.deployment.masterkey.SignatureRows;
import io.stillpoint.engine.dynamodb.auth.SignatureAuthenticator;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Role;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.Remedies;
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
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests several servers' key rings on one metadata store, including restores of that store. */
@Tag("DDB-10")
class KeyRingTest {
  private static final String ID = "STILLPOINT_ACCESS_KEY_ID";
  private static final String SECRET = "STILLPOINT_SECRET_ACCESS_KEY";
  private static final String VALID = "0123456789abcdef";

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
    return server(name, masterKey, StartOptions.of(false, Map.of()));
  }

  private KeyRing supplied(String name, String secret) {
    return server(name, "", StartOptions.of(false, Map.of(ID, "APP", SECRET, secret)));
  }

  private KeyRing server(String name, String masterKey, StartOptions options) {
    return TestKeys.ring(
        engine.deployment,
        KeyFolder.at(
            folders.resolve(name),
            new SettingsSource(EngineSettings.of(Map.of("masterKey", masterKey)))),
        options);
  }

  private static String create(KeyRing ring, String name) {
    return ring.create(
        Caller.DEFAULT_ACCOUNT,
        new Grant(name, Role.READ_ONLY, List.of()),
        (key, secret) -> key.id());
  }

  private VersionedRow row(String name) {
    return store.get(KeyRows.COLLECTION.name(), name, deadline).orElseThrow();
  }

  private void overwrite(String name, Bytes value) {
    store.update(KeyRows.COLLECTION.name(), name, row(name).revision(), value, deadline);
  }

  private static Set<String> usable(KeyRing ring) {
    ring.refresh();
    return ring.state().usable().keySet();
  }

  private SignatureAuthenticator authenticator(KeyRing ring) {
    SettingsSource settings = new SettingsSource(EngineSettings.DEFAULT);
    KnownRoles roles = new KnownRoles(ring.records(), settings);
    return new SignatureAuthenticator(
        ring,
        roles,
        new Sessions(ring, roles, ring.records(), settings, engine.backends.clock()),
        engine.deployment.knownTimelines);
  }

  private boolean servesUnsigned(KeyRing ring, boolean loopback) {
    Caller caller = new Caller(Caller.DEFAULT_ACCOUNT, "localhost");
    try {
      return caller.equals(
          authenticator(ring)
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
  void servesAnyoneWithNoAuthUnlessKeysExistOrExisted() {
    StartOptions noAuth = StartOptions.of(true, Map.of());
    KeyRing ring = server("a", "", noAuth);
    assertTrue(servesUnsigned(ring, false));
    create(ring, "app");
    assertFalse(servesUnsigned(ring, false));
    ring.revoke("app");
    assertRefused(server("new", "", noAuth), "--no-auth is refused");
    store.delete(KeyRows.COLLECTION.name(), "app", row("app").revision(), deadline);
    assertRefused(server("a", "", noAuth), "--no-auth is refused");
  }

  private void assertRefused(KeyRing ring, String reason) {
    String refusal = ring.state().refusal().orElse("none");
    assertTrue(refusal.contains(reason) && !refusal.contains(VALID), refusal);
    assertFalse(servesUnsigned(ring, true));
  }

  @Test
  void storesOneSuppliedKeyForServersThatStartTogether() {
    List<KeyRing> rings = IntStream.range(0, 6).mapToObj(i -> supplied("s" + i, VALID)).toList();
    CompletableFuture.allOf(
            rings.stream()
                .map(ring ->
                    CompletableFuture.runAsync(ring::refresh, task -> new Thread(task).start()))
                .toArray(CompletableFuture[]::new))
        .join();
    for (KeyRing ring : rings) {
      assertEquals(1, ring.refresh().size());
      assertEquals(VALID, ring.state().usable().get("APP").secret());
      assertFalse(ring.lacksMasterKey() || ring.state().refusal().isPresent());
    }
    assertEquals(
        5,
        rings.stream().filter(ring -> !ring.problems().isEmpty()).count(),
        "warnings about the master key");
  }

  @Test
  void keepsSuppliedKeyUntilRevokedAndThenForever() {
    supplied("a", VALID).refresh();
    assertEquals(Set.of("APP"), usable(server("a")));
    assertRefused(supplied("a", VALID + "x"), "exists with another secret");
    supplied("a", VALID).revoke("APP");
    assertEquals(Set.of(), usable(supplied("a", VALID)));
    assertEquals(Set.of(), usable(supplied("new", VALID)));

    // A restore to before the key, and then a new key in its row.
    store.delete(
        KeyRows.COLLECTION.name(), "supplied-APP", row("supplied-APP").revision(), deadline);
    assertEquals(Set.of(), usable(supplied("a", VALID)));
    assertEquals(Set.of(), usable(supplied("newer", VALID)));
    create(server("a"), "supplied-APP");
    assertFalse(usable(supplied("newest", VALID)).contains("APP"));
  }

  @Test
  void refusesInvalidSuppliedKeyWithoutStoringAnything() {
    Map.of(
            "set exactly one of " + SECRET,
            Map.of(ID, "APP"),
            "set exactly one of " + ID,
            Map.of(ID, "APP", ID + "_FILE", "id", SECRET, VALID),
            "at least 16",
            Map.of(ID, "APP", SECRET, "short"),
            "3 to 48",
            Map.of(ID, VALID + "/", SECRET, VALID),
            "/missing cannot be read",
            Map.of(ID, "APP", SECRET + "_FILE", "/missing"))
        .forEach((reason, variables) ->
            assertRefused(server("a", "", StartOptions.of(false, variables)), reason));
    Map<String, String> valid = Map.of(ID, "APP", SECRET, VALID);
    assertRefused(server("a", "", StartOptions.of(true, valid)), "cannot be combined");
    assertRefused(server("a", "file:/missing", StartOptions.of(false, valid)), "master key");
    assertTrue(servesUnsigned(server("a"), true));
  }

  @Test
  void staysClosedAfterRestoreToBeforeTheFirstKey() {
    KeyRing ring = server("a");
    create(ring, "app");
    store.delete(KeyRows.COLLECTION.name(), "app", row("app").revision(), deadline);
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
  @Tag("OPS-22")
  void newServerRefusesReplayedRowOfRevokedKey() {
    create(server("a"), "app");
    Bytes stolen = row("app").value();
    server("a").revoke("app");
    overwrite("app", stolen);
    assertEquals(Set.of(), usable(server("new", "file:" + folders.resolve("a/master.key"))));
  }

  @Test
  @Tag("OPS-22")
  void recoverRestoresLostKey() {
    String id = createAndLose("app");
    KeyRing ring = server("a");
    ring.refresh();
    assertTrue(new AccessKeyCheck(ring).execute().toString().contains("app. Run recover."));
    Remedies.applyRoutine(TestKeys.findings(engine.deployment, ring));
    assertEquals(Set.of(id), usable(ring));
    assertTrue(new AccessKeyCheck(ring).execute().isOk());
  }

  @Test
  @Tag("OPS-22")
  void revokesLostKeyByName() {
    String id = createAndLose("app");
    assertEquals(id, server("a").revoke("app").orElseThrow().id());
    assertEquals(List.of(), TestKeys.findings(engine.deployment, server("a")).findings());
  }

  @Test
  @Tag("OPS-22")
  void namesLostKeyWhoseNameIsTaken() {
    String id = createAndLose("app");
    create(server("a"), "app");
    assertEquals(
        List.of("key/" + id + "=revoke CHOICE"),
        Remedies.offered(TestKeys.findings(engine.deployment, server("a"))));
  }

  private String createAndLose(String name) {
    String id = create(server("a"), name);
    store.delete(KeyRows.COLLECTION.name(), name, row(name).revision(), deadline);
    return id;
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
        key -> second.folder().fingerprints().contains(key) ? List.of() : List.of("b");
    assertThrows(ServiceException.class, () -> first.rotate(lacking));
    assertEquals(ids, usable(second));

    copyKey("master.key.new", "a", "b");
    first.rotate(lacking);
    for (KeyRing ring : List.of(first, second, server("a"), server("b"))) {
      assertEquals(ids, usable(ring));
      assertEquals(List.of(), ring.problems());
      assertEquals(1, ring.folder().fingerprints().size());
    }
    assertEquals(Set.of(), usable(server("thief")));
  }

  @Test
  void rotationRenewsOnlyGenuineSignatures() {
    KeyRing ring = server("a");
    create(ring, "app");
    RecordSignatures signatures = TestKeys.signatures(engine.deployment, ring);
    SensitiveRecord genuine = new SensitiveRecord("test/genuine", "{}");
    SensitiveRecord copied = new SensitiveRecord("test/copied", "{}");
    signatures.sign(List.of(genuine));
    SignatureRows rows = new SignatureRows(engine.deployment.metadata, engine.deployment.id);
    String mac = rows.find(genuine.key()).orElseThrow().mac();
    rows.put(rows.prepare(copied).withMac(mac));

    ring.rotate(key -> List.of());

    assertEquals(1, ring.folder().fingerprints().size());
    assertTrue(signatures.findProblem(genuine).isEmpty());
    assertTrue(signatures.findProblem(copied).isPresent());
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
        TestKeys.ring(
            engine.deployment,
            KeyFolder.at(
                folders.resolve("a"),
                new SettingsSource(Map.of("masterKey", old, "newMasterKey", next))),
            StartOptions.of(false, Map.of()));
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
  void isNotReadyBeforeFirstCatchUp() {
    KeyRing ring = server("a");
    assertFalse(authenticator(ring).isReady());
    ring.records().markJoined();
    assertTrue(authenticator(ring).isReady());
    assertFalse(authenticator(server("a")).isReady(), "after a restart");
  }
}
