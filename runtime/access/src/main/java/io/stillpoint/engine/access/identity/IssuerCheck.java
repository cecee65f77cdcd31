package io.stillpoint.engine.access.identity;

import io.stillpoint.engine.access.role.RoleDirectory;
import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Warns of the issuers whose keys this server has failed to fetch. It fetches nothing itself. */
@Component(property = "hc.name=issuers")
public final class IssuerCheck implements HealthCheck {
  private final TokenVerifier verifier;
  private final RoleDirectory roles;

  @Activate
  public IssuerCheck(@Reference TokenVerifier verifier, @Reference RoleDirectory roles) {
    this.verifier = verifier;
    this.roles = roles;
  }

  @Override
  public Result execute() {
    verifier.forget(issuer -> !roles.issuers(issuer.account()).contains(issuer));
    List<String> problems = verifier.problems();
    return problems.isEmpty()
        ? new Result(Result.Status.OK, "No fetch of keys is failing")
        : new Result(Result.Status.WARN, String.join(" ", problems));
  }
}
