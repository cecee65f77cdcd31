package io.stillpoint.simulator.step;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.access.role.DeclaredRole;
import io.stillpoint.engine.access.role.RoleDirectory;
import io.stillpoint.engine.access.session.OpenSession;
import io.stillpoint.engine.access.session.Origin;
import io.stillpoint.engine.access.session.SessionIdentity;
import io.stillpoint.engine.access.session.Sessions;
import io.stillpoint.engine.admin.AccessDefinition;
import io.stillpoint.engine.admin.RoleDefinition;
import io.stillpoint.engine.admin.Roles;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.simulator.model.Model;
import io.stillpoint.simulator.model.TableName;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.world.Server;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The operator's commands for one role, whose name is used again and again. */
record RoleCommands(Simulation simulation, Site site) {
  private static final String ACCOUNT = TableName.ACCOUNTS.get(0);
  private static final String NAME = "shop";
  private static final String POLICY =
      """
      {"Version": "2012-10-17", "Statement": {"Effect": "Allow", "Action": "*", "Resource": "*"}}\
      """;

  /** Longer than any run, so that no expiry hides a lost revocation. */
  private static final Duration SESSION_TIME = Duration.ofDays(1_000);

  void replace() {
    Optional<Model.Session> session = assume();
    Optional<String> old = site.model.role;
    site.model.role = Optional.empty();
    simulation
        .command(
            "role:delete " + NAME,
            () -> site.run(Roles.class, roles -> roles.deleteRole(ACCOUNT, NAME)))
        .ifSucceeded(done -> {
          old.ifPresent(id -> site.model.deletedRoles.put(id, simulation.now()));
          session.ifPresent(site.model.endedSessions::add);
        });
    simulation
        .command("role:create " + NAME, () -> site.call(Roles.class, RoleCommands::create))
        .ifSucceeded(id -> site.model.role = Optional.of(id));
  }

  private static String create(Roles roles) {
    roles.create(
        new RoleDefinition(
            ACCOUNT, NAME, Map.of("all", POLICY), Optional.empty(), Map.of(), Duration.ofHours(1)));
    return roles.describe(ACCOUNT, NAME).id();
  }

  void revokeSessions() {
    Optional<Model.Session> session = assume();
    simulation
        .command(
            "role:revoke-sessions " + NAME,
            () -> site.run(Roles.class, roles -> roles.revokeSessions(ACCOUNT, NAME)))
        .ifSucceeded(done -> session.ifPresent(site.model.endedSessions::add));
  }

  private Optional<Model.Session> assume() {
    Server server = site.anyServer();
    return site.model
        .role
        .flatMap(id -> valueOf(find(server, id)))
        .flatMap(
            role -> valueOf(site.call(server, Sessions.class, sessions -> issue(sessions, role))));
  }

  private static <T> Optional<T> valueOf(Reply<Optional<T>> reply) {
    return reply.succeeded() ? reply.value() : Optional.empty();
  }

  private static Optional<Model.Session> issue(Sessions sessions, DeclaredRole role) {
    var identity = new SessionIdentity("client", Map.of(), Optional.empty(), Map.of());
    var origin = new Origin(false, Set.of(), Map.of(), Instant.MAX);
    try {
      OpenSession issued = sessions.issue(role, identity, origin, SESSION_TIME);
      return Optional.of(new Model.Session(issued.keyId(), issued.token()));
    } catch (ServiceException | StorageException e) {
      return Optional.empty();
    }
  }

  /** Does what {@code backup:restore --all} does for the saved roles. */
  void restore(Map<String, AccessDefinition> saved) {
    saved.forEach((id, role) ->
        simulation
            .remedy(
                "restore the role " + id,
                () ->
                    site.run(
                        Roles.class,
                        roles -> {
                          if (roles.standingOf(id, role) == Roles.Standing.MISSING) {
                            roles.restore(id, role);
                          }
                        }))
            .require());
  }

  void audit(Server server) {
    if (site.model.role.isPresent()) {
      Violation.require(
          assume().filter(session -> accepts(server, session)).isPresent(),
          Violation.Rule.EFFECT,
          "%s refuses a new session of the role",
          server);
    }
    for (String id : site.model.deletedRoles.keySet()) {
      Violation.require(
          find(server, id).require().isEmpty(),
          Violation.Rule.EFFECT,
          "%s has the deleted role %s",
          server,
          id);
    }
    for (Model.Session session : site.model.endedSessions) {
      Violation.require(
          !accepts(server, session),
          Violation.Rule.EFFECT,
          "%s accepts the ended session %s",
          server,
          session.keyId());
    }
  }

  private Reply<Optional<DeclaredRole>> find(Server server, String id) {
    return site.call(server, RoleDirectory.class, roles -> roles.findById(id));
  }

  private boolean accepts(Server server, Model.Session session) {
    return site.call(server, Sessions.class, sessions -> isValid(sessions, session)).require();
  }

  private static boolean isValid(Sessions sessions, Model.Session session) {
    try {
      return sessions.find(session.keyId(), session.token()).isPresent();
    } catch (ServiceException e) {
      return false;
    }
  }
}
