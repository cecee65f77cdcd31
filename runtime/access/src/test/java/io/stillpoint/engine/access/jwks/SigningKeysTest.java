package io.stillpoint.engine.access.jwks;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.nimbusds.jose.JWSObject;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.RSAKeyGenerator;
import io.stillpoint.engine.access.identity.TestIssuer;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("IAM-5")
class SigningKeysTest {
  private final TestIssuer signer = new TestIssuer("https://id.example");
  private final String privateSet = new JWKSet(signer.key()).toString(false);

  @Test
  void refusesSecrets() {
    assertRefused("private or symmetric", privateSet);
    assertRefused("private or symmetric", beside("{\"kty\":\"oct\",\"k\":\"AAAA\"}"));
    assertRefused("private or symmetric", beside("{\"kty\":\"new\",\"d\":\"AAAA\"}"));
  }

  @Test
  void refusesSetWithoutUsableKey() throws Exception {
    assertRefused("no usable", "{\"keys\":[]}");
    assertRefused("no usable", new JWKSet(new RSAKeyGenerator(1024, true).generate()).toString());
    assertRefused("no usable", signer.jwks().replace("\"kty\"", "\"use\":\"enc\",\"kty\""));
    assertRefused(
        "no usable", signer.jwks().replace("\"kty\"", "\"key_ops\":[\"encrypt\"],\"kty\""));
  }

  @Test
  void refusesOtherJson() {
    for (String text : List.of("", "null", "[]", "{}", "{\"keys\":[null]}", "{\"keys\":[1]}")) {
      assertRefused("not a JSON object", text);
    }
  }

  @Test
  void skipsPublishedKeysThatAreUnusable() throws Exception {
    JWSObject token = JWSObject.parse(signer.token());
    assertTrue(SigningKeys.parsePublished(beside("{\"kty\":\"new\"}")).verify(token));
    assertFalse(SigningKeys.parsePublished("{\"keys\":[]}").verify(token));
    assertFalse(SigningKeys.parsePublished(privateSet).verify(token), "[IAM-5/keys]");
  }

  private String beside(String key) {
    return signer.jwks().replace("[", "[" + key + ",");
  }

  private static void assertRefused(String message, String jwks) {
    String actual =
        assertThrows(KeySetException.class, () -> SigningKeys.parse(jwks), "[IAM-5/keys]")
            .getMessage();
    assertTrue(actual.contains(message), "[IAM-5/keys] " + actual);
  }
}
