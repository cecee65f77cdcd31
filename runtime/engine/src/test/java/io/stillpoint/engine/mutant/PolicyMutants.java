package io.stillpoint.engine.mutant;

import io.stillpoint.tck.mutant.Mutant;
import java.util.List;
import java.util.stream.Stream;

/** Mutants of the parser and evaluator of policies. */
final class PolicyMutants {
  private PolicyMutants() {}

  static List<Mutant> all() {
    return Stream.of(conditions(), decisions(), refusals(), trust()).flatMap(List::stream).toList();
  }

  private static List<Mutant> conditions() {
    return List.of(
        of(
                "a variable can be a wildcard",
                "ConditionTest#neverTreatsSubstitutedTextAsWildcard",
                "condition")
            .edit("policy/Template.java", "encodeLiteral.apply(value)", "encodePlain.apply(value)"),
        of(
                "an escape is a wildcard",
                "ConditionTest#neverTreatsSubstitutedTextAsWildcard",
                "condition")
            .edit("policy/Template.java", "encodeLiteral.apply(escape.text())", "escape.text()"),
        of("a missing variable is empty text", "ConditionTest#substitutesVariables", "condition")
            .edit("policy/Template.java", "return anything -> false;", "continue;"),
        of("one value satisfies ForAllValues", "ConditionTest#quantifiesOverValues", "condition")
            .edit("policy/Comparison.java", "ALL_VALUES -> false", "ALL_VALUES -> true"),
        of(
                "a missing key satisfies any operator",
                "ConditionTest#treatsMissingKeysAsAwsDocuments",
                "condition")
            .edit("policy/Comparison.java", "operator.ifExists() || operator.negated()", "true"),
        of(
                "a doubtful condition opens access",
                "ConditionTest#failsClosedWhereAwsHasNoRule",
                "condition")
            .edit("policy/Comparison.java", "effect == Effect.DENY", "effect == Effect.ALLOW"),
        of("an IPv4 range contains IPv6 addresses", "ConditionTest#comparesAddresses", "condition")
            .edit("policy/IpRange.java", "bits == other.bits", "true"));
  }

  private static List<Mutant> decisions() {
    return List.of(
        of("a Deny is ignored", "PolicyEvaluationTest#prefersDenyToAllow", "decision")
            .edit("policy/Principal.java", "denial != null", "false"),
        of(
                "a session policy does not narrow",
                "PolicyEvaluationTest#letsSessionPoliciesOnlyNarrow",
                "decision")
            .edit("policy/Principal.java", "|| !narrowed", "|| true"),
        of(
                "a session policy grants",
                "PolicyEvaluationTest#letsSessionPoliciesOnlyNarrow",
                "decision")
            .edit("policy/Principal.java", "policy.kind() == kind", "true"),
        of(
                "a request replaces the principal's keys",
                "PolicyEvaluationTest#prefersThePrincipalsKeys",
                "decision")
            .edit(
                "policy/Principal.java",
                "context.or(request.context())",
                "request.context().or(context)"),
        of(
                "a pattern matches longer names",
                "WildcardTest#agreesWithRegularExpressions",
                "wildcard")
            .edit("policy/Wildcard.java", "at == to", "at != NO_MATCH"),
        of("conditions are ignored", "PolicyEvaluationTest#requiresEveryCondition", "decision")
            .edit("policy/Statement.java", "!condition.holds(context)", "false"),
        of(
                "a tenant may search vectors",
                "PolicyEvaluationTest#grantsNoVectorSearchUnderFineGrainedConditions",
                "decision")
            .edit("policy/Actions.java", "granted.remove(\"dynamodb:SearchVectors\");", ""),
        of(
                "an unusable policy is skipped",
                "PolicyEvaluationTest#deniesEverythingOnceTheRegionHasChanged",
                "decision")
            .edit("policy/Policy.java", "List.of(denial)", "List.of()"));
  }

