package io.stillpoint.engine.policy;

import static io.stillpoint.engine.policy.PolicySamples.IAM;
import static io.stillpoint.engine.policy.PolicySamples.TABLES;
import static io.stillpoint.engine.policy.PolicySamples.allow;
import static io.stillpoint.engine.policy.PolicySamples.deny;
import static io.stillpoint.engine.policy.PolicySamples.document;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Generates policies and requests from few values, so that statements often match. */
final class PolicyCases {
  private static final List<String> ORDERS =
      words("Equals NotEquals LessThan LessThanEquals GreaterThan GreaterThanEquals");
  private static final List<String> STRING_OPERATORS =
      words(
          "StringEquals StringNotEquals StringEqualsIgnoreCase StringNotEqualsIgnoreCase StringLike StringNotLike");
  private static final List<String> STRINGS = words("red Red blue red#1 r.d r*");
  private static final List<String> PATTERNS =
      List.of(
          "red",
          "RED",
          "blue",
          "r*",
          "r?d",
          "r.d",
          "*e*",
          "*",
          "r${*}",
          "${aws:PrincipalTag/tenant}",
          "${aws:principaltag/tenant}#*",
          "${aws:PrincipalTag/team, 'blue'}",
          "${aws:PrincipalTag/team}");
  private static final List<String> NUMBERS = words("-1 9 10 10.5");
  private static final List<String> DATES =
      words(
          "2029-12-31T23:59:59Z 2030-01-01T00:00:00Z 2030-01-01T01:00:00+01:00 2031-01-01T00:00:00Z");
  private static final List<String> BOOLEANS = words("true false");

  /** A condition key, with what policies and requests may say about it. */
  private record Key(
      String name, List<String> operators, List<String> operands, List<String> values) {}

  private static final List<Key> KEYS =
      List.of(
          new Key("dynamodb:LeadingKeys", STRING_OPERATORS, PATTERNS, STRINGS),
          new Key("dynamodb:Attributes", STRING_OPERATORS, PATTERNS, STRINGS),
          new Key("aws:PrincipalTag/team", STRING_OPERATORS, PATTERNS, STRINGS),
          new Key("aws:ResourceTag/owner", STRING_OPERATORS, PATTERNS, STRINGS),
          new Key("aws:PrincipalTag/level", prefix("Numeric", ORDERS), NUMBERS, NUMBERS),
          new Key("aws:TokenIssueTime", prefix("Date", ORDERS), DATES, DATES),
          new Key("aws:SecureTransport", words("Bool"), BOOLEANS, BOOLEANS),
          new Key(
              "aws:SourceIp",
              words("IpAddress NotIpAddress"),
              words("192.0.2.0/25 192.0.2.128 0.0.0.0/0 2001:db8::/32"),
              words("192.0.2.127 192.0.2.128 2001:db8::1 2001:db9::1")),
          new Key(
              "aws:PrincipalArn",
              words("ArnEquals ArnLike ArnNotEquals ArnNotLike"),
              prefix(
                  "arn:aws:iam::",
                  words(
                      "*:role/* *:role/r?d 1*:u* 111111111111:user/red *:role/${aws:PrincipalTag/tenant}")),
              prefix(IAM, words("role/red role/Red user/red"))));

  /**
   * A request with the JSON of its policies.
   *
   * @param keys the condition keys, as AWS spells them
   */
  record Case(
      String identity,
      Optional<String> session,
      String action,
      String resource,
      Map<String, List<String>> keys) {}

  private final Random random;

  PolicyCases(long seed) {
    random = new Random(seed);
  }

  Case next() {
    Map<String, List<String>> keys = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    keys.put("aws:PrincipalTag/tenant", List.of(pick(STRINGS)));
    for (Key key : KEYS) {
      if (!oneIn(5)) {
        keys.put(
            key.name(),
            isMultivalued(key.name()) ? some(key.values()) : List.of(pick(key.values())));
      }
    }
    String action = pick(words("GetItem PutItem BatchGetItem Query"));
    String index = action.equals("Query") && oneIn(2) ? "/index/ByDate" : "";
    return new Case(
        policy(),
        oneIn(6) ? Optional.of(policy()) : Optional.empty(),
        "dynamodb:" + action,
        TABLES + pick(words("red Red blue")) + index,
        keys);
  }

  static boolean isMultivalued(String key) {
    return key.startsWith("dynamodb:");
  }

  static String array(List<String> values) {
    return "[\"" + String.join("\",\"", values) + "\"]";
  }

  private String policy() {
    return document(
        Stream.generate(this::statement).limit(1 + random.nextInt(3)).toArray(String[]::new));
  }

  private String statement() {
    List<String> actions =
        words("dynamodb:* dynamodb:GetItem dynamodb:*item dynamodb:Quer? dynamodb:Batch* s3:*");
    List<String> resources =
        prefix(
            pick(List.of(TABLES, "arn:aws:dynamodb:*:*:table/", "arn:aws:dynamodb:us-*:*:table/")),
            words(
                "* red ?ed blue* */index/* ${aws:PrincipalTag/tenant} ${aws:PrincipalTag/team}*"));
    Map<String, String> conditions = new TreeMap<>();
    for (int i = random.nextInt(3); i > 0; i--) {
      Key key = pick(KEYS);
      String operator = oneIn(10) ? "Null" : operator(key);
      List<String> operands =
          operator.equals("Null") ? List.of(pick(BOOLEANS)) : some(key.operands());
      conditions.put(operator, "`%s`:{`%s`:%s}".formatted(operator, key.name(), array(operands)));
    }
    String members =
        element("Action", actions)
            + ","
            + element("Resource", resources)
            + (conditions.isEmpty()
                ? ""
                : ",`Condition`:{" + String.join(",", conditions.values()) + "}");
    return oneIn(3) ? deny(members) : allow(members);
  }

  /** Leaves out the cases that {@link Comparison} lists, for which AWS has no rule. */
  private String operator(Key key) {
    String quantifier = isMultivalued(key.name()) ? pick(words("ForAllValues: ForAnyValue:")) : "";
    boolean ifExists = oneIn(4) && !quantifier.equals("ForAnyValue:");
    return quantifier + pick(key.operators()) + (ifExists ? "IfExists" : "");
  }

  private String element(String name, List<String> values) {
    return oneIn(2)
        ? "`" + name + "`:`*`"
        : "`" + (oneIn(3) ? "Not" : "") + name + "`:" + array(some(values));
  }

  private boolean oneIn(int times) {
    return random.nextInt(times) == 0;
  }

  private <T> T pick(List<T> values) {
    return values.get(random.nextInt(values.size()));
  }

  private List<String> some(List<String> values) {
    return Stream.generate(() -> pick(values)).limit(1 + random.nextInt(2)).distinct().toList();
  }

  private static List<String> words(String text) {
    return List.of(text.split(" "));
  }

  private static List<String> prefix(String prefix, List<String> values) {
    return values.stream().map(value -> prefix + value).toList();
  }
}
