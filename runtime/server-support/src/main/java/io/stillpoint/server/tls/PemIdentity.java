package io.stillpoint.server.tls;

import java.io.ByteArrayInputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A certificate chain, leaf first, and the leaf's private key. */
record PemIdentity(List<X509Certificate> chain, PrivateKey key) {
  private static final Pattern CERTIFICATE = Pattern.compile("-----BEGIN CERTIFICATE-----([^-]*)");
  private static final Pattern KEY =
      Pattern.compile("-----BEGIN (RSA |EC )?PRIVATE KEY-----([A-Za-z0-9+/=\\s]+)-----END");
  private static final int DER_INTEGER = 0x02;
  private static final int DER_OCTET_STRING = 0x04;
  private static final int DER_SEQUENCE = 0x30;

  /** Parses PEM text (RFC 7468) and checks that the key belongs to the first certificate. */
  static PemIdentity parse(String certificates, String key) throws GeneralSecurityException {
    List<X509Certificate> chain = new ArrayList<>();
    CertificateFactory factory = CertificateFactory.getInstance("X.509");
    for (Matcher block = CERTIFICATE.matcher(certificates); block.find(); ) {
      chain.add(
          (X509Certificate)
              factory.generateCertificate(new ByteArrayInputStream(decode(block.group(1)))));
    }
    if (chain.isEmpty()) {
      throw new GeneralSecurityException("the certificate file holds no PEM certificate");
    }
    Matcher block = KEY.matcher(key);
    if (!block.find()) {
      throw new GeneralSecurityException("the key file holds no unencrypted PEM private key");
    }
    PublicKey publicKey = chain.get(0).getPublicKey();
    byte[] der = decode(block.group(2));
    return new PemIdentity(
        List.copyOf(chain),
        matchingKey(block.group(1) == null ? der : toPkcs8(der, publicKey), publicKey));
  }

  private static PrivateKey matchingKey(byte[] pkcs8, PublicKey publicKey)
      throws GeneralSecurityException {
    Signature signature =
        Signature.getInstance(
            switch (publicKey.getAlgorithm()) {
              case "RSA" -> "SHA256withRSA";
              case "EC" -> "SHA256withECDSA";
              default ->
                  throw new GeneralSecurityException("the certificate's key is neither RSA nor EC");
            });
    String mismatch = "the private key does not belong to the first certificate";
    byte[] probe = "probe".getBytes(StandardCharsets.US_ASCII);
    try {
      PrivateKey key =
          KeyFactory.getInstance(publicKey.getAlgorithm())
              .generatePrivate(new PKCS8EncodedKeySpec(pkcs8));
      signature.initSign(key);
      signature.update(probe);
      byte[] signed = signature.sign();
      signature.initVerify(publicKey);
      signature.update(probe);
      if (signature.verify(signed)) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw new GeneralSecurityException(mismatch, e);
    }
    throw new GeneralSecurityException(mismatch);
  }

  /**
   * Wraps a PKCS #1 or SEC 1 key in PKCS #8 (RFC 5208), the only form that the JDK reads. The
   * algorithm identifier is the first element of the encoded public key.
   */
  private static byte[] toPkcs8(byte[] key, PublicKey publicKey) {
    byte[] info = publicKey.getEncoded();
    int start = info[1] < 0 ? 2 + (info[1] & 0x7f) : 2;
    byte[] algorithm = Arrays.copyOfRange(info, start, start + 2 + info[start + 1]);
    return der(DER_SEQUENCE, der(DER_INTEGER, new byte[1]), algorithm, der(DER_OCTET_STRING, key));
  }

  /** Encodes a DER element of less than 64 KB. */
  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteBuffer out = ByteBuffer.allocate(4 + length).put((byte) tag);
    if (length > 0xff) {
      out.put((byte) 0x82).put((byte) (length >> 8));
    } else if (length > 0x7f) {
      out.put((byte) 0x81);
    }
    out.put((byte) length);
    Arrays.stream(parts).forEach(out::put);
    return Arrays.copyOf(out.array(), out.position());
  }

  private static byte[] decode(String base64) throws GeneralSecurityException {
    try {
      return Base64.getMimeDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new GeneralSecurityException("a PEM block is not valid Base64", e);
    }
  }

  /** Describes the leaf certificate, and never the key. */
  @Override
  public String toString() {
    X509Certificate leaf = chain.get(0);
    return leaf.getSubjectX500Principal() + ", valid until " + leaf.getNotAfter().toInstant();
  }
}
