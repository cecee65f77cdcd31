package io.stillpoint.engine.policy;

import static io.stillpoint.engine.policy.PolicySamples.ACCOUNT;
import static io.stillpoint.engine.policy.PolicySamples.parse;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.policy.PolicyCases.Case;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Compares decisions with those of iam-simulate. That program is under the AGPL, so it runs as a
 * separate process, and is neither shipped nor a source of code.
 */
@Tag("interop")
@Tag("IAM-1")
class IndependentEvaluatorTest {
  private static final String PACKAGE = "@cloud-copilot/iam-simulate@0.1.173";
  private static final Path FOLDER = Path.of("target", "iam-simulate").toAbsolutePath();
  private static final int CASES = 10_000;

  private static final String SCRIPT =
      """
      import { readFileSync } from 'node:fs';
      import { runSimulation } from '@cloud-copilot/iam-simulate';
      for (const line of readFileSync('cases.jsonl', 'utf8').trim().split('\\n')) {
        const response = await runSimulation(JSON.parse(line), {});
        console.log(response.overallResult ?? JSON.stringify(response.errors));
      }
      """;

  @Test
  void agreesOnGeneratedCases() throws Exception {
    long seed = Long.getLong("stillpoint.seed", System.nanoTime());
    System.out.println("IndependentEvaluatorTest: -Dstillpoint.seed=" + seed);
    List<Case> cases = Stream.generate(new PolicyCases(seed)::next).limit(CASES).toList();
    Files.createDirectories(FOLDER);
    run("npm", "install", "--prefix=.", "--ignore-scripts", "--no-audit", PACKAGE);

    List<Case> disputed = findDifferences(cases, IndependentEvaluatorTest::toJson);
    System.out.println(disputed.size() + " of " + CASES + " cases need restating");
    List<Case> unexplained = findDifferences(disputed, IndependentEvaluatorTest::restate);
    assertEquals(List.of(), unexplained.stream().limit(5).toList());

    List<String> ours = cases.stream().map(IndependentEvaluatorTest::evaluate).toList();
    for (String outcome : List.of("Allowed", "ExplicitlyDenied", "ImplicitlyDenied")) {
      assertTrue(Collections.frequency(ours, outcome) > CASES / 10, "Too few are " + outcome);
    }
  }

  private static String evaluate(Case sample) {
    List<Policy> policies =
        new ArrayList<>(List.of(parse(Policy.Kind.IDENTITY, sample.identity())));
    sample.session().ifPresent(json -> policies.add(parse(Policy.Kind.SESSION, json)));
    Decision decision =
        new Principal("", "", policies, RequestContext.EMPTY)
            .evaluate(
                new AccessRequest(
                    sample.action(),
                    sample.resource(),
                    key -> sample.keys().getOrDefault(key, List.of())));
    if (decision.isAllowed()) {
      return "Allowed";
    }
    return decision instanceof Decision.ExplicitDeny ? "ExplicitlyDenied" : "ImplicitlyDenied";
  }

  private static List<Case> findDifferences(List<Case> cases, Function<Case, String> encoder)
      throws Exception {
    Files.write(FOLDER.resolve("cases.jsonl"), cases.stream().map(encoder).toList());
    List<String> theirs = run("node", "--input-type=module", "--eval", SCRIPT);
    return IntStream.range(0, cases.size())
        .filter(i -> !evaluate(cases.get(i)).equals(theirs.get(i)))
        .mapToObj(cases::get)
        .toList();
  }

  /**
   * Replaces the four forms on which the other evaluator departs from the IAM User Guide with what
   * the guide says that they mean. Its answer must then be ours for the original case.
   */
  private static String restate(Case sample) {
    String json = toJson(sample);
    int request = json.indexOf("\"request\":");
    String policies =
        json.substring(0, request)
            // "Condition operators": a range is standard CIDR, and the default prefix is /32.
            .replace("0.0.0.0/0", "0.0.0.0/1\",\"128.0.0.0/1")
            .replace("192.0.2.128", "192.0.2.128/32")
            // "Variables and tags": ${*} is an asterisk, which StringEquals reads literally.
            .replaceAll("(Equals\\w*\":\\{[^\\]]*)\\$\\{\\*}", "$1*");
    if (!sample.keys().containsKey("aws:PrincipalTag/team")) {
      // The same page: a variable without a value matches nothing, so its negation holds.
      policies = policies.replace("${aws:PrincipalTag/team}", "nothing");
    }
    return policies + json.substring(request);
  }

  private static String toJson(Case sample) {
    StringJoiner keys = new StringJoiner(",");
    sample
        .keys()
        .forEach((key, values) ->
            keys.add(
                "\"%s\":%s"
                    .formatted(
                        key,
                        PolicyCases.isMultivalued(key)
                            ? PolicyCases.array(values)
                            : '"' + values.get(0) + '"')));
    return """
    {"identityPolicies":[{"name":"p","policy":%s}],%s"serviceControlPolicies":[],\
    "resourceControlPolicies":[],"request":{"principal":"arn:aws:sts::%s:assumed-role/red/s",\
    "action":"%s","resource":{"accountId":"%3$s","resource":"%s"},"contextVariables":{%s}}}\
    """
        .formatted(
            sample.identity(),
            sample.session().map(json -> "\"sessionPolicy\":" + json + ",").orElse(""),
            ACCOUNT,
            sample.action(),
            sample.resource(),
            keys);
  }

  private static List<String> run(String... command) throws Exception {
    Path output = FOLDER.resolve("output.txt");
    Path errors = FOLDER.resolve("errors.txt");
    Process process =
        new ProcessBuilder(command)
            .directory(FOLDER.toFile())
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile())
            .start();
    try {
      assertTrue(process.waitFor(5, TimeUnit.MINUTES), command[0] + " hangs");
      assertEquals(0, process.exitValue(), Files.readString(errors));
      return Files.readAllLines(output);
    } finally {
      process.destroyForcibly();
    }
  }
}
