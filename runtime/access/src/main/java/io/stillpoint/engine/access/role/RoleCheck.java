package io.stillpoint.engine.access.role;

import java.util.List;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/** Reports roles that this server cannot evaluate, usually because its region has changed. */
@Component(
    service = HealthCheck.class,
    property = {"hc.name=roles", "hc.tags=logged"})
public final class RoleCheck implements HealthCheck {
  private final KnownRoles roles;

  @Activate
  public RoleCheck(@Reference KnownRoles roles) {
    this.roles = roles;
  }

  @Override
  public Result execute() {
    List<String> unusable =
        roles
            .all()
            .filter(role -> role.problem().isPresent())
            .map(DeclaredRole::arn)
            .sorted()
            .toList();
    return unusable.isEmpty()
        ? new Result(Result.Status.OK, roles.all().count() + " declared")
        : new Result(
            Result.Status.WARN,
            "These roles deny requests, because this server cannot evaluate their policies: %s. Run role:show for the reason."
                .formatted(String.join(", ", unusable)));
  }
}
