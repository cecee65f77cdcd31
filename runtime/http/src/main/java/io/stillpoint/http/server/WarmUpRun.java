package io.stillpoint.http.server;

import io.stillpoint.engine.request.WarmUp;
import io.stillpoint.engine.request.WarmUp.Sample;
import io.stillpoint.engine.request.WarmUp.Script;
import io.stillpoint.http.config.Mode;
import io.stillpoint.http.config.Settings;
import io.stillpoint.server.tls.ReloadingTls;
import io.stillpoint.support.concurrent.Threads;
import java.io.IOException;
import java.net.URI;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the requests of a {@link WarmUp} through a listener of its own. That listener has the
 * endpoint's limits and certificate, but a free port on loopback, so the endpoint neither counts
 * nor accepts these requests.
 */
public final class WarmUpRun {
  private static final Logger LOG = LoggerFactory.getLogger(WarmUpRun.class);
  private static final long POLL_MILLIS = 250;
  private static final long CLEANUP_SECONDS = 2;

  /** Spares the database, which is serving the other servers' clients. */
  private static final int MAX_REQUESTS_PER_SECOND = 1_000;

  private static final int ROUNDS_PER_CONNECTION = 4;

  /** A client gives up after this many. The first requests may time out on a slow machine. */
  private static final int MAX_FAILURES = 5;

  private final WarmUp warmUp;
  private final HttpServer server;
  private final URI address;
  private final long pauseMicros;
  private final CountDownLatch stopping = new CountDownLatch(1);
  private final CountDownLatch clients;
  private final AtomicInteger succeeded = new AtomicInteger();
  private final AtomicInteger failed = new AtomicInteger();

  private WarmUpRun(WarmUp warmUp, HttpServer server) {
    this.warmUp = warmUp;
    this.server = server;
    address = server.address();
    clients = new CountDownLatch(warmUp.scripts().size());
    pauseMicros = TimeUnit.SECONDS.toMicros(warmUp.scripts().size()) / MAX_REQUESTS_PER_SECOND;
  }

  /**
   * Sends requests while both the caller and the warm-up want more. Failures are only logged,
   * because a cold server can still serve.
   */
  public static void run(WarmUp warmUp, Settings endpoint, BooleanSupplier wanted)
      throws InterruptedException {
    Settings own =
        new Settings(
            "127.0.0.1",
            0,
            Set.of(),
            endpoint.region(),
            endpoint.threads(),
            endpoint.limits(),
            endpoint.tls(),
            Set.of(),
            Mode.STANDARD);
    try (HttpServer server = new HttpServer(own, warmUp::handler, () -> Phase.STARTING)) {
      LOG.info("Warming up on {} while other servers serve the clients.", server.address());
      new WarmUpRun(warmUp, server).runClients(wanted);
    } catch (BindException e) {
      LOG.warn("Cannot warm up: {}", e.getMessage());
    }
  }

  private void runClients(BooleanSupplier wanted) throws InterruptedException {
    try {
      warmUp
          .scripts()
          .forEach(script -> Threads.start("stillpoint-warm-up-client", () -> runClient(script)));
      boolean gaveUp = false;
      while (!gaveUp && wanted.getAsBoolean() && warmUp.mayContinue()) {
        gaveUp = clients.await(POLL_MILLIS, TimeUnit.MILLISECONDS);
      }
    } finally {
      stopping.countDown();
    }
    if (!clients.await(CLEANUP_SECONDS, TimeUnit.SECONDS)) {
      LOG.info("The warm-up leaves the deletion of its items to the next one.");
    }
    LOG.info("Warmed up with {} requests; {} more failed.", succeeded, failed);
  }

  private void runClient(Script script) {
    try {
      int failures = 0;
      while (stopping.getCount() > 0 && failures < MAX_FAILURES) {
        try (LoopbackClient client = connect()) {
          sendRounds(client, script.round());
        } catch (IOException e) {
          failures++;
          countFailure(e);
        }
      }
      try (LoopbackClient client = connect()) {
        send(client, script.cleanup());
      }
    } catch (IOException | GeneralSecurityException e) {
      countFailure(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      clients.countDown();
    }
  }

  private void sendRounds(LoopbackClient client, List<Sample> round)
      throws IOException, InterruptedException {
    for (int i = 0; i < ROUNDS_PER_CONNECTION * round.size(); i++) {
      if (stopping.await(pauseMicros, TimeUnit.MICROSECONDS)) {
        return;
      }
      send(client, round.get(i % round.size()));
    }
  }

  private void send(LoopbackClient client, Sample sample) throws IOException {
    client.post(warmUp.sign(address.getAuthority(), sample), sample.body());
    succeeded.incrementAndGet();
  }

  private void countFailure(Exception e) {
    if (failed.incrementAndGet() == 1) {
      LOG.info("A request of the warm-up has failed: {}", e.toString());
    }
  }

  /** Trusts exactly the listener's certificate. A new context forces a full handshake. */
  private LoopbackClient connect() throws IOException, GeneralSecurityException {
    ReloadingTls tls = server.tls();
    if (tls == null) {
      return new LoopbackClient(address, Optional.empty());
    }
    KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
    trusted.load(null, null);
    trusted.setCertificateEntry("own", tls.chain().get(0));
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(trusted);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(null, trust.getTrustManagers(), null);
    return new LoopbackClient(address, Optional.of(context));
  }
}
