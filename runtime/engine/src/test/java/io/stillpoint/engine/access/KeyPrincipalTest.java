package io.stillpoint.engine.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.access.role.RoleFixture;
import io.stillpoint.engine.admin.AccessKeys;
import io.stillpoint.engine.admin.AccessKeys.NewKey;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.Policy;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-6")
class KeyPrincipalTest extends RoleFixture {
  private AccessKeys keys;
  private String id;

  @BeforeEach
  void createKey() {
    keys = new AccessKeyAdmin(first.ring(), first.store(), null, engine.backends.clock());
    id =
        keys.create(
                new NewKey(
                    "batch",
                    ACCOUNT,
                    "shop",
                    List.of(),
                    Map.of("Team", "key"),
                    Optional.of(Duration.ofDays(30))))
            .accessKeyId();
  }

  private Optional<Principal> principalAt(Instant now) {
    return first.ring().state().usable().get(id).principal(first.roles(), now);
  }

  private Principal principal() {
    return principalAt(Instant.EPOCH).orElseThrow();
  }

  @Test
  void followsCurrentPoliciesOfRole() {
    assertTrue(allows(principal(), "GetItem"));
    assertSame(principal(), principal());
    first.admin().updateRole(ACCOUNT, "shop", old -> role("shop", "Scan"));
    assertFalse(allows(principal(), "GetItem"), "[IAM-6/update]");
  }

  @Test
  void describesKeyAsUserWithTagsOfKeyAndRole() {
    Map.of(
            "aws:principalarn",
            "arn:aws:iam::000000000000:user/batch",
            "aws:userid",
            id,
            "aws:username",
            "batch",
            "aws:principaltag/team",
            "key",
            "aws:principaltag/tier",
            "gold")
        .forEach((key, value) -> assertEquals(List.of(value), principal().context().values(key)));
  }

  @Test
  @Tag("IAM-8")
  void fallsUnderResourcePolicyThatNamesItsBuiltInRole() {
    NewKey reader =
        new NewKey("reader", ACCOUNT, "read-only", List.of(), Map.of(), Optional.empty());
    id = keys.create(reader).accessKeyId();
    assertFalse(allows(principal().under(denying("read-only")), "GetItem"));
    assertTrue(allows(principal().under(denying("admin")), "GetItem"));
  }

  private static Policy denying(String role) {
    String json =
        """
        {"Version": "2012-10-17", "Statement": [{"Effect": "Deny", "Action": "dynamodb:*",
          "Resource": "*", "Principal": {"AWS": "arn:aws:iam::000000000000:role/ROLE"}}]}
        """
            .replace("ROLE", role);
    String table = "arn:aws:dynamodb:us-east-1:000000000000:table/Orders";
    return Policy.parseStored(Policy.Kind.RESOURCE, table, json, ACCOUNT, "us-east-1");
  }

  @Test
  void doesNotPassToLaterRoleOfSameName() {
    principal();
    first.admin().deleteRole(ACCOUNT, "shop");
    first.admin().create(role("shop", "*"));
    assertEquals(Optional.empty(), principalAt(Instant.EPOCH), "[IAM-6/deleted]");
    assertEquals(AccessKeys.Status.ROLE_MISSING, keys.list().get(0).status());
  }

  @Test
  void expires() {
    Instant expiry = keys.list().get(0).expires().orElseThrow();
    assertTrue(principalAt(expiry.minusMillis(1)).isPresent());
    assertEquals(Optional.empty(), principalAt(expiry), "[IAM-6/expired]");
  }

  @Test
  void refusesRowWithEditedRoleTagsOrExpiry() {
    String row = metadata.get(KeyRows.COLLECTION, "batch").orElseThrow().value().utf8();
    for (String edited :
        List.of(
            row.replace(first.shop().id(), "SR0"),
            row.replace("Team", "Tier"),
            row.replace("expires", "ignored"))) {
      metadata.put(KeyRows.COLLECTION, "batch", Bytes.utf8(edited));
      assertEquals(Set.of(), TestKeys.usable(first.ring()), "[IAM-6/forged]");
    }
  }

  @Test
  void refusesRoleOfOtherAccountAndPatternsThatWouldNotApply() {
    assertThrows(
        AdminException.class, () -> keys.create(new NewKey("new", "222222222222", "shop")));
    NewKey limited =
        new NewKey("new", ACCOUNT, "shop", List.of("Orders"), Map.of(), Optional.empty());
    assertThrows(AdminException.class, () -> keys.create(limited), "[IAM-6/invalid]");
  }

  @Test
  void needsEditGrantUnlessKeyCanOnlyEverRead() {
    assertEquals(Set.of(Permission.READ_ITEMS), keys.grantsFor(ACCOUNT, "read-only"));
    for (String role : List.of("read-write", "admin", "shop")) {
      assertEquals(Permission.ITEM_ACCESS, keys.grantsFor(ACCOUNT, role), "[IAM-6/grants]");
    }
    trustDeployer(first);
    assertEquals(Permission.ITEM_ACCESS, keys.grantsFor(ACCOUNT, "read-only"), "[IAM-6/grants]");
  }

  @Test
  void needsEditGrantIfOnlyTheOtherSideOfForkTrustsKeys() throws IOException {
    Runnable restore = backUp();
    first.admin().create(role("own", "Query"));
    restore.run();
    trustDeployer(node("other"));

    assertEquals(Permission.ITEM_ACCESS, keys.grantsFor(ACCOUNT, "read-only"), "[IAM-6/grants]");
  }

  private static void trustDeployer(Node server) {
    String trust =
        """
        {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "sts:AssumeRole",
         "Principal": {"AWS": "arn:aws:iam::000000000000:user/deployer"}}}\
        """;
    server
        .admin()
        .updateRole(
            ACCOUNT,
            "shop",
            old ->
                new RoleDefinition(
                    ACCOUNT,
                    "shop",
                    old.policies(),
                    Optional.of(trust),
                    old.tags(),
                    old.maxSession()));
  }

  @Test
  void matchesWholeTableNames() {
    List<String> patterns = List.of("a.b", "ab*ba", "x*-*-z");
    id =
        keys.create(new NewKey("app", ACCOUNT, "admin", patterns, Map.of(), Optional.empty()))
            .accessKeyId();
    List.of("a.b", "abba", "ab-ba", "x--z", "x1-2-z")
        .forEach(name -> assertTrue(covers(name), name));
    List.of("a-b", "a.b2", "A.B", "aba", "_abba", "x-z")
        .forEach(name -> assertFalse(covers(name), name));
  }

  private boolean covers(String table) {
    RequestContext context =
        key -> key.equals(ConditionKeys.TABLE_NAME) ? List.of(table) : List.of();
    return principal()
        .evaluate(new AccessRequest("dynamodb:GetItem", TABLE.replace("Orders", table), context))
        .isAllowed();
  }
}
