package io.stillpoint.engine.policy;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A parsed IAM policy. Immutable. */
public final class Policy {
  /** The most characters in a policy. AWS allows a role 10,240, but does not count white space. */
  public static final int MAX_LENGTH = 32_768;

  public enum Kind {
    IDENTITY,
    SESSION,
    TRUST,

    /** Of a table or stream, whose ARN is the policy's name. */
    RESOURCE
  }

  private final Kind kind;
  private final String name;
  private final List<Statement> statements;
  private final List<Decision.Source> ignored;
  private final List<String> notes;
  private final List<String> usedKeys;
  private final Optional<String> problem;

  Policy(
      Kind kind,
      String name,
      List<Statement> statements,
      List<Decision.Source> ignored,
      List<String> notes,
      Set<String> usedKeys,
      Optional<String> problem) {
    this.kind = kind;
    this.name = name;
    this.statements = List.copyOf(statements);
    this.ignored = List.copyOf(ignored);
    this.notes = List.copyOf(notes);
    this.usedKeys = usedKeys.stream().sorted().toList();
    this.problem = problem;
  }

  /**
   * Parses a policy in AWS's JSON.
   *
   * @param name identifies the policy in decisions
   * @throws InvalidPolicyException if it cannot be evaluated in this account and region
   */
  public static Policy parse(Kind kind, String name, String json, String account, String region) {
    return new PolicyParser(kind, name, json, new LocalResources(account, region), new Notes(true))
        .parse();
  }

  /**
   * Checks a new resource policy. Unlike {@link #parse}, skips no unknown part, because the API has
   * no way to show a note.
   *
   * @param arn that of its table or stream
   * @return the JSON in the form in which DynamoDB stores it
   * @throws InvalidPolicyException if any part cannot be evaluated for this resource
   */
  public static String normalizeForResource(String arn, String json) {
    ArnPattern.Segments owner = ArnPattern.Segments.of(arn);
    LocalResources local = new LocalResources(owner.account(), owner.region());
    List<Decision.Source> ignored =
        new PolicyParser(Kind.RESOURCE, arn, json, local, new Notes(false)).parse().ignored;
    if (!ignored.isEmpty()) {
      throw new InvalidPolicyException(
          arn,
          "Statement[" + (ignored.getFirst().number() - 1) + "]",
          "it has no action of DynamoDB",
          "Remove it");
    }
    return NormalForm.of(json);
  }

  /**
   * Parses a policy that was valid when it was saved. If it no longer is, as after a change of the
   * server's region, the result denies everything and has a {@link #problem}. Skipping the policy
   * would drop its Deny statements.
   */
  public static Policy parseStored(
      Kind kind, String name, String json, String account, String region) {
    try {
      return parse(kind, name, json, account, region);
    } catch (InvalidPolicyException e) {
      Decision.Source source = new Decision.Source(kind, name, Decision.Source.UNUSABLE_POLICY, "");
      Statement denial =
          new Statement(source, Effect.DENY, Actions.ALL, Target.Principals.EVERYONE, List.of());
      return new Policy(
          kind,
          name,
          List.of(denial),
          List.of(),
          List.of(),
          Set.of(),
          Optional.ofNullable(e.getMessage()));
    }
  }

  public Kind kind() {
    return kind;
  }

  public String name() {
    return name;
  }

  /** Returns why a {@linkplain #parseStored stored} policy denies everything, with the remedy. */
  public Optional<String> problem() {
    return problem;
  }

  /** Returns the statements that can match no DynamoDB or STS action. */
  public List<Decision.Source> ignoredStatements() {
    return ignored;
  }

  /** Returns sentences for its author about the parts that allow nothing, or differ from AWS. */
  public List<String> notes() {
    return notes;
  }

  /** Returns the lower-case keys of all conditions and variables, sorted. */
  public List<String> usedKeys() {
    return usedKeys;
  }

  /**
   * Evaluates a trust policy for a caller that has all these ARNs: its own, role's or issuer's. A
   * statement that names the account matches its keys and sessions; see {@link #trustsByName}.
   */
  public Decision evaluateTrust(List<String> callerArns, AccessRequest request) {
    Decision.Source denial = findMatch(Effect.DENY, callerArns, request);
    if (denial != null) {
      return new Decision.ExplicitDeny(denial);
    }
    Decision.Source grant = findMatch(Effect.ALLOW, callerArns, request);
    return grant == null
        ? new Decision.ImplicitDeny(kind, explainAllows(callerArns, request))
        : new Decision.Allowed(grant);
  }

  private List<StatementResult> explainAllows(List<String> callerArns, AccessRequest request) {
    return statements.stream()
        .filter(statement -> statement.effect() == Effect.ALLOW)
        .map(statement -> statement.explain(callerArns, request))
        .toList();
  }

  /**
   * Returns whether a trust policy allows the request and names the caller itself. If the policy
   * names only the account, the caller's own policies must allow the request too.
   */
  public boolean trustsByName(List<String> callerArns, AccessRequest request) {
    return evaluateTrust(callerArns, request).isAllowed()
        && statements.stream()
            .anyMatch(statement ->
                statement.target() instanceof Target.Principals principals
                    && principals.names(callerArns)
                    && statement.matches(callerArns, request));
  }

  /** Says why each statement of any but a trust policy matches a request or not. */
  List<StatementResult> explain(Function<Statement, StatementResult> explainer) {
    return statements.stream()
        .map(statement ->
            problem
                .map(
                    text -> new StatementResult(statement.source(), statement.effect(), true, text))
                .orElseGet(() -> explainer.apply(statement)))
        .toList();
  }

  /** Replaces each statement by a rule, which may also drop it. */
  Policy rewrite(Function<Statement, Optional<Statement>> rule) {
    List<Statement> rewritten =
        statements.stream().flatMap(each -> rule.apply(each).stream()).toList();
    return new Policy(kind, name, rewritten, ignored, notes, Set.copyOf(usedKeys), problem);
  }

  Decision.@Nullable Source findMatch(
      Effect effect, List<String> callerArns, AccessRequest request) {
    for (Statement statement : statements) {
      if (statement.effect() == effect && statement.matches(callerArns, request)) {
        return statement.source();
      }
    }
    return null;
  }
}
