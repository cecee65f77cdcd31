package io.stillpoint.plugins.probation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.CallCounts.Tally;
import io.stillpoint.engine.admin.CallStatistics;
import io.stillpoint.engine.admin.CallStatistics.Availability;
import io.stillpoint.engine.admin.CompatibilityResult;
import io.stillpoint.engine.admin.InstanceChecks;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.plugins.jar.ProbationState;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("RT-6")
class VersionWatchTest {
  private static final Duration CANARY_TIME = Duration.ofSeconds(5);

  private Availability availability = Availability.SERVING;
  private CallCounts own = CallCounts.NONE;
  private CallCounts peer = reads(new Tally(1_000, 0, 0, 0, 0));
  private String peerVersion = "1.0.0";
  private CompatibilityResult check = CompatibilityResult.passed();
  private CompatibilityResult admission = CompatibilityResult.passed();

  private final InstanceChecks checks =
      (InstanceChecks)
          Proxy.newProxyInstance(
              getClass().getClassLoader(),
              new Class<?>[] {InstanceChecks.class},
              (proxy, method, arguments) -> method.getName().equals("recheck") ? check : admission);

  private final CallStatistics statistics =
      new CallStatistics() {
        @Override
        public Reading read(String instance) {
          return new Reading(availability, false, own, own);
        }

        @Override
        public List<PeerReading> readPeers(String instance) {
          return List.of(new PeerReading("peer", Map.of("acme", peerVersion), peer));
        }
      };

  private final VersionWatch watch =
      new VersionWatch(
          "acme",
          ProbationState.begun("2.0.0", false),
          Map.of("main", CallCounts.NONE),
          statistics,
          checks);

  @Test
  void failsIfTheCheckFailsAfterAdmission() {
    admission = new CompatibilityResult.Failed("a deleted table was still there.");
    observe(Tally.ZERO, Tally.ZERO);
    assertInstanceOf(PluginStanding.Failed.class, watch.standing());
  }

  @Test
  void endsIdleCanaryOnlyOnceTheCheckPasses() {
    check = new CompatibilityResult.Incomplete("It timed out.");
    observe(Tally.ZERO, Tally.ZERO);
    assertEquals(4, servedSeconds());
    check = CompatibilityResult.passed();
    observe(Tally.ZERO, Tally.ZERO);
    assertTrue(servedSeconds() >= 5);
  }

  @Test
  void countsNoTimeWhileTheInstanceIsDown() {
    availability = Availability.DOWN;
    observe(Tally.ZERO, Tally.ZERO);
    assertEquals(0, servedSeconds());
  }

  @Test
  void takesNoSilentPeerForAWitness() {
    observe(new Tally(10, 0, 10, 0, 0), Tally.ZERO);
    assertEquals(0, servedSeconds());
  }

  @Test
  void takesNoPeerWithTheSameVersionForAnExcuse() {
    peerVersion = "2.0.0";
    observe(new Tally(10, 10, 0, 0, 0), new Tally(10, 10, 0, 0, 0));
    assertInstanceOf(PluginStanding.Failed.class, watch.standing());
  }

  /** Observes half a minute with the given calls per second. */
  private void observe(Tally here, Tally there) {
    for (int i = 0; i < 30; i++) {
      own = own.plus(reads(here));
      peer = peer.plus(reads(there));
      watch.observe(List.of("main"), CANARY_TIME);
    }
  }

  private long servedSeconds() {
    return assertInstanceOf(PluginStanding.OnProbation.class, watch.standing())
        .served()
        .toSeconds();
  }

  private static CallCounts reads(Tally tally) {
    return new CallCounts(Map.of("read", tally));
  }
}
