package io.stillpoint.listener;

import static io.netty.handler.codec.http.HttpConstants.CR;
import static io.netty.handler.codec.http.HttpConstants.HT;
import static io.netty.handler.codec.http.HttpConstants.LF;
import static io.netty.handler.codec.http.HttpConstants.SP;

import io.netty.buffer.ByteBuf;

/**
 * Checks the raw lines of one connection's requests: all bytes except those of the bodies. Netty
 * trims, skips or joins the offending bytes, so the decoded request no longer shows them. The
 * sections below are those of RFC 9112.
 */
final class LineChecker {
  private static final byte DEL = 0x7f;
  private static final long EACH_BYTE = 0x0101_0101_0101_0101L;
  private static final long TOP_BITS = 0x8080_8080_8080_8080L;

  /** One after the method, and one after the target. */
  private static final int SPACES_IN_REQUEST_LINE = 2;

  private byte previous = LF;
  private boolean inRequestLine = true;
  private int spaces;
  private boolean valid = true;

  /** Returns whether all bytes so far were acceptable. */
  boolean isValid() {
    return valid;
  }

  /** Records the end of a request. */
  void expectRequestLine() {
    inRequestLine = true;
    spaces = 0;
  }

  /** Checks the next bytes, up to but not including the index {@code to}. */
  void check(ByteBuf input, int from, int to) {
    for (int start = from; start < to && valid; start += Long.BYTES) {
      int end = Math.min(start + Long.BYTES, to);
      // Signatures and session tokens are long, and of such a run only the first byte matters.
      if (end - start == Long.BYTES && isAllVisible(input.getLong(start))) {
        end = start + 1;
      }
      for (int at = start; at < end; at++) {
        byte next = input.getByte(at);
        valid &= accepts(next);
        previous = next;
      }
    }
  }

  /** Returns whether each of eight bytes lies between SP and DEL. Any other sets a top bit. */
  private static boolean isAllVisible(long bytes) {
    return (((bytes - (SP + 1) * EACH_BYTE) | (bytes + EACH_BYTE)) & TOP_BITS) == 0;
  }

  private boolean accepts(byte next) {
    if (previous == CR || next == LF) {
      // Empty lines may precede the request line. CR and LF occur only as a pair (2.2).
      inRequestLine &= spaces == 0;
      return previous == CR && next == LF;
    }
    if (next == SP || next == HT) {
      // Whitespace at the start of a line would continue the previous header (5.2).
      return previous != LF && (!inRequestLine || acceptsSeparator(next));
    }
    return next == CR || !isControl(next);
  }

  /** Single spaces separate the parts of the request line (3). */
  private boolean acceptsSeparator(byte next) {
    spaces++;
    return next == SP && spaces <= SPACES_IN_REQUEST_LINE;
  }

  private static boolean isControl(byte value) {
    return Byte.toUnsignedInt(value) < SP || value == DEL;
  }
}
