package io.stillpoint.bench.baseline;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketChannel;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequestDecoder;
import io.netty.handler.codec.http.LastHttpContent;
import io.stillpoint.bench.load.Wrk;
import io.stillpoint.bench.measure.Contender;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.SplittableRandom;

/**
 * Serves a {@link RowStore} through a minimal HTTP server. It ignores the request's content, reads
 * or writes one random row, and responds with 200. This "floor" shows the cost of the client, HTTP
 * and the database without any DynamoDB logic.
 */
// Write futures can be ignored: wrk reports a broken connection and fails the run.
@SuppressWarnings("FutureReturnValueIgnored")
public final class FloorServer implements AutoCloseable {
  private static final String RESPONSE_HEADERS =
      "HTTP/1.1 200 OK\r\nContent-Type: application/x-amz-json-1.0\r\nContent-Length: ";

  private final MultiThreadIoEventLoopGroup loops =
      new MultiThreadIoEventLoopGroup(
          Runtime.getRuntime().availableProcessors(), NioIoHandler.newFactory());
  private final RowStore rows;
  private final URI endpoint;
  private final int keys;

  /**
   * Starts the server on a free loopback port.
   *
   * @param rows the store, which this server closes
   * @param keys the number of distinct row keys
   */
  public FloorServer(RowStore rows, int keys) {
    this.rows = rows;
    this.keys = keys;
    Channel listener =
        new ServerBootstrap()
            .group(loops)
            .channel(NioServerSocketChannel.class)
            .childHandler(
                new ChannelInitializer<SocketChannel>() {
                  @Override
                  protected void initChannel(SocketChannel channel) {
                    channel.pipeline().addLast(new HttpRequestDecoder(), new RequestHandler());
                  }
                })
            .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .syncUninterruptibly()
            .channel();
    int port = ((InetSocketAddress) listener.localAddress()).getPort();
    endpoint = URI.create("http://127.0.0.1:" + port + "/");
  }

  /** Handles one connection. The client does not pipeline requests. */
  private final class RequestHandler extends SimpleChannelInboundHandler<HttpObject> {
    private final SplittableRandom random = new SplittableRandom(hashCode());

    @Override
    protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
      if (part instanceof LastHttpContent) {
        rows.submit(random.nextInt(keys), body -> context.writeAndFlush(response(body)));
      }
    }

    /** Closes quietly, because wrk resets its connections at the end of a run. */
    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      context.close();
    }
  }

  private static ByteBuf response(byte[] body) {
    byte[] head = (RESPONSE_HEADERS + body.length + "\r\n\r\n").getBytes(StandardCharsets.US_ASCII);
    return Unpooled.wrappedBuffer(head, body);
  }

  /** Returns a contender that measures this server's throughput under the given load. */
  public Contender contender(String operation, int partitions, Duration warmUp, Duration run) {
    return Contender.timed(
        "floor",
        warmUp,
        run,
        time -> {
          Wrk.Result result = new Wrk(endpoint, operation, partitions).run(time);
          rows.throwIfFailed();
          return result.throughput();
        });
  }

  @Override
  public void close() throws IOException {
    loops.shutdownGracefully().syncUninterruptibly();
    rows.close();
  }
}
