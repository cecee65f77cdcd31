package io.stillpoint.engine.dynamodb.sts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.Grant;
import io.stillpoint.engine.access.KeyRole;
import io.stillpoint.engine.deployment.signed.DeploymentRecord;
import io.stillpoint.engine.dynamodb.auth.TestSignatures;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SessionLifeTest extends StsFixture {
  private TestSignatures app;
  private TestSignatures session;

  @BeforeEach
  void useSession() {
    app = key("app");
    role("shop", READ, trusting("user/app"));
    session = assume(app, "shop");
    assertEquals("OK", server.read(session));
  }

  @Test
  void expires() throws IOException {
    engine.clock.setWallClockError(Duration.ofMinutes(55));
    assertEquals("OK", server.read(session));
    engine.clock.setWallClockError(Duration.ofMinutes(60));
    assertEquals("EXPIRED_TOKEN", server.read(session), "[IAM-4/expiry]");
    assertEquals("403 ExpiredToken", join().call(session, WHO).outcome());
  }

  @Test
  void refusesAlteredCredentials() {
    String token = session.token();
    for (int i = 0; i < token.length(); i++) {
      String altered =
          token.substring(0, i) + (char) (token.charAt(i) ^ 1) + token.substring(i + 1);
      assertEquals(ENDED, server.read(session.withToken(altered)), "[IAM-4/altered]");
      assertEquals(ENDED, server.read(session.withToken(token.substring(0, i))));
    }
    assertEquals(
        ENDED, server.read(new TestSignatures("OTHER", session.secret(), token)), "[IAM-4/key-id]");
    assertEquals(
        "INVALID_SIGNATURE", server.read(new TestSignatures(session.keyId(), app.secret(), token)));
  }

  @Test
  void followsItsRole() {
    server.roles.updateRole(ACCOUNT, "shop", old -> definition("shop", reading("Carts"), ""));
    assertEquals("DENIED", server.read(session), "[IAM-4/update]");
    assertEquals("OK", server.read(session, "Carts"));
  }

  @Test
  void endsWhenRevoked() {
    role("next", READ, trusting("role/shop"));
    TestSignatures chained = assume(session, "next");
    server.roles.revokeSessions(ACCOUNT, "shop");
    assertEquals(ENDED, server.read(session), "[IAM-4/revoked]");
    assertEquals(ENDED, server.read(chained), "[IAM-4/chain]");
    assertEquals("OK", server.read(assume(app, "shop")));
  }

  @Test
  void endsWithItsRoleAlthoughTheNameReturns() {
    server.roles.deleteRole(ACCOUNT, "shop");
    role("shop", READ, trusting("user/app"));
    assertEquals(ENDED, server.read(session));
  }

  @Test
  void endsWithItsKey() {
    role("next", READ, trusting("role/shop"));
    TestSignatures chained = assume(session, "next");
    server.ring.revoke("app");
    key("app");
    assertEquals(ENDED, server.read(session), "[IAM-4/key]");
    assertEquals(ENDED, server.read(chained));
  }

  @Test
  void endsWithTheExpiryAndTheRoleOfItsKey() {
    role("next", READ, trusting("user/brief"));
    Instant end = Instant.now().plusSeconds(600).truncatedTo(ChronoUnit.SECONDS);
    KeyRole shop = new KeyRole.Declared(server.roles.describe(ACCOUNT, "shop").id(), "shop");
    StsServer.Reply reply =
        server.call(
            key(ACCOUNT, new Grant("brief", shop, Map.of(), Optional.of(end))), form("next"));
    assertEquals(end.toString(), reply.text("Expiration"), "[IAM-4/key-expiry]");
    server.roles.deleteRole(ACCOUNT, "shop");
    assertEquals(ENDED, server.read(reply.credentials()), "[IAM-4/key-role]");
  }

  @Test
  void isRetriedOnServerThatIsBehind() throws IOException {
    StsServer other = join();
    assertEquals("OK", other.read(session));
    server.roles.revokeSessions(ACCOUNT, "shop");
    role("fresh", READ, trusting("user/app"));
    List<TestSignatures> early = List.of(assume(app, "shop"), assume(app, "fresh"));
    early.forEach(each -> assertEquals("SERVICE_UNAVAILABLE", other.read(each)));
    other.refresh();
    early.forEach(each -> assertEquals("OK", other.read(each)));
    assertEquals(ENDED, other.read(session));
  }

  @Test
  void isInvalidInDetachedClone() {
    engine.deployment.id.renew(Deadline.after(Duration.ofMinutes(1)));
    server.records.replaceAfterDetaching(record -> record);
    assertEquals(ENDED, server.read(session), "[IAM-4/deployment]");
    assertEquals("OK", server.read(assume(app, "shop")));
  }

  @Test
  void isNotRetriedInAnotherDeploymentThatLacksItsRole() throws IOException {
    StsServer clone = join();
    engine.deployment.id.renew(Deadline.after(Duration.ofMinutes(1)));
    clone.records.replaceAfterDetaching(record -> DeploymentRecord.EMPTY);

    assertEquals(ENDED, clone.read(session));
  }

  @Test
  void outlastsRotationOnlyWhereItWasSeen() throws IOException {
    TestSignatures unseen = join().call(app, form("shop")).credentials();
    assertTrue(server.ring.rotate(fingerprint -> List.of()).contains("Sessions"));
    assertEquals("OK", server.read(session));
    assertEquals(ENDED, server.read(unseen));
    assertEquals("OK", join().read(assume(app, "shop")));
  }

  @Test
  void isSealedWithTheNewKeyAfterAConfiguredRotation() throws IOException {
    String old = "file:" + folders.resolve("s0/master.key");
    String next = "file:" + Files.writeString(folders.resolve("next"), "n".repeat(44));
    StsServer both = start(Map.of("masterKey", old, "newMasterKey", next));
    assertEquals("OK", both.read(session));
    both.ring.rotate(fingerprint -> List.of());
    TestSignatures later = both.call(app, form("shop")).credentials();
    StsServer restarted = start(Map.of("masterKey", next));
    assertEquals("OK", restarted.read(later));
    assertEquals(ENDED, restarted.read(session));
  }

  @Test
  void needsNoDatabase() throws IOException {
    StsServer other = join();
    backend.close();
    assertThrows(RuntimeException.class, other::refresh);
    assertEquals("OK", other.read(assume(app, "shop")));
  }
}
