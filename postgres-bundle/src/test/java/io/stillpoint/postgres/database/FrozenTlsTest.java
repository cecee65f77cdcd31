package io.stillpoint.postgres.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.fixtures.postgres.TestServer;
import io.stillpoint.postgres.TestAddresses;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.security.KeyStore;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Connects through a TLS proxy that stops reading in the middle of a large request. */
@Tag("RT-4")
@Tag("slow")
@SuppressWarnings("FutureReturnValueIgnored")
class FrozenTlsTest {
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final List<Socket> sockets = new CopyOnWriteArrayList<>();

  @Test
  void endsCallThatIsSendingToFrozenHost(@TempDir Path folder) throws Exception {
    SSLContext tls = selfSigned(folder.resolve("keys.p12"));
    Address base = TestAddresses.of("postgres");
    try (ServerSocket listener = new ServerSocket(0, 8, InetAddress.getLoopbackAddress())) {
      threads.submit(() -> accept(listener, tls));
      Address address =
          new Address(
              base.host(),
              listener.getLocalPort(),
              base.database(),
              base.user(),
              base.password(),
              base.schema(),
              "require",
              "");
      try (Database database = TestDatabases.open(address, 1)) {
        try {
          Throwable failure =
              CompletableFuture.runAsync(() -> send(database, 32 << 20, 3), threads)
                  .handle((none, e) -> e.getCause())
                  .get(30, TimeUnit.SECONDS);
          assertInstanceOf(StorageException.class, failure);
          send(database, 1, 20);
        } finally {
          for (Socket socket : sockets) {
            socket.close();
          }
        }
      }
    } finally {
      threads.shutdownNow();
    }
  }

  private static void send(Database database, int bytes, int seconds) {
    database.read(
        session -> {
          try (PreparedStatement select = session.prepare("SELECT length(?::bytea)")) {
            select.setBytes(1, new byte[bytes]);
            return select.execute();
          }
        },
        Deadline.after(Duration.ofSeconds(seconds)));
  }

  private Void accept(ServerSocket listener, SSLContext tls) throws IOException {
    while (true) {
      Socket plain = listener.accept();
      Socket server = new Socket(InetAddress.getLoopbackAddress(), TestServer.port());
      sockets.addAll(List.of(plain, server));
      // Accept the SSLRequest.
      plain.getInputStream().readNBytes(8);
      plain.getOutputStream().write('S');
      Socket client = tls.getSocketFactory().createSocket(plain, null, true);
      threads.submit(forwardOneMegabyte(client, server));
      threads.submit(forwardOneMegabyte(server, client));
    }
  }

  private static Callable<Void> forwardOneMegabyte(Socket from, Socket to) {
    return () -> {
      byte[] buffer = new byte[8192];
      for (int total = 0, n;
          total < 1 << 20 && (n = from.getInputStream().read(buffer)) > 0;
          total += n) {
        to.getOutputStream().write(buffer, 0, n);
      }
      return null;
    };
  }

  private static SSLContext selfSigned(Path file) throws Exception {
    String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
    ProcessBuilder generate =
        new ProcessBuilder(
            keytool,
            "-genkeypair",
            "-keyalg",
            "EC",
            "-dname",
            "CN=test",
            "-storepass",
            "secret",
            "-keystore",
            file.toString());
    assertEquals(0, generate.start().waitFor());
    char[] password = "secret".toCharArray();
    KeyManagerFactory keys = KeyManagerFactory.getInstance("PKIX");
    keys.init(KeyStore.getInstance(file.toFile(), password), password);
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys.getKeyManagers(), null, null);
    return context;
  }
}
