package io.stillpoint.engine.rollouts;

import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.engine.deployment.signed.Receipt;
import io.stillpoint.engine.deployment.signed.Rollout;
import io.stillpoint.engine.time.Countdown;
import java.time.Duration;
import java.util.Optional;

/** How this server's attempt at its turn has ended, and what follows for the rollout. */
sealed interface Turn {
  /** Returns the rollout with this server's answer, given how the applied version stands now. */
  Rollout answer(Rollout rollout, String self, PluginStanding standing);

  /** The server has not made the change. */
  record Rejected(String reason) implements Turn {
    @Override
    public Rollout answer(Rollout rollout, String self, PluginStanding standing) {
      return rollout.reject(self, reason);
    }
  }

  /** The change does not work, and the server may still have it. */
  record Failed(String reason) implements Turn {
    @Override
    public Rollout answer(Rollout rollout, String self, PluginStanding standing) {
      return rollout.fail(self, reason);
    }
  }

  /** The server has stored a version that it does not run, so it is no canary. */
  record Stored() implements Turn {
    @Override
    public Rollout answer(Rollout rollout, String self, PluginStanding standing) {
      return rollout.report(self, rollout.receipt().stored());
    }
  }

  /**
   * The server has made the change.
   *
   * @param canaryTime for how long the change must serve; zero unless this server is the canary
   * @param overdue when the operator should learn why it has not served that long
   */
  record Applied(Duration canaryTime, Countdown overdue) implements Turn {
    @Override
    public Rollout answer(Rollout rollout, String self, PluginStanding standing) {
      if (standing instanceof PluginStanding.Failed failed) {
        return of(failed).answer(rollout, self, standing);
      } else if (standing instanceof PluginStanding.NotRun notRun) {
        // An operator who pins or stops the canary does not mean to pass the version on.
        return rollout.fail(self, "It no longer runs the version. " + notRun.reason());
      } else if (standing instanceof PluginStanding.AwaitingRestart stuck) {
        return rollout.report(self, rollout.receipt().awaitingRestart(stuck.reason()));
      } else if (standing instanceof PluginStanding.OnProbation probation
          && probation.served().compareTo(canaryTime) < 0) {
        // The first evidence stays, because each new receipt is a revision of the record.
        Optional<String> obstacle =
            overdue.hasPassed()
                ? rollout.receipt().obstacle().or(() -> Optional.of(probation.evidence()))
                : Optional.empty();
        return rollout.report(self, Receipt.canary(obstacle));
      } else if (standing instanceof PluginStanding.OnProbation probation
          && !canaryTime.isZero()
          && probation.slowdown().isPresent()) {
        return rollout.askOperator(self, probation.slowdown().get());
      }
      return rollout.report(self, Receipt.worked());
    }
  }

  static Turn of(PluginStanding.Failed failed) {
    return failed.reversible() ? new Rejected(failed.reason()) : new Failed(failed.reason());
  }
}
