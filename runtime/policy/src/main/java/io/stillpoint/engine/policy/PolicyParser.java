package io.stillpoint.engine.policy;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.protocol.json.JsonFields;
import io.stillpoint.protocol.json.JsonReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Parses one policy, and refuses whatever could not be evaluated.
 *
 * @see <a
 *     href="https://docs.aws.amazon.com/IAM/latest/UserGuide/reference_policies_grammar.html">Grammar
 *     of the policy language</a>
 */
final class PolicyParser {
  private static final String CURRENT_VERSION = "2012-10-17";

  /** The default, in which {@code ${...}} is ordinary text. */
  private static final String OLD_VERSION = "2008-10-17";

  private static final List<String> ELEMENTS =
      List.of("Sid", "Effect", "Action", "NotAction", "Resource", "NotResource", "Condition");
  private static final List<String> TRUST_ELEMENTS =
      List.of("Sid", "Effect", "Action", "NotAction", "Principal", "Condition");

  /** In the order in which DynamoDB returns them. */
  static final List<String> RESOURCE_ELEMENTS =
      List.of(
          "Sid",
          "Effect",
          "Principal",
          "Action",
          "NotAction",
          "Resource",
          "NotResource",
          "Condition");

  private static final Pattern SID = Pattern.compile("[ -~]*");
  private static final int MAX_SID_LENGTH = 256;

  private static final int MAX_SESSION_SEARCHES = 8;

  private final Policy.Kind kind;
  private final LocalResources local;
  private final Element document;
  private final boolean hasVariables;
  private final Set<String> usedKeys = new HashSet<>();
  private final Notes notes;

  /** Creates a parser. The name of a resource policy is the ARN of its table or stream. */
  PolicyParser(Policy.Kind kind, String name, String json, LocalResources local, Notes notes) {
    this.notes = notes;
    this.kind = kind;
    this.local = local;
    document = read(name, json);
    hasVariables = document.find("Version").map(PolicyParser::isCurrentVersion).orElse(false);
  }

  private static Element read(String name, String json) {
    if (json.length() > Policy.MAX_LENGTH) {
      throw new InvalidPolicyException(
          name, "", "it has more than " + Policy.MAX_LENGTH + " characters", "Shorten or split it");
    }
    try {
      return new Element(name, "", JsonFields.parse(Bytes.utf8(json)).object());
    } catch (IllegalArgumentException e) {
      OptionalInt line = JsonReader.findSyntaxError(json);
      throw new InvalidPolicyException(
          name,
          line.isPresent() ? "line " + line.getAsInt() : "",
          "the JSON is malformed or repeats a member",
          "Write one JSON object, and merge members that have the same name");
    }
  }

  private static boolean isCurrentVersion(Element version) {
    return switch (version.text()) {
      case CURRENT_VERSION -> true;
      case OLD_VERSION -> false;
      default -> throw version.refuse("the version is unknown", "Write " + CURRENT_VERSION);
    };
  }

  Policy parse() {
    document.allowOnly(List.of("Version", "Id", "Statement"));
    List<Statement> statements = new ArrayList<>();
    List<Decision.Source> ignored = new ArrayList<>();
    int number = 1;
    for (Element statement : document.require("Statement").list()) {
      statement.allowOnly(
          switch (kind) {
            case IDENTITY, SESSION -> ELEMENTS;
            case TRUST -> TRUST_ELEMENTS;
            case RESOURCE -> RESOURCE_ELEMENTS;
          });
      String sid = statement.find("Sid").map(this::parseSid).orElse("");
      Decision.Source source = new Decision.Source(kind, document.policy(), number++, sid);
      Effect effect = parseEffect(statement.require("Effect"));
      Set<String> actions = Actions.parse(statement, effect, notes);
      if (actions.isEmpty()) {
        ignored.add(source);
      } else {
        List<Condition> conditions = parseConditions(statement, effect);
        Target target =
            switch (kind) {
              case IDENTITY, SESSION -> parseResources(statement, effect);
              case TRUST ->
                  new TrustParser(local.account(), effect, actions, conditions)
                      .parse(statement.require("Principal"));
              case RESOURCE ->
                  new Target.Both(
                      parsePrincipals(statement, effect), parseResources(statement, effect));
            };
        Set<String> covered =
            effect == Effect.ALLOW ? Actions.grantable(actions, conditions) : actions;
        statements.add(new Statement(source, effect, covered, target, conditions));
      }
    }
    if (kind == Policy.Kind.SESSION || kind == Policy.Kind.RESOURCE) {
      limitSearches(statements);
    }
    return new Policy(
        kind, document.policy(), statements, ignored, notes.toList(), usedKeys, Optional.empty());
  }

