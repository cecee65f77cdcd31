package io.stillpoint.console.web;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.HttpObject;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.time.Duration;

/** Sends the body of a response in parts, from a worker thread. A write waits for a slow client. */
record ResponseStream(Channel channel) implements WritableByteChannel {
  private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(1);

  @Override
  public int write(ByteBuffer part) throws IOException {
    byte[] bytes = new byte[part.remaining()];
    part.get(bytes);
    send(new DefaultHttpContent(Unpooled.wrappedBuffer(bytes)));
    return bytes.length;
  }

  void send(HttpObject message) throws IOException {
    ChannelFuture written = channel.writeAndFlush(message);
    if (!written.awaitUninterruptibly(WRITE_TIMEOUT.toMillis()) || !written.isSuccess()) {
      close();
      throw new IOException("The client has gone, or does not read.");
    }
  }

  @Override
  public boolean isOpen() {
    return channel.isActive();
  }

  @Override
  public void close() {
    var _ = channel.close();
  }
}
