package io.stillpoint.engine.access.role;

import io.stillpoint.engine.access.KeyRing;
import io.stillpoint.engine.access.TestKeys;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.backend.settings.EngineSettings;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.deployment.signed.DeploymentStore;
import io.stillpoint.engine.deployment.signed.RecordFixture;
import io.stillpoint.engine.policy.AccessRequest;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.policy.RequestContext;
import io.stillpoint.engine.request.Caller;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;

/** Servers that share roles and issuers. The first has the role "shop", which may read. */
public abstract class RoleFixture extends RecordFixture {
  protected static final String ACCOUNT = Caller.DEFAULT_ACCOUNT;
  protected static final String TABLE = "arn:aws:dynamodb:us-east-1:" + ACCOUNT + ":table/Orders";

  /** The components of one server. */
  public record Node(KeyRing ring, DeploymentStore store, KnownRoles roles, RoleAdmin admin) {
    /** Reads the record, and then looks up a role. */
    public Optional<DeclaredRole> find(String name) {
      store.tryRead();
      return roles.findByName(ACCOUNT, name);
    }

    public DeclaredRole shop() {
      return find("shop").orElseThrow();
    }
  }

  protected Node first;

  @BeforeEach
  protected void createRole() throws IOException {
    first = node("first");
    first.admin().create(role("shop", "GetItem"));
  }

  protected Node node(String name) throws IOException {
    return node(ring(name));
  }

  protected static Node node(KeyRing ring) {
    DeploymentStore store = TestKeys.records(ring);
    store.markJoined();
    KnownRoles roles = new KnownRoles(store, new SettingsSource(EngineSettings.DEFAULT));
    return new Node(ring, store, roles, new RoleAdmin(store, roles));
  }

  protected static RoleDefinition role(String name, String action) {
    return role(name, Map.of("p", policy(action)), Map.of("team", "role", "tier", "gold"), 1);
  }

  protected static RoleDefinition role(
      String name, Map<String, String> policies, Map<String, String> tags, int hours) {
    return new RoleDefinition(
        ACCOUNT, name, policies, Optional.empty(), tags, Duration.ofHours(hours));
  }

  protected static String policy(String action) {
    return """
    {"Version": "2012-10-17",
     "Statement": {"Effect": "Allow", "Action": "dynamodb:%s", "Resource": "%s"}}
    """
        .formatted(action, TABLE);
  }

  protected static boolean allows(DeclaredRole role, String action) {
    return allows(new Principal("", "", role.policies(), RequestContext.EMPTY), action);
  }

  protected static boolean allows(Principal principal, String action) {
    return principal
        .evaluate(new AccessRequest("dynamodb:" + action, TABLE, RequestContext.EMPTY))
        .isAllowed();
  }
}
