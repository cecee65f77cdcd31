package io.stillpoint.console.server;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Servers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The servers that this one can describe, as it last knew them while the metadata store is down.
 *
 * @param servers this server, and then the others by ID
 * @param problem why other servers may be missing; empty if the list is complete
 */
public record KnownServers(List<Servers.Summary> servers, Optional<String> problem) {
  /** Reads the list. Blocks for some seconds if the metadata store does not answer. */
  public static KnownServers read(Servers deployment) {
    List<Servers.Summary> servers = new ArrayList<>(List.of(deployment.self()));
    try {
      servers.addAll(deployment.others());
      return new KnownServers(servers, Optional.empty());
    } catch (AdminException e) {
      servers.addAll(deployment.lastKnownOthers());
      return new KnownServers(
          servers,
          Optional.of(
              "The other servers cannot be listed. Any that are shown are as they last reported. "
                  + e.getMessage()));
    }
  }
}
