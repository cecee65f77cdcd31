package io.stillpoint.simulator.step;

import io.stillpoint.simulator.world.Instance;
import java.time.Duration;

/** A fault that has destroyed data. The operator deals with it before the next step. */
sealed interface Damage {
  /** A database has the contents that it had at an earlier time. */
  record Rollback(Instance instance, Duration dumped) implements Damage {}

  record LostInstance(Instance instance) implements Damage {}

  record LostDeployment() implements Damage {}
}
