package io.stillpoint.engine.policy;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A range of IPv4 or IPv6 addresses.
 *
 * @param bits the length of an address: 32 or 128
 */
record IpRange(BigInteger address, int bits, int prefix) {
  private static final String OCTET = "(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
  private static final String V4 = OCTET + "(?:\\." + OCTET + "){3}";
  private static final String V6 = "[0-9a-fA-F]{0,4}:[0-9a-fA-F:.]{1,44}";

  private static final Pattern SYNTAX =
      Pattern.compile("(?:(" + V4 + ")|(" + V6 + "))(?:/([0-9]{1,3}))?");

  /** Parses CIDR notation or a single address. */
  static Optional<IpRange> parse(String text) {
    Matcher parts = SYNTAX.matcher(text);
    if (!parts.matches()) {
      return Optional.empty();
    }
    // Neither four octets nor text in brackets is ever looked up in the DNS.
    String literal = parts.group(1) != null ? parts.group(1) : "[" + parts.group(2) + "]";
    try {
      byte[] address = InetAddress.getByName(literal).getAddress();
      int bits = address.length * Byte.SIZE;
      int prefix = parts.group(3) == null ? bits : Integer.parseInt(parts.group(3));
      return prefix > bits
          ? Optional.empty()
          : Optional.of(new IpRange(new BigInteger(1, address), bits, prefix));
    } catch (UnknownHostException e) {
      return Optional.empty();
    }
  }

  boolean contains(IpRange other) {
    return bits == other.bits
        && prefix <= other.prefix
        && address.xor(other.address).bitLength() <= bits - prefix;
  }
}
