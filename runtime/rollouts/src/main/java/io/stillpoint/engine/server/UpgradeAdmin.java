package io.stillpoint.engine.server;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.Upgrades;
import io.stillpoint.engine.deployment.DeploymentId;
import io.stillpoint.engine.deployment.ServerRegistry;
import io.stillpoint.format.table.DataFormat;
import java.time.Duration;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Upgrades}. */
@Component
public final class UpgradeAdmin implements Upgrades {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final DeploymentId deployment;
  private final ServerRegistry servers;

  @Activate
  public UpgradeAdmin(@Reference DeploymentId deployment, @Reference ServerRegistry servers) {
    this.deployment = deployment;
    this.servers = servers;
  }

  @Override
  public Status status() {
    return AdminErrors.translate("server:list", () -> read(Deadline.after(TIMEOUT)));
  }

  @Override
  public Status finalizeUpgrade() {
    return AdminErrors.translate(
        "upgrade:finalize",
        () -> {
          Deadline deadline = Deadline.after(TIMEOUT);
          deployment.raiseFormat(DataFormat.LATEST, deadline);
          // Also shows an older server that has started meanwhile.
          return read(deadline);
        });
  }

  private Status read(Deadline deadline) {
    List<String> older =
        servers.unableToRead(DataFormat.LATEST, deadline).stream()
            .map(report ->
                "%s on %s (%s)"
                    .formatted(report.id(), report.details().host(), report.details().version()))
            .toList();
    return new Status(
        deployment.storedFormat(deadline).number(), DataFormat.LATEST.number(), older);
  }
}
