package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.CRITICAL;
import static org.apache.felix.hc.api.Result.Status.OK;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Disagreement;
import io.stillpoint.engine.admin.Recovery;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Fails if the name registry and the instances disagree about a table. */
@Component(property = "hc.name=name registry")
public final class NameRegistryCheck implements HealthCheck {
  private final Recovery recovery;

  @Activate
  public NameRegistryCheck(@Reference Recovery recovery) {
    this.recovery = recovery;
  }

  @Override
  public Result execute() {
    List<Disagreement> found = recovery.disagreements();
    return found.isEmpty()
        ? new Result(OK, "Agrees with the reachable instances")
        : new Result(
            CRITICAL,
            "%s (see table:recover --dry-run). '%s': %s"
                .formatted(
                    Formats.count(found.size(), "disagreement"),
                    found.get(0).table(),
                    found.get(0).problem()));
  }
}
