package io.stillpoint.postgres;

import io.stillpoint.fixtures.postgres.TestServer;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * A TCP proxy in front of the {@link TestServer} that injects a fault at a chosen round trip. A
 * round trip is one statement, commit or rollback. Counting starts when a session sends a given
 * byte sequence, the marker.
 */
public final class FaultProxy implements AutoCloseable {
  /** The fault to inject. */
  public enum Fault {
    /** Disconnects the session before PostgreSQL receives the statement. */
    CUT_BEFORE(false, false),
    /** Disconnects the session after PostgreSQL has responded, and discards the response. */
    CUT_AFTER(true, false),
    /**
     * Like {@link #CUT_BEFORE}, but disconnects all sessions and rejects new ones, as if the client
     * had crashed.
     */
    KILL_BEFORE(false, true),
    /** Like {@link #CUT_AFTER}, but disconnects all sessions and rejects new ones. */
    KILL_AFTER(true, true),
    /** Withholds the statement until {@link #disarm}, then disconnects the session. */
    STALL(false, false),
    /** Withholds the statement until {@link #disarm}, then delivers it. */
    HOLD(false, false);

    private final boolean delivers;
    private final boolean kills;

    Fault(boolean delivers, boolean kills) {
      this.delivers = delivers;
      this.kills = kills;
    }

    public boolean kills() {
      return kills;
    }
  }

  private static final int TIMEOUT_SECONDS = 20;

  private final ServerSocket listener;
  private final int serverPort;
  private final Set<Link> links = ConcurrentHashMap.newKeySet();
  private boolean dead;
  private byte[] marker;
  private int faultAtRoundTrip;
  private Fault fault;
  private final Set<Link> targets = new HashSet<>();
  private int maxSessions;
  private int count;
  private boolean fired;
  private CountDownLatch stalled = new CountDownLatch(0);
  private volatile String replaced = "";
  private volatile String replacement = "";

  public FaultProxy() {
    serverPort = TestServer.port();
    try {
      listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    start(this::accept);
  }

  /** Returns the port on which the proxy listens. */
  public int port() {
    return listener.getLocalPort();
  }

  /**
   * Schedules a fault.
   *
   * @param sessions how many sessions to count round trips on, taking the first that send the
   *     marker
   * @param roundTrip when to inject the fault; 1 is the first round trip that contains the marker
   */
  public synchronized void arm(byte[] newMarker, int sessions, int roundTrip, Fault newFault) {
    maxSessions = sessions;
    marker = newMarker;
    faultAtRoundTrip = roundTrip;
    fault = newFault;
    targets.clear();
    count = 0;
    fired = false;
    stalled = new CountDownLatch(1);
  }

  /** Replaces text in all requests. Both strings must be ASCII and have the same length. */
  public void replace(String text, String by) {
    replacement = by;
    replaced = text;
  }

  private byte[] applyReplacement(byte[] sent) {
    if (replaced.isEmpty()) {
      return sent;
    }
    return new String(sent, StandardCharsets.ISO_8859_1)
        .replace(replaced, replacement)
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Resumes normal forwarding and returns whether the fault was injected. */
  public synchronized boolean disarm() {
    marker = null;
    targets.clear();
    dead = false;
    stalled.countDown();
    return fired;
  }

  /** Returns whether the fault has been injected. */
  public synchronized boolean hasFired() {
    return fired;
  }

  private static void start(Runnable run) {
    Thread thread = new Thread(run, "wire");
    thread.setDaemon(true);
    thread.start();
  }

  private void accept() {
    while (!listener.isClosed()) {
      try {
        Socket client = listener.accept();
        if (isDead()) {
          client.close();
        } else {
          Link link = new Link(client, new Socket(InetAddress.getLoopbackAddress(), serverPort));
          links.add(link);
          start(link::forwardRequests);
          start(link::forwardResponses);
        }
      } catch (IOException e) {
        // The proxy was closed, or the client disconnected immediately.
      }
    }
  }

  private synchronized boolean isDead() {
    return dead;
  }

  /** Counts a round trip and returns the fault to inject into it, or null. */
  private synchronized Fault nextFault(Link link, byte[] request) {
    if (marker == null || fired) {
      return null;
    }
    if (targets.size() < maxSessions && contains(request, marker)) {
      targets.add(link);
    }
    if (!targets.contains(link) || ++count < faultAtRoundTrip) {
      return null;
    }
    fired = true;
    dead = fault.kills;
    return fault;
  }

  private static boolean contains(byte[] in, byte[] needle) {
    for (int i = 0; i + needle.length <= in.length; i++) {
      if (java.util.Arrays.equals(in, i, i + needle.length, needle, 0, needle.length)) {
        return true;
      }
    }
    return false;
  }

  private void killAll() {
    links.forEach(Link::close);
  }

  @Override
  public void close() {
    try {
      listener.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      disarm();
      killAll();
    }
  }

  /** One proxied connection: a session or a cancel request. */
  private final class Link {
    /**
     * The protocol messages that complete a request: Sync, Query, Terminate and PasswordMessage.
     */
    private static final String REQUEST_TERMINATORS = "SQXp";

    private final Socket client;
    private final Socket server;
    private final CountDownLatch responded = new CountDownLatch(1);
    private volatile boolean withheld;

    Link(Socket client, Socket server) throws IOException {
      this.client = client;
      this.server = server;
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
    }

    void forwardRequests() {
      try {
        DataInputStream in = new DataInputStream(client.getInputStream());
        OutputStream out = server.getOutputStream();
        int length = in.readInt();
        out.write(ByteBuffer.allocate(4).putInt(length).array());
        out.write(applyReplacement(in.readNBytes(length - 4)));
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        for (int type = in.read(); type >= 0; type = in.read()) {
          int size = in.readInt();
          request.write(ByteBuffer.allocate(5).put((byte) type).putInt(size).array());
          request.write(in.readNBytes(size - 4));
          if (REQUEST_TERMINATORS.indexOf(type) >= 0) {
            Fault injected = nextFault(this, request.toByteArray());
            if (injected != null) {
              inject(injected, out, request.toByteArray());
            }
            if (injected != null && injected != Fault.HOLD) {
              return;
            }
            out.write(applyReplacement(request.toByteArray()));
            request.reset();
          }
        }
      } catch (IOException | InterruptedException e) {
        // One peer has disconnected.
      } finally {
        close();
      }
    }

    private void inject(Fault injected, OutputStream out, byte[] request)
        throws IOException, InterruptedException {
      if (injected.delivers) {
        withheld = true;
        out.write(request);
        if (!responded.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
          throw new IOException("PostgreSQL did not respond");
        }
      } else if ((injected == Fault.STALL || injected == Fault.HOLD)
          && !stalled.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        throw new IOException("the test did not call disarm()");
      }
      if (injected.kills) {
        killAll();
      }
    }

    void forwardResponses() {
      byte[] buffer = new byte[8192];
      try {
        InputStream in = server.getInputStream();
        OutputStream out = client.getOutputStream();
        for (int n = in.read(buffer); n >= 0; n = in.read(buffer)) {
          if (withheld) {
            responded.countDown();
          } else {
            out.write(buffer, 0, n);
          }
        }
      } catch (IOException e) {
        // One peer has disconnected.
      } finally {
        close();
      }
    }

    void close() {
      links.remove(this);
      try {
        client.close();
        server.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
