package io.stillpoint.engine.access.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.codec.Golden;
import io.stillpoint.engine.codec.UnreadableRecordException;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;

/** Gives the fuzzer the parsers of a session token and of its content. */
public final class SessionFuzzing {
  private static final MasterKey MASTER = SessionGoldenTest.masterKey();
  private static final Bytes TOKEN = Golden.read("session-token.txt");

  private SessionFuzzing() {}

  public static List<Bytes> samples() {
    return List.of(TOKEN, Golden.read("session.json"));
  }

  /** Requires that only the genuine token opens, and that any content survives sealing. */
  public static void parse(Bytes input) {
    String token = new String(input.array(), StandardCharsets.ISO_8859_1);
    assertEquals(input.equals(TOKEN), SessionTokens.open(token, "SPT1", MASTER).isPresent());
    Session session;
    try {
      session = Session.CODEC.decode(input);
    } catch (UnreadableRecordException refused) {
      return;
    }
    assertEquals(
        Optional.of(session),
        SessionTokens.open(SessionTokens.seal(session, "SPT2", MASTER), "SPT2", MASTER));
  }
}
