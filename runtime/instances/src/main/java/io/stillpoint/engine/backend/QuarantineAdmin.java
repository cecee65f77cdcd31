package io.stillpoint.engine.backend;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Quarantine;
import io.stillpoint.engine.admin.QuarantineSummary;
import java.util.List;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Quarantine} on top of {@link InstanceQuarantine}. */
@Component
public final class QuarantineAdmin implements Quarantine {
  private final InstanceQuarantine quarantine;

  @Activate
  public QuarantineAdmin(@Reference InstanceQuarantine quarantine) {
    this.quarantine = quarantine;
  }

  @Override
  public List<QuarantineSummary> list() {
    return quarantine.list().stream()
        .map(row ->
            new QuarantineSummary(row.instance(), row.failures(), row.cause(), row.remaining()))
        .toList();
  }

  @Override
  public void lift(String instance) {
    if (!quarantine.lift(instance)) {
      throw new AdminException(
          "'" + instance + "' has not failed; instance:quarantine lists the instances that have.");
    }
  }
}
