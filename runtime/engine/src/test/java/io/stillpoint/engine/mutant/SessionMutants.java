package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;
import java.util.stream.Stream;

/** Mutants that issue or accept sessions wrongly. */
final class SessionMutants {
  private static final String AUTHENTICATOR = "dynamodb/auth/SignatureAuthenticator.java";
  private static final String SERVICE = "dynamodb/sts/SecurityTokenService.java";
  private static final String ASSUMER = "dynamodb/sts/RoleAssumer.java";
  private static final String TRUST = "dynamodb/sts/Trust.java";
  private static final String SESSIONS = "access/session/Sessions.java";
  private static final String ORIGIN = "access/session/Origin.java";

  private SessionMutants() {}

  static List<Mutant> all() {
    return Stream.of(requests(), trust(), validity(), origins()).flatMap(List::stream).toList();
  }

  private static Mutant mutant(String name, String test, String id) {
    return Mutant.ofEngine(
        "STS: " + name, "io.stillpoint.engine.dynamodb.sts." + test, "IAM-4/" + id);
  }

  private static List<Mutant> requests() {
    return List.of(
        mutant("STS needs no signature", "AssumeRoleTest#needsSignatureForSts", "unsigned")
            .edit(SERVICE, "authenticator.authenticateForSts(request)", "Optional.empty()"),
        mutant(
                "a signature is valid for any service",
                "AssumeRoleTest#needsSignatureForSts",
                "scope")
            .edit("dynamodb/auth/RequestSignature.java", "!service.isNamedIn(scope)", "false"),
        mutant("the signature is not compared", "AssumeRoleTest#needsSignatureForSts", "signature")
            .edit(AUTHENTICATOR, "verify(request, signature, signer.secret());", ""),
        mutant(
                "unknown parameters are ignored",
                "AssumeRoleTest#refusesWhatItWouldIgnore",
                "ignored")
            .edit("dynamodb/sts/StsCall.java", "form.requireEmpty();", ""),
        mutant(
                "parameters in the query are ignored",
                "AssumeRoleTest#refusesWhatItWouldIgnore",
                "query")
            .edit(SERVICE, "pair.startsWith(\"X-Amz-\")", "true"),
        mutant(
                "the last of two values counts",
                "AssumeRoleTest#refusesWhatItWouldIgnore",
                "repeated")
            .edit(
                "dynamodb/sts/Form.java",
                "parameters.put(name, value) != null",
                "parameters.put(name, value) == name"),
        mutant(
                "tags may differ only in case",
                "AssumeRoleTest#tagsNeedPermissionAndOverrideThoseOfTheRole",
                "tag-case")
            .edit("policy/TagSyntax.java", ".toLowerCase(Locale.ROOT)", ""),
        mutant("claims can inject XML", "WebIdentitySessionTest#givesClaimsToPolicies", "xml")
            .edit("dynamodb/sts/Xml.java", "Xml::escape", "Character::toString"),
        mutant(
                "strangers count as authenticated",
                "WebIdentitySessionTest#refusesStrangersWithoutRevealingRoles",
                "authenticated")
            .edit(SERVICE, "audit.onParsed(call);", "envelope.onAuthenticated();"),
        mutant(
                "strangers share the queue of keys",
                "WebIdentitySessionTest#floodLeavesThreadsForSignedRequests",
                "flood")
            .edit(SERVICE, "signer.map(Signer::account).orElse(STRANGERS)", "STRANGERS"));
  }

