package io.stillpoint.engine.rollouts;

import static io.stillpoint.engine.codec.Golden.assertSameBytes;
import static io.stillpoint.engine.codec.Golden.day;

import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.DeploymentTarget.Occasion;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.deployment.signed.Rollout;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-19")
class RolloutGoldenTest {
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
    assertSameBytes("rollout-receipt.json", Receipt.failed(ROLLOUT, "No."), Receipt.CODEC);
  }
}
