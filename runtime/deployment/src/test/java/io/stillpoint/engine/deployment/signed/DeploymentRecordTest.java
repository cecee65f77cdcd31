package io.stillpoint.engine.deployment.signed;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.IssuerDefinition;
import io.stillpoint.engine.admin.Operators;
import io.stillpoint.engine.admin.Permission;
import io.stillpoint.engine.admin.RoleDefinition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-19")
class DeploymentRecordTest {
  private static final Plugin PLUGIN = new Plugin("com.acme", Plugin.Origin.JAR, "1.0.0", "ab");
  private static final Rollout ROLLOUT =
      new Rollout(
          "rollout-1",
          PLUGIN,
          Plugin.shipped("com.acme"),
          new Terms(Occasion.CHANGE, false),
          day(1),
          Rollout.State.COMPLETED,
          List.of("s1"),
          Receipt.NONE,
          Optional.empty());

  @Test
  void keepsStoredFormats() {
    DeploymentRecord content =
        DeploymentRecord.EMPTY
            .with(ROLLOUT)
            .withTrigger("trigger-1", "{}")
            .withAccess(
                "SR1",
                new RoleDefinition(
                    "1",
                    "shop",
                    Map.of("p", "{}"),
                    Optional.of("{}"),
                    Map.of("t", "v"),
                    Duration.ofHours(1)))
            .withAccess(
                "SR2",
                new IssuerDefinition(
                    "1",
                    "https://i",
                    List.of("a"),
                    Optional.of("{}"),
                    Optional.of("https://k"),
                    Optional.of("pem")))
            .without(
                Set.of(
                    Withdrawal.ofAccess("SR0"), new Withdrawal(Withdrawal.Kind.SESSIONS, "SR1/r")))
            .without(Set.of(Withdrawal.ofOperator("cd")))
            .withOperator("ef", new Operators.Operator("ada", Set.of(Permission.VIEW), day(2)));
    assertSameBytes(
        "deployment-record.json",
        new Revision(2, "b", Map.of("a", 1L), content),
        DeploymentFormat.REVISION);
    assertSameBytes(
        "deployment-record-copy.json",
        new RememberedRecord(
            Optional.of("d"),
            new Revision(1, "a", Map.of(), DeploymentRecord.EMPTY),
            Set.of(Withdrawal.ofKey("SP1")),
            List.of()),
        DeploymentFormat.COPY);
    assertSameBytes(
        "deployment-record-evidence.json",
        new RecordEvidence.Signed("{}", "ab"),
        RecordEvidence.Signed.CODEC);
  }

  @Test
  void refusesForkUntilItIsJoined() {
    DeploymentRecord content = DeploymentRecord.EMPTY;
    Revision restored = Revision.NONE.next(content);
    Revision known = restored.next(content);
    assertTrue(known.next(content).next(content).follows(known));
    assertTrue(known.follows(Revision.NONE));
    assertFalse(restored.follows(known));
    assertFalse(restored.next(content).next(content).follows(known), "[OPS-19/fork]");
    assertTrue(
        Revision.childOf(List.of(restored.next(content), known), content)
            .next(content)
            .follows(known));
  }

  @Test
  @Tag("OPS-20")
  void refusesDistantRevisionThatForgetsRevocation() {
    Revision known =
        Revision.NONE.next(DeploymentRecord.EMPTY.without(Set.of(Withdrawal.ofOperator("cd"))));
    assertFalse(
        new Revision(999, "z", Map.of(), DeploymentRecord.EMPTY).follows(known),
        "[OPS-20/revocation]");
  }
}
