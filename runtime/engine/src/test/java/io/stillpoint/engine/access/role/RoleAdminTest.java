package io.stillpoint.engine.access.role;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.datastax.oss.driver.api.core.metadata.Node;
import io.stillpoint.engine.access.TestKeys;
import io.stillpoint.engine.access.identity.TestIssuer;
import io.stillpoint.engine.admin.AccessDefinition;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.IssuerDefinition;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.admin.Roles;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.DetachedRecord;
import io.stillpoint.engine.table.lifecycle.TestEngine;
import io.stillpoint.engine.testing.TestBackend;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.felix.hc.api.Result;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-6")
class RoleAdminTest extends RoleFixture {
  private static final String URL = "https://issuer.example";

  @Test
  void notesClaimsOfUndeclaredIssuer() {
    Map<String, String> policies =
        Map.of("p", policy("Scan").replace("Orders", "${issuer.example:sub}"));
    String notes = first.admin().create(role("before", policies, Map.of(), 1)).toString();
    assertTrue(notes.contains("issuer:add"), notes);
    first.admin().create(issuer(URL, null));
    assertEquals(List.of(), first.admin().create(role("after", policies, Map.of(), 1)));
  }

  @Test
  void savesHarmlessPolicyWithNotes() {
    String json =
        """
        {"Statement": {"Effect": "Allow", "Action": ["dynamodb:CreateItem", "dynamodb:GetItem"],
                       "Resource": ["%s", "%s"],
                       "Condition": {"StringEqualsIfExists": {"dynamodb:LeadingKeys": "a"}}}}
        """
            .formatted(TABLE, TABLE.replace("us-east", "eu-west"));
    RoleDefinition role = role("new", Map.of("p", json), Map.of(), 1);
    List<String> notes = first.admin().create(role);
    assertTrue(
        notes.toString().matches(".*CreateItem.*ForAllValues.*eu-west-1.*"), notes::toString);
    assertEquals(notes, first.admin().updateRole(ACCOUNT, "new", old -> role));
    assertTrue(allows(first.find("new").orElseThrow(), "GetItem"));
  }

  @Test
  void updateReachesOtherServersAndKeepsSessions() throws IOException {
    Node other = node("other");
    DeclaredRole before = other.shop();
    first.admin().create(role("unrelated", "Scan"));
    assertSame(before, other.shop());
    first.admin().updateRole(ACCOUNT, "shop", old -> role("shop", "PutItem"));
    assertFalse(allows(other.shop(), "GetItem"), "[IAM-6/update]");
    assertTrue(allows(other.shop(), "PutItem"));
    assertEquals(before.sessionEpoch(), other.shop().sessionEpoch());
  }

  @Test
  void separatesAccounts() {
    first.admin().create(issuer(URL, null));
    assertEquals(
        Optional.empty(), first.roles().findByName("222222222222", "shop"), "[IAM-6/account]");
    assertEquals(List.of(), first.roles().issuers("222222222222"), "[IAM-6/account]");
  }

  @Test
  void knowsNoRoleBeforeFirstCatchUp() throws IOException {
    DeploymentStore joining = server("joining");
    joining.read();
    KnownRoles roles = new KnownRoles(joining, new SettingsSource(EngineSettings.DEFAULT));
    assertEquals(0, roles.all().count(), "[IAM-6/joined]");
    joining.markJoined();
    assertEquals(1, roles.all().count());
  }

  @Test
  void refusesForgedRole() throws IOException {
    forge("shop", "mallory");
    assertEquals(Optional.empty(), node("new").find("mallory"));
    assertTrue(first.find("shop").isPresent());
  }

  @Test
  void deletionsOutlastRollbackAndFork() throws IOException {
    first.admin().create(issuer(URL, null));
    Runnable restore = backUp();
    first.admin().deleteRole(ACCOUNT, "shop");
    first.admin().removeIssuer(ACCOUNT, URL);
    restore.run();
    Node other = node("other");
    other.admin().updateRole(ACCOUNT, "shop", old -> role("shop", "*"));
    assertEquals(Optional.empty(), first.find("shop"), "[IAM-6/deleted]");
    assertEquals(Optional.empty(), other.find("shop"));
    assertEquals(List.of(), other.roles().issuers(ACCOUNT));
  }

