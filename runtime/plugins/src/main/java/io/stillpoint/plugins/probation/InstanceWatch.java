package io.stillpoint.plugins.probation;

import io.stillpoint.engine.admin.CallCounts;
import io.stillpoint.engine.admin.CallStatistics;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Samples the calls to one instance during a {@link Probation}. Not thread safe. */
final class InstanceWatch {
  private final CallStatistics statistics;
  private final String instance;
  private final CallCounts before;
  private final Map<String, CallCounts> lastOfPeers = new HashMap<>();
  private CallCounts last = CallCounts.NONE;
  private CallHistory history = CallHistory.EMPTY;

  InstanceWatch(CallStatistics statistics, String instance, CallCounts before) {
    this.statistics = statistics;
    this.instance = instance;
    this.before = before;
  }

  /** Describes how the version is slow, by the samples so far. */
  Optional<String> slowdown() {
    return Slowdown.find(before, history).map(finding -> "'" + instance + "' " + finding);
  }

  /** Takes a sample, and judges a version of a bundle by the samples so far. */
  ProbationVerdict observe(String bundle, String version) {
    CallCounts others = CallCounts.NONE;
    for (CallStatistics.PeerReading peer : statistics.readPeers(instance)) {
      CallCounts earlier = lastOfPeers.put(peer.server(), peer.total());
      // Servers with the same bad version would excuse each other.
      if (earlier != null && !version.equals(peer.bundles().get(bundle))) {
        others = others.plus(peer.total().since(earlier));
      }
    }
    CallStatistics.Reading now = statistics.read(instance);
    history =
        history.with(new CallHistory.Sample(now.availability(), now.total().since(last), others));
    last = now.total();
    return now.embedded()
        ? ProbationVerdict.ofEmbedded(before, history)
        : ProbationVerdict.of(before, history);
  }
}
