package io.stillpoint.engine.dynamodb.explain;

import io.stillpoint.engine.access.Credential;
import io.stillpoint.engine.access.KeyRing;
import io.stillpoint.engine.access.role.AccessSyntax;
import io.stillpoint.engine.access.role.DeclaredRole;
import io.stillpoint.engine.access.role.RoleDirectory;
import io.stillpoint.engine.access.session.SessionIdentity;
import io.stillpoint.engine.admin.AccessDecisions;
import io.stillpoint.engine.admin.AccessDecisions.Question;
import io.stillpoint.engine.admin.AccessDecisions.Session;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.policy.ConditionKeys;
import io.stillpoint.engine.policy.InvalidPolicyException;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.request.Caller;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.Throwables;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Turns the sender of an operator's question into the caller that authentication would produce. No
 * credential is checked, so such a caller must never run a request. Thread-safe.
 */
@Component(service = Senders.class)
public final class Senders {
  private static final String ISSUER_CLAIM = "iss";

  private final KeyRing keys;
  private final RoleDirectory roles;
  private final SettingsSource settings;
  private final InstantSource clock;

  @Activate
  public Senders(
      @Reference KeyRing keys,
      @Reference RoleDirectory roles,
      @Reference SettingsSource settings,
      @Reference EngineClock clock) {
    this.keys = keys;
    this.roles = roles;
    this.settings = settings;
    this.clock = clock;
  }

  /** Returns the caller, or throws {@link AdminException} if there could be none. */
  public Caller callerOf(Question question) {
    Caller client =
        Caller.unauthenticated(
            "localhost", "", new Caller.Peer(question.sourceIp(), question.tls()));
    return question.sender() instanceof AccessDecisions.Key key
        ? withKey(client, key.name())
        : withSession(client, (Session) question.sender());
  }

  private Caller withKey(Caller client, String name) {
    Credential credential =
        keys.state().usable().values().stream()
            .filter(each -> each.key().name().equals(name))
            .findAny()
            .orElseThrow(
                () -> new AdminException("There is no active key '" + name + "'. See key:list."));
    Principal principal =
        credential
            .principal(roles, clock.instant())
            .orElseThrow(() ->
                new AdminException(
                    "The key '" + name + "' has expired or lost its role. See key:list."));
    return client.authenticatedAs(credential.key().account(), principal);
  }

  private Caller withSession(Caller client, Session session) {
    DeclaredRole role =
        roles
            .findByName(session.account(), session.role())
            .orElseThrow(() ->
                new AdminException(
                    "Account %s has no declared role '%s'. See role:list. For a built-in role, use --key."
                        .formatted(session.account(), session.role())));
    String region = settings.current().region();
    AccessSyntax.requireTags(session.tags());
    SessionIdentity identity =
        new SessionIdentity(session.name(), session.tags(), session.policy(), claimsOf(session));
    try {
      identity.checkPolicy(role.account(), region);
    } catch (InvalidPolicyException e) {
      throw new AdminException(Throwables.message(e));
    }
    return client.authenticatedAs(
        role.account(), identity.principal(role, clock.instant(), region));
  }

  private Map<String, List<String>> claimsOf(Session session) {
    if (session.claims().isEmpty()) {
      return Map.of();
    }
    String provider =
        roles.issuers(session.account()).stream()
            .filter(issuer -> issuer.url().equals(session.claims().get(ISSUER_CLAIM)))
            .findAny()
            .orElseThrow(() ->
                new AdminException(
                    "A web identity needs the claim iss, with a URL from issuer:list."))
            .provider();
    return session.claims().entrySet().stream()
        .filter(claim -> !claim.getKey().equals(ISSUER_CLAIM))
        .collect(
            Collectors.toMap(
                claim -> conditionKey(provider, claim.getKey()),
                claim -> List.of(claim.getValue())));
  }

  private static String conditionKey(String provider, String claim) {
    return switch (claim) {
      case "sub" -> ConditionKeys.subject(provider);
      case "aud" -> ConditionKeys.audience(provider);
      case "amr" -> ConditionKeys.amr(provider);
      default ->
          throw new AdminException(
              "Policies cannot use the claim '" + claim + "'. Give iss, sub, aud or amr.");
    };
  }
}
