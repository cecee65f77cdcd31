package io.stillpoint.listener;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.CorruptedFrameException;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.DefaultLastHttpContent;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.util.List;

/**
 * Decodes the requests of one connection, and rejects what Netty's decoder tolerates but a proxy
 * might read differently (RFC 9112, section 11.2). Confined to the connection's event loop.
 *
 * <p>As in Netty, a rejected request or body ends with an {@link HttpObject} whose {@link
 * HttpObject#decoderResult} is a failure, and all later input is discarded. The next handler must
 * then send an error and close the connection.
 */
public final class RequestDecoder extends HttpRequestDecoder {
  private static final int MAX_REQUEST_LINE = 8 * 1024;
  private static final int MAX_CHUNK = 64 * 1024;

  /** Each header costs some 100 bytes of heap, however short it is. */
  private static final int MAX_HEADERS = 100;

  private final LineChecker lines = new LineChecker();
  private int headerCount;
  private boolean rejected;

  /**
   * Creates a decoder.
   *
   * @param maxHeaderBytes the limit for all headers of a request together
   */
  public RequestDecoder(int maxHeaderBytes) {
    super(
        new HttpDecoderConfig()
            .setMaxInitialLineLength(MAX_REQUEST_LINE)
            .setMaxHeaderSize(maxHeaderBytes)
            .setMaxChunkSize(MAX_CHUNK));
  }

  /**
   * Lets Netty take one step, and checks its input and output. A step consumes either lines of the
   * head or of the chunked framing, or else a piece of the body, which may hold any bytes.
   */
  @Override
  protected void decode(ChannelHandlerContext context, ByteBuf input, List<Object> out)
      throws Exception {
    if (rejected) {
      input.skipBytes(input.readableBytes());
      return;
    }
    int start = input.readerIndex();
    super.decode(context, input, out);
    // ByteToMessageDecoder empties the list before each step.
    if (out.isEmpty() || !isBodyData(out.get(0))) {
      lines.check(input, start, input.readerIndex());
    }
    if (out.isEmpty()) {
      return;
    }
    HttpObject first = (HttpObject) out.get(0);
    if (first.decoderResult().isFailure()) {
      rejected = true;
    } else if (!lines.isValid() || (first instanceof HttpRequest head && !hasClearLength(head))) {
      reject(first, out);
    } else if (out.getLast() instanceof LastHttpContent) {
      lines.expectRequestLine();
    }
  }

  private static boolean isBodyData(Object message) {
    return message instanceof HttpContent content && content.content().isReadable();
  }

  /** Returns whether the headers give the body's length in at most one way (RFC 9112, 6.3). */
  private static boolean hasClearLength(HttpRequest request) {
    HttpHeaders headers = request.headers();
    if (!headers.contains(HttpHeaderNames.TRANSFER_ENCODING)) {
      // After this header of an obsolete WebSocket draft, Netty would assume a body of 8 bytes.
      return !headers.contains(HttpHeaderNames.SEC_WEBSOCKET_KEY1);
    }
    List<String> codings = headers.getAll(HttpHeaderNames.TRANSFER_ENCODING);
    return codings.size() == 1
        && codings.get(0).equalsIgnoreCase("chunked")
        && !headers.contains(HttpHeaderNames.CONTENT_LENGTH)
        && !request.protocolVersion().equals(HttpVersion.HTTP_1_0);
  }

  /** Replaces the output of a step with one failed message. */
  private void reject(HttpObject first, List<Object> out) {
    HttpObject failed = first instanceof HttpRequest ? first : new DefaultLastHttpContent();
    failed.setDecoderResult(
        DecoderResult.failure(new CorruptedFrameException("The request is not valid HTTP/1.1")));
    out.forEach(ReferenceCountUtil::release);
    out.clear();
    out.add(failed);
    rejected = true;
  }

  @Override
  protected HttpMessage createMessage(String[] requestLine) throws Exception {
    headerCount = 0;
    // The name is case-sensitive (RFC 9112, 2.3). Netty reports the exception as a failed request.
    if (!requestLine[2].startsWith("HTTP/")) {
      throw new CorruptedFrameException("The protocol is not HTTP");
    }
    return super.createMessage(requestLine);
  }

  @Override
  protected AsciiString splitHeaderName(byte[] line, int start, int length) {
    if (++headerCount > MAX_HEADERS) {
      throw new TooLongHttpHeaderException();
    }
    return super.splitHeaderName(line, start, length);
  }
}
