package io.stillpoint.cassandra.testing;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BiPredicate;

/**
 * The main class of a node that a test can cut off from its peers, without privileges or firewall
 * rules. It runs Cassandra and silently drops the messages to some addresses. Clients still reach
 * the node. Only this class file is on the node's class path, so it must not have nested classes.
 */
public final class PartitionableDaemon {
  /** A file with one unreachable address per line. The node deletes it once it is in effect. */
  static final String REQUEST = "unreachable";

  private static volatile List<String> unreachable = List.of();

  private PartitionableDaemon() {}

  public static void main(String[] args) throws Exception {
    Class.forName("org.apache.cassandra.service.CassandraDaemon")
        .getMethod("main", String[].class)
        .invoke(null, (Object) args);
    Class<?> messaging = Class.forName("org.apache.cassandra.net.MessagingService");
    Object sink =
        messaging.getField("outboundSink").get(messaging.getMethod("instance").invoke(null));
    BiPredicate<Object, InetSocketAddress> isDelivered =
        (message, to) -> !unreachable.contains(to.getAddress().getHostAddress());
    sink.getClass().getMethod("add", BiPredicate.class).invoke(sink, isDelivered);
    Path request = Path.of(REQUEST);
    while (true) {
      if (Files.exists(request)) {
        unreachable = Files.readAllLines(request);
        Files.delete(request);
      }
      TimeUnit.MILLISECONDS.sleep(100);
    }
  }
}
