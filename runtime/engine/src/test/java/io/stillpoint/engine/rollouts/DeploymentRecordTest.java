package io.stillpoint.engine.rollouts;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.Operators;
import io.stillpoint.engine.admin.Permission;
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
          Optional.empty());

  @Test
  void keepsStoredFormats() {
    DeploymentRecord content =
        DeploymentRecord.EMPTY
            .with(ROLLOUT)
            .withRevoked(Set.of("cd"))
            .withOperator("ef", new Operators.Operator("ada", Set.of(Permission.VIEW), day(2)));
    assertSameBytes(
        "deployment-record.json",
        new Revision(2, "b", List.of("a"), content),
        DeploymentFormat.REVISION);
    assertSameBytes(
        "rollout-receipt.json", Receipt.failed(ROLLOUT, "No."), DeploymentFormat.RECEIPT);
    assertSameBytes(
        "applied-declarations.json",
        AppliedState.EMPTY
            .withApplied(new Declaration.Instance("main", "com.acme", Map.of("host", "db")))
            .withOriginal(new Declaration.Settings("stillpoint", Map.of())),
        DeploymentFormat.APPLIED);
  }

  @Test
  void refusesForkUntilItIsRepaired() {
    DeploymentRecord content = DeploymentRecord.EMPTY;
    Revision restored = Revision.NONE.next(content);
    Revision known = restored.next(content);
    assertTrue(known.next(content).next(content).follows(known));
    assertTrue(known.follows(Revision.NONE));
    assertFalse(restored.follows(known));
    assertFalse(restored.next(content).next(content).follows(known), "[OPS-19/fork]");
    assertFalse(Revision.repaired(1, content).follows(known));
    assertTrue(Revision.repaired(3, content).next(content).follows(known));
  }

  @Test
  @Tag("OPS-20")
  void refusesEvenRepairThatForgetsRevocation() {
    Revision known = Revision.NONE.next(DeploymentRecord.EMPTY.withRevoked(Set.of("cd")));
    assertFalse(Revision.repaired(9, DeploymentRecord.EMPTY).follows(known), "[OPS-20/revocation]");
  }
}