  private static List<Mutant> trust() {
    return List.of(
        mutant(
                "a permission replaces trust",
                "AssumeRoleTest#needsTrustEvenWithPermission",
                "trust")
            .edit(TRUST, "!trusted.isAllowed()", "false"),
        mutant(
                "trust in the account suffices",
                "AssumeRoleTest#needsPermissionIfOnlyTheAccountIsTrusted",
                "permission")
            .edit(TRUST, "!trust.trustsByName(signer.arns(), request)", "false"),
        mutant(
                "trust overrides a Deny",
                "AssumeRoleTest#trustByNameYieldsToDenyAndSessionPolicy",
                "deny")
            .edit(TRUST, "own instanceof Decision.ExplicitDeny", "false"),
        mutant(
                "chaining escapes the session policy",
                "AssumeRoleTest#trustByNameYieldsToDenyAndSessionPolicy",
                "escape")
            .edit(TRUST, "signer.principal().isWithinSessionPolicy(request)", "true"),
        mutant(
                "a role can be assumed across accounts",
                "KeylessSessionTest#staysInTheDefaultAccount",
                "account")
            .edit(
                ASSUMER,
                "signer.map(Signer::account).orElse(caller.account())",
                "request.account()"),
        mutant(
                "tags need no permission",
                "AssumeRoleTest#tagsNeedPermissionAndOverrideThoseOfTheRole",
                "tagging")
            .edit(ASSUMER, "!tagging.isAllowed()", "false"),
        mutant("the role does not limit the duration", "AssumeRoleTest#limitsDuration", "duration")
            .edit(ASSUMER, "duration.compareTo(role.maxSession()) > 0", "false"),
        mutant("chaining does not limit the duration", "AssumeRoleTest#limitsDuration", "chained")
            .edit(ASSUMER, "signer.get() instanceof Signer.Session", "false"),
        mutant(
                "every web identity is trusted",
                "WebIdentitySessionTest#refusesStrangersWithoutRevealingRoles",
                "subject")
            .edit(
                ASSUMER,
                "authorize(call, role, attempt, access -> Trust.decide(role, web.issuer(), access));",
                ""),
        mutant(
                "a denial tells its reason",
                "WebIdentitySessionTest#refusesStrangersWithoutRevealingRoles",
                "existence")
            .edit(ASSUMER, "denial, reason", "reason, reason"));
  }

  private static List<Mutant> validity() {
    return List.of(
        mutant("the session policy is dropped", "AssumeRoleTest#sessionPolicyOnlyNarrows", "narrow")
            .edit("access/session/SessionIdentity.java", "policies::add", "policy -> {}"),
        mutant("sessions never expire", "SessionLifeTest#expires", "expiry")
            .edit(SESSIONS, "!clock.instant().isBefore(session.expires())", "false"),
        mutant(
                "the cache accepts any token",
                "SessionLifeTest#refusesAlteredCredentials",
                "altered")
            .edit(SESSIONS, "cached.token().equals(token)", "true"),
        mutant(
                "a token opens with any key ID",
                "SessionLifeTest#refusesAlteredCredentials",
                "key-id")
            .edit("deployment/masterkey/MasterKey.java", "+ accessKeyId", ""),
        mutant("the cache keeps an earlier role", "SessionLifeTest#followsItsRole", "update")
            .edit(SESSIONS, "role.equals(cached.role())", "true"),
        mutant("revoking has no effect", "SessionLifeTest#endsWhenRevoked", "revoked")
            .edit(SESSIONS, "epoch.equals(known)", "true"),
        mutant(
                "a clone accepts the original's sessions",
                "SessionLifeTest#isInvalidInDetachedClone",
                "deployment")
            .edit(SESSIONS, "session.deployment().equals(deployment)", "true"),
        mutant(
                "a server without keys ignores sessions",
                "KeylessSessionTest#enforcesOnlyItsOwnSessions",
                "enforced")
            .edit(
                AUTHENTICATOR,
                "SessionTokens.isOwn(SignatureParser.sessionToken(envelope))",
                "false"));
  }

  private static List<Mutant> origins() {
    return List.of(
        mutant("chaining escapes a revocation", "SessionLifeTest#endsWhenRevoked", "chain")
            .edit(ORIGIN, "new HashMap<>(epochs)", "new HashMap<>()"),
        mutant("a session outlives its key", "SessionLifeTest#endsWithItsKey", "key")
            .edit(SESSIONS, "session.origin().endedBy()", "List.of()"),
        mutant(
                "a session outlives its key's expiry",
                "SessionLifeTest#endsWithTheExpiryAndTheRoleOfItsKey",
                "key-expiry")
            .edit(SESSIONS, "origin.notAfter()", "Instant.MAX"),
        mutant(
                "a session outlives its key's role",
                "SessionLifeTest#endsWithTheExpiryAndTheRoleOfItsKey",
                "key-role")
            .edit(ORIGIN, ", Withdrawal.ofAccess(role.id())", ""),
        mutant(
                "a session outlives its issuer",
                "WebIdentitySessionTest#endsWithItsIssuer",
                "issuer")
            .edit(ORIGIN, "Withdrawal.ofAccess(issuer.id())", ""),
        mutant(
                "anonymous sessions survive the first key",
                "KeylessSessionTest#endsSessionsWithTheFirstKey",
                "keyless")
            .edit(AUTHENTICATOR, "!session.origin().anonymous()", "true"),
        mutant(
                "chaining hides an anonymous origin",
                "KeylessSessionTest#endsSessionsWithTheFirstKey",
                "laundered")
            .edit(ORIGIN, "new Origin(anonymous,", "new Origin(anonymous && epochs.isEmpty(),"));
  }
}
