package io.stillpoint.engine.admin.impl;

import io.stillpoint.engine.auth.KeyRing;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports access keys that this server cannot use, usually because its master key differs. */
@Component(
    service = HealthCheck.class,
    property = {"hc.name=access keys", "hc.tags=ready"})
public final class AccessKeyCheck implements HealthCheck {
  private final KeyRing ring;

  @Activate
  public AccessKeyCheck(@Reference KeyRing ring) {
    this.ring = ring;
  }

  @Override
  public Result execute() {
    List<String> problems = ring.problems();
    if (!problems.isEmpty()) {
      return new Result(
          ring.lacksMasterKey() ? Result.Status.CRITICAL : Result.Status.WARN, problems.get(0));
    }
    if (!ring.isLoaded()) {
      return new Result(Result.Status.OK, "Not read yet");
    }
    return new Result(
        Result.Status.OK,
        ring.signaturesRequired() ? "Requests must be signed" : "None; serving loopback only");
  }
}
