package io.stillpoint.engine.access.session;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.deployment.masterkey.EncryptedSecret;
import io.stillpoint.engine.deployment.masterkey.MasterKey;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;

/**
 * Seals sessions into tokens: a prefix, and in Base64 the session under AES-256-GCM. The key
 * derives from the master key and the access key ID, so a token opens only with its own ID.
 */
public final class SessionTokens {
  /** Leaves room in the 8 KiB that proxies commonly allow for a header line. */
  public static final int MAX_LENGTH = 7_000;

  private static final String PREFIX = "stillpoint.";

  private record Sealed(String name, Bytes encryptedSecret) implements EncryptedSecret {
    @Override
    public Bytes associatedData() {
      return Bytes.EMPTY;
    }
  }

  private SessionTokens() {}

  /** Tells tokens in this format, valid or not, from those of AWS. */
  public static boolean isOwn(String token) {
    return token.startsWith(PREFIX);
  }

  static String seal(Session session, String keyId, MasterKey master) {
    String content = Session.CODEC.encode(session).utf8();
    return text(master.forSession(keyId).encrypt(new Sealed(keyId, Bytes.EMPTY), content));
  }

  /** Returns empty unless this master key has sealed exactly this token for this ID. */
  static Optional<Session> open(String token, String keyId, MasterKey master) {
    if (!isOwn(token) || token.length() > MAX_LENGTH) {
      return Optional.empty();
    }
    try {
      Bytes sealed = Bytes.wrap(Base64.getUrlDecoder().decode(token.substring(PREFIX.length())));
      String content = master.forSession(keyId).secret(new Sealed(keyId, sealed));
      // Base64 has several spellings of the last bytes.
      return text(sealed).equals(token)
          ? Optional.of(Session.CODEC.decode(Bytes.utf8(content)))
          : Optional.empty();
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static String text(Bytes sealed) {
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(sealed.array());
  }
}