  @Test
  void revocationOnEachSideOfForkEndsSessionsOfOther() throws IOException {
    Set<SessionEpoch> ended = new HashSet<>(Set.of(first.shop().sessionEpoch()));
    Runnable restore = backUp();
    first.admin().revokeSessions(ACCOUNT, "shop");
    ended.add(first.shop().sessionEpoch());
    restore.run();
    Node other = node("other");
    other.admin().revokeSessions(ACCOUNT, "shop");
    assertFalse(ended.contains(first.shop().sessionEpoch()), "[IAM-6/revoked]");
    assertEquals(first.shop().sessionEpoch(), other.shop().sessionEpoch());
  }

  @Test
  void divergedRoleWidensOnlyByPreference() throws IOException {
    Runnable restore = backUp();
    first.admin().updateRole(ACCOUNT, "shop", old -> role("shop", "Query"));
    restore.run();
    node("other").admin().updateRole(ACCOUNT, "shop", old -> role("shop", "*"));
    assertFalse(allows(first.shop(), "PutItem"));
    assertEquals(
        "record/stored=prefer-own CHOICE", offered(first.store()).get(0), "[IAM-6/conflict]");
    choose(first.store(), "prefer-other");
    assertTrue(allows(first.shop(), "PutItem"));
  }

  @Test
  void mergeLeavesOneRoleOfEachName() throws IOException {
    Node other = divergeWithTwins();
    String loser = other.find("twin").orElseThrow().id();
    assertEquals("record/stored=prefer-own CHOICE", offered(first.store()).get(0), "[IAM-6/name]");
    choose(first.store(), "prefer-own");
    other.store().read();
    assertEquals(Optional.empty(), other.roles().findById(loser), "[IAM-6/name]");
    assertFalse(allows(other.find("twin").orElseThrow(), "PutItem"));
  }

  @Test
  void withdrawsDiscardedRole() throws IOException {
    Roles.Summary discarded = divergeWithTwins().admin().describe(ACCOUNT, "twin");
    choose(first.store(), "discard-other");
    assertEquals(
        Roles.Standing.DELETED,
        first.admin().standingOf(discarded.id(), discarded.definition()),
        "[IAM-6/discarded]");
  }

  @Test
  void deletesNameOnBothSidesOfFork() throws IOException {
    Node other = divergeWithTwins();
    first.admin().deleteRole(ACCOUNT, "twin");
    assertEquals(Optional.empty(), other.find("twin"), "[IAM-6/deleted]");
    assertEquals(Optional.empty(), first.find("twin"));
  }

  private Node divergeWithTwins() throws IOException {
    Runnable restore = backUp();
    first.admin().create(role("twin", "GetItem"));
    restore.run();
    Node other = node("other");
    other.admin().create(role("twin", "*"));
    return other;
  }

  @Test
  void keepsRolesDuringOutageAndRestart() throws IOException {
    backend.close();
    Node restarted = node("first");
    assertTrue(allows(restarted.shop(), "GetItem"));
    assertFalse(restarted.store().isReachable());
    assertEquals(1, restarted.admin().list().size());
  }

  @Test
  void keepsRolesWhenCloneIsDetached() throws IOException {
    new DetachedRecord(
            metadata, first.store(), TestKeys.signatures(engine.deployment, first.ring()))
        .detach(Set.of());
    assertTrue(allows(node("new").shop(), "GetItem"));
  }

  @Test
  void keepsRolesWhenMasterKeyIsRotated() throws IOException {
    first.ring().rotate(key -> List.of());
    Path folder = Files.createDirectories(folders.resolve("new"));
    Files.copy(folders.resolve("first/master.key"), folder.resolve("master.key"));
    assertTrue(allows(node(TestKeys.ring(engine.deployment, folder)).shop(), "GetItem"));
  }

