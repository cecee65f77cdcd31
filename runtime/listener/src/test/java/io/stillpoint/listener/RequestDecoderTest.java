package io.stillpoint.listener;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which requests both listeners take for HTTP, however the network splits them. */
@Tag("DDB-9")
class RequestDecoderTest {
  private static final String GET = "GET / HTTP/1.1\r\n";
  private static final String POST = "POST / HTTP/1.1\r\n";
  private static final String CHUNKED = POST + "Transfer-Encoding: chunked\r\n\r\n";
  private static final String VALID = GET + "A: b\r\n\r\n";

  private enum Outcome {
    COMPLETE,
    REJECTED
  }

  @ParameterizedTest(name = "[{index}]")
  @ValueSource(
      strings = {
        "\0" + VALID,
        " " + VALID,
        "\r" + VALID,
        "\n" + VALID,
        "GET /\0 HTTP/1.1\r\n\r\n",
        "GET /a\177 HTTP/1.1\r\n\r\n",
        "GET /a\rb HTTP/1.1\r\n\r\n",
        "GET  / HTTP/1.1\r\n\r\n",
        "GET\t/ HTTP/1.1\r\n\r\n",
        "GET\r/ HTTP/1.1\r\n\r\n",
        "GET / HTTP/1.1 \r\n\r\n",
        "GET / HTTP/1.1\r\r\n\r\n",
        "GET / HTTP/1.1\n\r\n",
        "GET / http/1.1\r\n\r\n",
        "GET / HTTP/1.01\r\n\r\n",
        GET + "A: b\0c\r\n\r\n",
        GET + "A: b\0\r\n\r\n",
        GET + "A\0: b\r\n\r\n",
        GET + "A: b\rC: d\r\n\r\n",
        GET + "A: b\r\r\n\r\n",
        GET + "A:\rb\r\n\r\n",
        GET + "A: \013b\r\n\r\n",
        GET + "A: b\nC: d\r\n\r\n",
        GET + "A: b\r\n\n",
        GET + "A: b\r\n c\r\n\r\n",
        GET + "A: b\r\n\tc\r\n\r\n",
        GET + "A: b\r\n \r\n\r\n",
        GET + " A: b\r\n\r\n",
        GET + "A : b\r\n\r\n",
        GET + "A\t: b\r\n\r\n",
        GET + ": b\r\n\r\n",
        GET + "A\r\n\r\n",
        POST + "Content-Length: 2\r\nContent-Length: 3\r\n\r\n{}",
        POST + "Content-Length: 2\r\nContent-Length: 2\r\n\r\n{}",
        POST + "Content-Length: 2, 2\r\n\r\n{}",
        POST + "Content-Length: +2\r\n\r\n{}",
        POST + "Content-Length: -0\r\n\r\n",
        POST + "Content-Length:\r\n\r\n",
        "POST / HTTP/1.0\r\nContent-Length: 2\r\nContent-Length: 3\r\n\r\n{}",
        "POST / HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        POST + "Transfer-Encoding: chunked\r\nContent-Length: 5\r\n\r\n0\r\n\r\n",
        POST + "Transfer-Encoding: identity\r\nContent-Length: 2\r\n\r\n{}",
        POST + "Transfer-Encoding: xchunked\r\n\r\n0\r\n\r\n",
        POST + "Transfer-Encoding:\r\n\r\n",
        POST + "Transfer-Encoding: gzip, chunked\r\n\r\n0\r\n\r\n",
        POST + "Transfer-Encoding: chunked, identity\r\n\r\n0\r\n\r\n",
        POST + "Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        POST + "Transfer-Encoding:\r\n chunked\r\n\r\n0\r\n\r\n",
        GET + "Sec-WebSocket-Key1: a\r\nSec-WebSocket-Key2: b\r\n\r\n",
        CHUNKED + "2\n{}\r\n0\r\n\r\n",
        CHUNKED + "2\r\n{}\n0\r\n\r\n",
        CHUNKED + "2;a\rb\r\n{}\r\n0\r\n\r\n",
        CHUNKED + "2;a\0b\r\n{}\r\n0\r\n\r\n",
        CHUNKED + "2;a=\"\177\"\r\n{}\r\n0\r\n\r\n",
        CHUNKED + "2\r\n{}\r\n\0001\r\n \r\n0\r\n\r\n",
        CHUNKED + "2\0\r\n{}\r\n0\r\n\r\n",
        CHUNKED + " 2\r\n{}\r\n0\r\n\r\n",
        CHUNKED + "0\r\nA: b\r\n c\r\n\r\n"
      })
  void rejectsRequestAndAllThatFollows(String request) {
    assertOutcomes(List.of(Outcome.REJECTED), request + VALID);
    assertOutcomes(List.of(Outcome.COMPLETE, Outcome.REJECTED), VALID + request + VALID);
  }

  @ParameterizedTest(name = "[{index}]")
  @ValueSource(
      strings = {
        "\r\n" + VALID,
        "GET / HTTP/1.0\r\n\r\n",
        GET + "A:\tb  c\t\r\nD:\r\nE: \344\r\n\r\n",
        POST + "Content-Length: 6\r\n\r\n\0\n \r\t\r",
        POST + "Transfer-Encoding: Chunked\r\n\r\n0\r\n\r\n",
        CHUNKED + "3;a=b\r\n\0\n\r\r\n1\r\n \r\n0\r\nA: b c d e\r\n\r\n"
      })
  void acceptsRequestAndTheNextOne(String request) {
    assertOutcomes(List.of(Outcome.COMPLETE, Outcome.COMPLETE), request + VALID);
  }

  private static void assertOutcomes(List<Outcome> expected, String input) {
    byte[] bytes = input.getBytes(StandardCharsets.ISO_8859_1);
    for (int packetSize = bytes.length; packetSize > 0; packetSize--) {
      assertEquals(expected, decode(bytes, packetSize), "in packets of " + packetSize);
    }
  }

  private static List<Outcome> decode(byte[] input, int packetSize) {
    EmbeddedChannel channel = new EmbeddedChannel(new RequestDecoder(1024));
    for (int start = 0; start < input.length; start += packetSize) {
      channel.writeInbound(
          Unpooled.copiedBuffer(input, start, Math.min(packetSize, input.length - start)));
    }
    List<Outcome> outcomes = new ArrayList<>();
    for (HttpObject next = channel.readInbound(); next != null; next = channel.readInbound()) {
      if (next.decoderResult().isFailure()) {
        outcomes.add(Outcome.REJECTED);
      } else if (next instanceof LastHttpContent) {
        outcomes.add(Outcome.COMPLETE);
      }
      ReferenceCountUtil.release(next);
    }
    channel.finishAndReleaseAll();
    return outcomes;
  }
}
