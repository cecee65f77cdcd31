package io.stillpoint.engine.access.session;

import static io.stillpoint.engine.codec.Golden.day;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.engine.access.role.SessionEpoch;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import io.stillpoint.engine.deployment.signed.Withdrawal;
import io.stillpoint.support.config.SecretReference;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** During an update, servers of two versions read each other's tokens. */
@Tag("RT-12")
@Tag("IAM-4")
class SessionGoldenTest {
  private static final Session SESSION =
      new Session(
          "d1",
          "SR1",
          new SessionIdentity(
              "me",
              Map.of("tenant", "acme"),
              Optional.of("{}"),
              Map.of("idp.test:sub", List.of("app"))),
          new Origin(
              false,
              Set.of(Withdrawal.ofKey("AKID")),
              Map.of("SR1", new SessionEpoch(2, "e1")),
              day(3)),
          day(1),
          day(2),
          "secret");

  @Test
  void content() {
    Golden.assertSameBytes("session.json", SESSION, Session.CODEC);
  }

  static MasterKey masterKey() {
    try {
      Path file = Files.writeString(Files.createTempFile("master", ".key"), "m".repeat(32));
      MasterKey master = new MasterKey(SecretReference.parse("masterKey", "file:" + file));
      Files.delete(file);
      return master;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void token() {
    assertEquals(
        Optional.of(SESSION),
        SessionTokens.open(Golden.read("session-token.txt").utf8(), "SPT1", masterKey()));
  }
}
