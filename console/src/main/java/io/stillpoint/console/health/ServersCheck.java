package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Servers;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Warns of other servers that have stopped reporting without shutting down. */
@Component(property = "hc.name=servers")
public final class ServersCheck implements HealthCheck {
  /** A silent server counts as removed after this time, as a replaced container never returns. */
  private static final Duration MAX_ABSENCE = Duration.ofHours(1);

  private final Servers servers;

  @Activate
  public ServersCheck(@Reference Servers servers) {
    this.servers = servers;
  }

  @Override
  public Result execute() {
    return check(servers.others(), Instant.now());
  }

  static Result check(List<Servers.Summary> others, Instant now) {
    List<String> silent =
        others.stream()
            .filter(Servers.Summary::isUnreachable)
            .filter(server -> server.lastContact().plus(MAX_ABSENCE).isAfter(now))
            .map(server -> server.id() + " on " + server.host())
            .toList();
    return silent.isEmpty()
        ? new Result(OK, "None has stopped reporting in the last hour")
        : new Result(
            WARN,
            "Stopped reporting without shutting down (see server:list): " + Formats.names(silent));
  }
}
