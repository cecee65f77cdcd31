package io.stillpoint.engine.access;

import io.stillpoint.engine.admin.Metric;
import io.stillpoint.engine.admin.MetricSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports access keys that this server cannot use, usually because its master key differs. */
@Component(
    service = {HealthCheck.class, MetricSource.class},
    property = {"hc.name=access keys", "hc.tags=ready"})
public final class AccessKeyCheck implements HealthCheck, MetricSource {
  private final KeyRing ring;

  @Activate
  public AccessKeyCheck(@Reference KeyRing ring) {
    this.ring = ring;
  }

  @Override
  public List<Metric> metrics() {
    boolean usable = !ring.lacksMasterKey() && ring.masterKeyProblem().isEmpty();
    return List.of(
        new Metric(
            "master_key_usable",
            "Whether the master key decrypts the access keys, if there are any",
            Map.of(),
            usable ? 1 : 0));
  }

  @Override
  public Result execute() {
    Optional<String> replaced = ring.masterKeyProblem();
    if (replaced.isPresent()) {
      return new Result(Result.Status.WARN, replaced.get());
    }
    List<String> problems = ring.problems();
    if (!problems.isEmpty()) {
      return new Result(
          ring.lacksMasterKey() ? Result.Status.CRITICAL : Result.Status.WARN, problems.get(0));
    }
    List<String> lost = ring.lost().stream().map(StoredKey::name).toList();
    if (!lost.isEmpty()) {
      return new Result(
          Result.Status.WARN,
          "The metadata store has lost these access keys: "
              + String.join(", ", lost)
              + ". Run recover.");
    }
    if (ring.lacksKeys()) {
      return new Result(
          Result.Status.WARN,
          "Every request is rejected, because there is no active access key. Run key:create.");
    }
    if (!ring.isLoaded()) {
      return new Result(Result.Status.OK, "Not read yet");
    }
    String open =
        ring.isNoAuth() ? "None; serving anyone (--no-auth)" : "None; serving loopback only";
    return new Result(
        Result.Status.OK, ring.signaturesRequired() ? "Requests must be signed" : open);
  }
}