  /** A pattern such as {@code *a*} reads all of a request's names, which can take megabytes. */
  private void limitSearches(List<Statement> statements) {
    long searches =
        statements.stream()
            .flatMap(statement -> statement.conditions().stream())
            .flatMap(condition -> condition.operands().stream())
            .filter(value -> value.indexOf('*') != value.lastIndexOf('*'))
            .count();
    if (searches > MAX_SESSION_SEARCHES) {
      throw document.refuse(
          "its conditions have more than " + MAX_SESSION_SEARCHES + " values with several stars",
          "Move them to a policy of the role");
    }
  }

  /** A Sid reaches the audit trail and terminals. DynamoDB accepts any length, so we cut it. */
  private String parseSid(Element sid) {
    boolean tooLong = sid.text().length() > MAX_SID_LENGTH;
    if (!SID.matcher(sid.text()).matches() || (tooLong && kind != Policy.Kind.RESOURCE)) {
      throw sid.refuse(
          "the Sid is too long or not printable ASCII", "Use up to 256 letters and digits");
    }
    return tooLong ? sid.text().substring(0, MAX_SID_LENGTH) : sid.text();
  }

  private Target.Principals parsePrincipals(Element statement, Effect effect) {
    return new ResourcePolicyParser(document.policy())
        .parsePrincipals(statement.require("Principal"), effect);
  }

  private static Effect parseEffect(Element effect) {
    return switch (effect.text()) {
      case "Allow" -> Effect.ALLOW;
      case "Deny" -> Effect.DENY;
      default -> throw effect.refuse("the effect is unknown", "Write Allow or Deny");
    };
  }

  private List<Condition> parseConditions(Element statement, Effect effect) {
    if (kind == Policy.Kind.RESOURCE && parsePrincipals(statement, effect).arns().isEmpty()) {
      // The statement matches nobody here. Its conditions often test keys that only AWS has.
      return List.of();
    }
    ConditionParser parser = new ConditionParser(effect, local, notes, this::parseTemplate);
    List<Condition> conditions = statement.find("Condition").map(parser::parse).orElse(List.of());
    conditions.forEach(condition -> usedKeys.add(condition.key()));
    usedKeys.remove(Condition.NEVER.key());
    return conditions;
  }

  private Target parseResources(Element statement, Effect effect) {
    boolean negated = statement.hasNotForm("Resource");
    List<Operand<String>> patterns = new ArrayList<>();
    for (Element resource : statement.require(negated ? "NotResource" : "Resource").list()) {
      notes
          .skipIfHarmless(effect, negated, () -> parseResource(resource, negated))
          .ifPresent(patterns::add);
      if (effect == Effect.DENY && !negated) {
        ServiceNames.requireDeniable(statement, resource);
      }
    }
    return new Target.Resources(Operand.anyOf(patterns), negated);
  }

  private Operand<String> parseResource(Element resource, boolean negated) {
    local.check(resource);
    if (kind == Policy.Kind.RESOURCE && !negated) {
      new ResourcePolicyParser(document.policy()).requireOwn(resource);
    }
    return parseTemplate(resource).asPattern(ArnPattern::compile);
  }

  private Template parseTemplate(Element value) {
    Template template =
        hasVariables ? Template.parse(value) : Template.withoutVariables(value.text());
    usedKeys.addAll(template.keys());
    return template;
  }
}
