package io.stillpoint.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DDB-9")
class LineCheckerTest {
  private static final String HEAD =
      "POST /0123456789abcdefghij HTTP/1.1\r\nToken: 0123456789abcdefghijklmn\r\n\r\n";

  @Test
  void judgesAWholeHeadAsItsSingleBytes() {
    for (int position = 0; position < HEAD.length(); position++) {
      for (int value = 0; value < 256; value++) {
        ByteBuf input =
            Unpooled.wrappedBuffer(HEAD.getBytes(StandardCharsets.US_ASCII))
                .setByte(position, value);
        LineChecker whole = new LineChecker();
        whole.check(input, 0, HEAD.length());
        LineChecker single = new LineChecker();
        for (int at = 0; at < HEAD.length(); at++) {
          single.check(input, at, at + 1);
        }
        assertEquals(single.isValid(), whole.isValid(), value + " at " + position);
      }
    }
  }
}