  @Test
  void restoresRoleWithItsIdButWithoutItsSessions() {
    DeclaredRole lost = first.shop();
    RoleDefinition saved = first.admin().describe(ACCOUNT, "shop").definition();
    try (TestBackend empty = TestBackend.inMemory();
        TestEngine next = TestEngine.on(empty)) {
      Node successor = node(TestKeys.ring(next.deployment, folders.resolve("successor")));
      assertEquals(Roles.Standing.MISSING, successor.admin().standingOf(lost.id(), saved));
      successor.admin().restore(lost.id(), saved);
      assertEquals(Roles.Standing.PRESENT, successor.admin().standingOf(lost.id(), saved));
      assertEquals(Roles.Standing.NAME_TAKEN, successor.admin().standingOf("another", saved));
      assertNotEquals(lost.sessionEpoch(), successor.shop().sessionEpoch(), "[IAM-6/revoked]");
    }
  }

  @Test
  void roleOfAnotherRegionDeniesAndIsReported() {
    Map<String, String> policies =
        Map.of(
            "all",
            policy("*").replace(TABLE, "*"),
            "except",
            policy("Scan").replace("Allow", "Deny"));
    first.admin().updateRole(ACCOUNT, "shop", old -> role("shop", policies, Map.of(), 1));
    assertTrue(new RoleCheck(first.roles()).execute().isOk());
    KnownRoles moved =
        new KnownRoles(first.store(), new SettingsSource(Map.of("region", "eu-west-1")));
    assertFalse(allows(moved.findByName(ACCOUNT, "shop").orElseThrow(), "GetItem"));
    assertEquals(Result.Status.WARN, new RoleCheck(moved).execute().getStatus());
  }

  @Test
  void replacesKeysOfIssuerUnderSameId() throws Exception {
    first.admin().create(issuer(URL, null));
    String id = first.roles().issuers(ACCOUNT).get(0).id();
    String jwks = new TestIssuer(URL).jwks();
    first.admin().updateIssuer(ACCOUNT, URL, old -> issuer(URL, jwks));
    assertEquals(
        List.of(new Issuer(id, ACCOUNT, URL, List.of("app"), new Issuer.StoredKeys(jwks))),
        first.roles().issuers(ACCOUNT));
  }

  @Test
  void refusesInvalidRoles() {
    Map<String, String> valid = Map.of("p", policy("Scan"));
    assertRefused("exists", role("shop", "Scan"));
    assertRefused("built-in", role("admin", "Scan"));
    assertRefused("role's name", role("shop/session", "Scan"));
    assertRefused("--policy", role("new", Map.of(), Map.of(), 1));
    assertRefused("12h", role("new", valid, Map.of(), 13));
    assertRefused("twice", role("new", valid, Map.of("a", "1", "A", "2"), 1));
    assertRefused("tag's value", role("new", valid, Map.of("a", "*"), 1));
    assertRefused(
        "region",
        role(
            "new",
            Map.of("p", policy("Scan").replace("us-east", "eu-west").replace("Allow", "Deny")),
            Map.of(),
            1));
  }

  @Test
  void refusesInvalidIssuers() throws Exception {
    String jwks = new TestIssuer(URL).jwks();
    for (String url :
        List.of(
            "http://issuer.example", "http://localhost.example", "https://user@host", URL + "?q")) {
      assertRefused("https://", issuer(url, jwks));
    }
    assertRefused("public keys", issuer(URL, "{\"keys\":[{\"kty\":\"oct\",\"k\":\"AA\"}]}"));
    first.admin().create(issuer("https://localhost:8", null));
    assertRefused("exists", issuer("http://localhost:8", null));
  }

  @Test
  void limitsSizeOfRecord() {
    String large = policy("Scan").replace("\"Effect", " ".repeat(30_000) + "\"Effect");
    for (int i = 0; i < 8; i++) {
      first.admin().create(role("large" + i, Map.of("p", large), Map.of(), 1));
    }
    assertRefused("256 KiB", role("excess", Map.of("p", large), Map.of(), 1));
  }

  private void assertRefused(String reason, AccessDefinition definition) {
    String message =
        assertThrows(
                AdminException.class, () -> first.admin().create(definition), "[IAM-6/invalid]")
            .getMessage();
    assertTrue(message.contains(reason), message);
  }

  private static IssuerDefinition issuer(String url, String jwks) {
    return new IssuerDefinition(
        ACCOUNT,
        url,
        List.of("app"),
        Optional.ofNullable(jwks),
        Optional.empty(),
        Optional.empty());
  }
}