  private static List<Mutant> refusals() {
    return List.of(
        of(
                "a session policy may search without limit",
                "PolicyParserTest#limitsTheSearchesOfSessionPolicy",
                "refused")
            .edit("policy/PolicyParser.java", "limitSearches(statements);", ""),
        of(
                "a condition may name another account's principal",
                "PolicyParserTest#refusesPrincipalArnThatCannotExistHere",
                "refused")
            .edit(
                "policy/ConditionParser.java", "key.equals(ConditionKeys.PRINCIPAL_ARN)", "false"),
        of("a policy has no size limit", "PolicyParserTest#refusesMalformedDocuments", "refused")
            .edit("policy/PolicyParser.java", "json.length() > Policy.MAX_LENGTH", "false"),
        of(
                "an unknown element is ignored",
                "PolicyParserTest#refusesUnknownAndAmbiguousElements",
                "refused")
            .edit("policy/Element.java", "!names.contains(name)", "false"),
        of(
                "an empty list is accepted",
                "PolicyParserTest#refusesUnknownAndAmbiguousElements",
                "refused")
            .edit("policy/Element.java", "array.elements().isEmpty()", "false"),
        of(
                "NotAction hides Action",
                "PolicyParserTest#refusesUnknownAndAmbiguousElements",
                "refused")
            .edit("policy/Element.java", "negated && find(name).isPresent()", "false"),
        of(
                "a Sid can break a line",
                "PolicyParserTest#refusesUnknownAndAmbiguousElements",
                "refused")
            .edit("policy/PolicyParser.java", "!SID.matcher(sid.text()).matches()", "false"),
        of(
                "a misspelled action is ignored",
                "PolicyParserTest#refusesActionsThatWouldDenyNothing",
                "refused")
            .edit("policy/Actions.java", "text.startsWith(\"dynamodb:\")", "false"),
        of(
                "a Deny of a transaction lapses",
                "PolicyParserTest#refusesActionsThatWouldDenyNothing",
                "refused")
            .edit("policy/Actions.java", "ENCLOSING.containsAll(matches)", "false"),
        of(
                "an unknown key is accepted",
                "PolicyParserTest#refusesConditionsThatItCannotEvaluate",
                "refused")
            .edit("policy/ConditionKeys.java", "TAG.matcher(key).matches()", "true"),
        of(
                "a set is a variable",
                "PolicyParserTest#refusesConditionsThatItCannotEvaluate",
                "refused")
            .edit("policy/Template.java", "ConditionKeys.isMultivalued(key)", "false"),
        of(
                "another region is accepted",
                "PolicyParserTest#refusesResourcesThatCannotExistHere",
                "refused")
            .edit("policy/LocalResources.java", "\"region\", arn.region()", "\"region\", \"*\""),
        of(
                "a role's path is accepted in a resource",
                "PolicyParserTest#refusesResourcesThatCannotExistHere",
                "refused")
            .edit("policy/LocalResources.java", "hasRolePath(arn.resource())", "false"),
        of(
                "another account is accepted",
                "PolicyParserTest#refusesResourcesThatCannotExistHere",
                "refused")
            .edit("policy/LocalResources.java", "\"account\", arn.account()", "\"account\", \"*\""),
        of(
                "a Not form may lose a name",
                "PolicyParserTest#acceptsUnknownActionsAndResourcesOnlyWhereTheyGrantLess",
                "refused")
            .edit("policy/Notes.java", "effect == Effect.DENY || negated", "effect == Effect.DENY"),
        of(
                "a Deny may lose a name",
                "PolicyParserTest#acceptsUnknownActionsAndResourcesOnlyWhereTheyGrantLess",
                "refused")
            .edit("policy/Notes.java", "effect == Effect.DENY || negated", "negated"),
        of(
                "a test of an unknown key holds",
                "PolicyParserTest#acceptsUnknownKeysOnlyWhereTheyGrantLess",
                "decision")
            .edit(
                "policy/Condition.java", "(values, context) -> false", "(values, context) -> true"),
        of(
                "a variable's key is not reported",
                "PolicyParserTest#listsTheKeysOfConditionsAndVariables",
                "keys")
            .edit("policy/PolicyParser.java", "usedKeys.addAll(template.keys());", ""));
  }

  private static List<Mutant> trust() {
    return List.of(
        of("a Deny of trust is ignored", "TrustPolicyTest#prefersDenyToAllow", "trust")
            .edit("policy/Policy.java", "denial != null", "false"),
        of(
                "trust in the account names everyone",
                "TrustPolicyTest#tellsANamedCallerFromAMemberOfTheAccount",
                "trust")
            .edit("policy/Policy.java", "principals.names(callerArns)", "true"),
        of("any account is trusted", "TrustPolicyTest#trustsNobodyElse", "trust")
            .edit("policy/Target.java", "arns.contains(IamArns.root(member.group(1)))", "true"),
        of("any key limits the subject", "TrustPolicyTest#refusesTrustInEverySubject", "refused")
            .edit("policy/TrustParser.java", "condition.key().equals(key)", "true"),
        of("Null limits the subject", "TrustPolicyTest#refusesTrustInEverySubject", "refused")
            .edit(
                "policy/TrustParser.java", "operator.comparison().startsWith(\"String\")", "true"),
        of("a negation limits the subject", "TrustPolicyTest#refusesTrustInEverySubject", "refused")
            .edit("policy/TrustParser.java", "!operator.negated()", "true"),
        of("IfExists limits the subject", "TrustPolicyTest#refusesTrustInEverySubject", "refused")
            .edit("policy/TrustParser.java", "!operator.ifExists()", "true"),
        of(
                "ForAllValues limits the subject",
                "TrustPolicyTest#refusesTrustInEverySubject",
                "refused")
            .edit(
                "policy/TrustParser.java",
                "operator.quantifier() != Operator.Quantifier.ALL_VALUES",
                "true"),
        of("a variable limits the subject", "TrustPolicyTest#refusesTrustInEverySubject", "refused")
            .edit("policy/TrustParser.java", "!subject.contains(\"${\")", "true"),
        of("a wildcard limits the subject", "TrustPolicyTest#refusesTrustInEverySubject", "refused")
            .edit("policy/TrustParser.java", "!subject.matches(\"(?s)[*?](.*[*?])?\")", "true"),
        of(
                "a claim may misspell its issuer",
                "TrustPolicyTest#refusesClaimsOfAnotherIssuer",
                "refused")
            .edit("policy/TrustParser.java", "ConditionKeys.isClaim(key)", "false"),
        of("everyone can be trusted", "TrustPolicyTest#refusesOtherPrincipals", "refused")
            .edit("policy/TrustParser.java", "effect == Effect.DENY", "true"),
        of("a foreign principal is accepted", "TrustPolicyTest#refusesOtherPrincipals", "refused")
            .edit("policy/TrustParser.java", "!named.equals(account)", "false"));
  }

  private static Mutant of(String name, String test, String assertion) {
    return Mutant.ofEngine(name, "io.stillpoint.engine.policy." + test, "IAM-1/" + assertion);
  }
}
