package io.stillpoint.engine.dynamodb.sts;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.engine.dynamodb.auth.TestSignatures;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class AssumeRoleTest extends StsFixture {
  private static final String ASSUME = READ.replace("dynamodb:GetItem", "sts:AssumeRole");

  private TestSignatures app;

  @BeforeEach
  void createRole() {
    app = key("app");
    role("shop", READ, trusting("user/app"));
  }

  @Test
  void ignoresPathsOfRoleAndTrustedPrincipal() {
    TestSignatures caller = key("deployer");
    role("pathless", READ, trusting("user/teams/a/deployer"));
    assertEquals("OK", server.read(assume(caller, "service-role/pathless")));
    assertEquals(DENIED, tryAssume(key("teams"), "service-role/pathless"));
  }

  @Test
  void identifiesKeysAndSessions() {
    assertEquals(IAM + "user/app", server.call(app, WHO).text("Arn"));
    StsServer.Reply session = server.call(assume(app, "shop"), WHO);
    assertEquals("arn:aws:sts::" + ACCOUNT + ":assumed-role/shop/me", session.text("Arn"));
    assertEquals(server.roles.describe(ACCOUNT, "shop").id() + ":me", session.text("UserId"));
    assertTrue(session.authenticated());
  }

  @Test
  void needsSignatureForSts() {
    assertEquals(
        "403 MissingAuthenticationToken", server.call(form("shop")).outcome(), "[IAM-4/unsigned]");
    String mismatch = "403 SignatureDoesNotMatch";
    assertEquals(
        mismatch,
        server.send("", app.sign("dynamodb", Bytes.utf8(WHO)), WHO).join().outcome(),
        "[IAM-4/scope]");
    assertEquals(
        mismatch,
        server.send("", app.sign("sts", Bytes.utf8(WHO)), form("shop")).join().outcome(),
        "[IAM-4/signature]");
    assertEquals(
        "403 InvalidClientTokenId", tryAssume(new TestSignatures("NONE", "x", ""), "shop"));
  }

  @Test
  void needsTrustEvenWithPermission() {
    role("broker", ASSUME, trusting("user/app"));
    role("closed", READ, "");
    assertEquals(DENIED, tryAssume(assume(app, "broker"), "shop"), "[IAM-4/trust]");
    assertEquals(DENIED, tryAssume(assume(app, "broker"), "closed"));
  }

  @Test
  void needsPermissionIfOnlyTheAccountIsTrusted() {
    role("broker", ASSUME, trusting("user/app"));
    role("wide", READ, trusting("root"));
    assertEquals(DENIED, tryAssume(app, "wide"), "[IAM-4/permission]");
    assertEquals("OK", tryAssume(assume(app, "broker"), "wide"));
  }

  @Test
  void trustByNameYieldsToDenyAndSessionPolicy() {
    role("barred", ASSUME.replace("Allow", "Deny"), trusting("user/app"));
    role("next", READ, trusting("role/shop") + "," + trusting("role/barred"));
    assertEquals("OK", tryAssume(assume(app, "shop"), "next"));
    assertEquals("OK", tryAssume(assume(app, "shop" + narrowedTo(ASSUME)), "next"));
    assertEquals(DENIED, tryAssume(assume(app, "barred"), "next"), "[IAM-4/deny]");
    assertEquals(
        DENIED, tryAssume(assume(app, "shop" + narrowedTo(READ)), "next"), "[IAM-4/escape]");
  }

  @Test
  void suppliesConditionKeysToTrust() {
    role(
        "partner",
        READ,
        trusting(
            "user/app",
            "sts:AssumeRole",
            "'sts:ExternalId':'42','sts:RoleSessionName':'me','aws:username':'app','aws:RequestedRegion':'us-east-1','aws:ResourceTag/tenant':'common'"));
    assertEquals("OK", tryAssume(app, "partner&ExternalId=42"));
    assertEquals(DENIED, tryAssume(app, "partner&ExternalId=43"));
    assertEquals(DENIED, tryAssume(app, "partner"));
  }

  @Test
  void tagsNeedPermissionAndOverrideThoseOfTheRole() {
    role(
        "tenant",
        reading("${aws:PrincipalTag/tenant}"),
        trusting("user/app")
            + ","
            + trusting("user/app", "sts:TagSession", "'aws:RequestTag/tenant':'acme'"));
    assertEquals(DENIED, tryAssume(app, "shop" + TAG + "acme"), "[IAM-4/tagging]");
    assertEquals(DENIED, tryAssume(app, "tenant" + TAG + "rival"));
    assertEquals(
        INVALID,
        tryAssume(app, "tenant" + TAG + "acme&Tags.member.2.Key=tenant&Tags.member.2.Value=rival"),
        "[IAM-4/tag-case]");
    TestSignatures acme = assume(app, "tenant" + TAG + "acme");
    assertEquals("OK", server.read(acme, "acme"));
    assertEquals("DENIED", server.read(acme, "common"));
    assertEquals("OK", server.read(assume(app, "tenant"), "common"));
  }

  @Test
  void sessionPolicyOnlyNarrows() throws IOException {
    role("some", reading("a*"), trusting("user/app"));
    TestSignatures session = assume(app, "some" + narrowedTo(reading("*z")));
    StsServer other = join();
    assertEquals(
        List.of("OK", "DENIED", "DENIED"),
        Stream.of("a-z", "a-y", "b-z").map(table -> other.read(session, table)).toList(),
        "[IAM-4/narrow]");
    assertEquals("400 MalformedPolicyDocument", tryAssume(app, "some&Policy={}"));
  }

  @Test
  void limitsDuration() {
    role("next", READ, trusting("role/shop"));
    assertEquals(INVALID, tryAssume(app, "shop&DurationSeconds=899"));
    assertEquals(INVALID, tryAssume(app, "shop&DurationSeconds=7201"), "[IAM-4/duration]");
    TestSignatures session = assume(app, "shop&DurationSeconds=7200");
    assertEquals(INVALID, tryAssume(session, "next&DurationSeconds=3601"), "[IAM-4/chained]");
  }

  @Test
  void refusesWhatItWouldIgnore() {
    for (String parameter :
        List.of(
            "PolicyArns.member.1.arn=x",
            "TransitiveTagKeys.member.1=x",
            "SourceIdentity=xx",
            "TokenCode=123456",
            "Tags.member.2.Key=x",
            "Tags=x",
            "policy=x",
            "Policy=")) {
      assertEquals(INVALID, tryAssume(app, "shop&" + parameter), "[IAM-4/ignored] " + parameter);
    }
    assertEquals(
        INVALID, server.send("Policy=x", Map.of(), form("shop")).join().outcome(), "[IAM-4/query]");
    assertEquals(
        "404 MalformedQueryString", tryAssume(app, "shop&RoleSessionName=you"), "[IAM-4/repeated]");
    assertEquals("404 MalformedQueryString", tryAssume(app, "shop%"));
    assertEquals("400 InvalidAction", server.call(app, "Action=GetSessionToken").outcome());
    assertEquals("OK", tryAssume(app, "shop&Tags=&PolicyArns="));
  }

  @Test
  void fitsTheLongestPolicyButNotAllTags() {
    role("tenant", READ, trusting("user/app") + "," + trusting("user/app", "sts:TagSession", ""));
    assertEquals(
        "OK",
        tryAssume(app, "tenant" + narrowedTo(READ + "\n".repeat(2048 - policy(READ).length()))));
    String tags =
        IntStream.rangeClosed(1, 20)
            .mapToObj(i ->
                "&Tags.member.#.Key=#&Tags.member.#.Value=".replace("#", "" + i) + "v".repeat(256))
            .collect(Collectors.joining());
    assertEquals("400 PackedPolicyTooLarge", tryAssume(app, "tenant" + tags));
  }
}
