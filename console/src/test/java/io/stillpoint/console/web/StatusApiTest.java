package io.stillpoint.console.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import io.stillpoint.backup.admin.DisasterRecovery;
import io.stillpoint.engine.admin.AdminException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.Timeout.ThreadMode;

/** Tests that a source that hangs cannot use up the threads that also serve the health probes. */
@Tag("OPS-14")
class StatusApiTest {
  @Test
  @Timeout(value = 30, threadMode = ThreadMode.SEPARATE_THREAD)
  void sharesOneReadOfArchivesThatHangs() throws Exception {
    Semaphore reads = new Semaphore(0);
    CompletableFuture<Object> hanging = new CompletableFuture<>();
    InvocationHandler hang =
        (proxy, method, arguments) -> {
          reads.release();
          return hanging.join();
        };
    Class<DisasterRecovery> type = DisasterRecovery.class;
    StatusApi status = new StatusApi();
    status.disasterRecoveryService =
        Optional.of(
            type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, hang)));
    Route route =
        Route.get(
            "/(?<account>.+):(?<table>.+)",
            Audience.READER,
            status.sharedOfTable(status::archives));
    WebExchange exchange = new WebExchange(new NioSocketChannel());
    exchange.setHead(
        new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/000000000000:Music"));
    Route.Request call = new Route.Request(route, exchange, Optional.empty(), null);
    for (int i = 0; i < 3; i++) {
      // Ends the wait, as its timeout would.
      Thread.currentThread().interrupt();
      assertThrows(AdminException.class, () -> route.handler().serve(call));
      assertTrue(Thread.interrupted());
    }
    reads.acquire();
    assertEquals(0, reads.availablePermits());
    hanging.complete(null);
  }
}
