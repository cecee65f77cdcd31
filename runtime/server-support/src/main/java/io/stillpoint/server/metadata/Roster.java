package io.stillpoint.server.metadata;

import io.stillpoint.api.bytes.Bytes;
import java.util.Map;
import java.util.TreeMap;

/**
 * The servers that have the store open, in one entry.
 *
 * @param heartbeat the number of the latest heartbeat of any server
 * @param servers the number of each server's own latest heartbeat, by its ID
 */
record Roster(long heartbeat, Map<String, Long> servers) {
  static Roster read(Transaction transaction) {
    return transaction.get(Key.ROSTER).map(Roster::decode).orElse(new Roster(0, Map.of()));
  }

  private static Roster decode(Bytes stored) {
    Decoder in = new Decoder(stored);
    long heartbeat = in.number();
    Map<String, Long> servers = new TreeMap<>();
    in.list(() -> Map.entry(in.text(), in.number()))
        .forEach(server -> servers.put(server.getKey(), server.getValue()));
    return new Roster(heartbeat, servers);
  }

  void write(Transaction transaction) {
    Encoder out = new Encoder().number(heartbeat);
    out.list(servers.entrySet(), server -> out.text(server.getKey()).number(server.getValue()));
    transaction.put(Key.ROSTER, out.finish());
  }
}
