package io.stillpoint.console.health;

import static org.apache.felix.hc.api.Result.Status.OK;
import static org.apache.felix.hc.api.Result.Status.WARN;

import io.stillpoint.console.output.Formats;
import io.stillpoint.engine.admin.Servers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.felix.hc.api.HealthCheck;
import org.apache.felix.hc.api.Result;
import org.apache.felix.hc.api.ResultLog;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Warns of other servers that have stopped reporting without shutting down, or differ from this
 * one.
 */
@Component(property = "hc.name=" + ServersCheck.NAME)
public final class ServersCheck implements HealthCheck {
  static final String NAME = "servers";

  private final Servers servers;

  @Activate
  public ServersCheck(@Reference Servers servers) {
    this.servers = servers;
  }

  @Override
  public Result execute() {
    List<Servers.Summary> others = servers.others();
    Result silence = check(others);
    ResultLog log = new ResultLog();
    if (!others.isEmpty()) {
      Servers.Summary self = servers.selfWithoutChecks();
      masterKeyProblem(self, others).ifPresent(text -> log.add(new ResultLog.Entry(WARN, text)));
      differences(self, others).forEach(text -> log.add(new ResultLog.Entry(WARN, text)));
    }
    if (!silence.isOk() || !log.iterator().hasNext()) {
      silence.forEach(log::add);
    }
    return new Result(log);
  }

  /** Finds a wrong master key even before it protects anything. */
  static Optional<String> masterKeyProblem(Servers.Summary self, List<Servers.Summary> others) {
    List<String> names =
        others.stream()
            .filter(other -> !other.isUnreachable() && !other.masterKeys().isEmpty())
            .filter(other -> Collections.disjoint(self.masterKeys(), other.masterKeys()))
            .map(ServersCheck::nameOf)
            .toList();
    return names.isEmpty() || self.masterKeys().isEmpty()
        ? Optional.empty()
        : Optional.of(
            "This server and %s have different master keys. Give all the same keys/master.key, --master-key or masterKey setting."
                .formatted(Formats.names(names)));
  }

  /** Returns a sentence for each way in which running servers differ from this one. */
  static List<String> differences(Servers.Summary self, List<Servers.Summary> others) {
    Map<List<String>, List<String>> byDifference = new LinkedHashMap<>();
    for (Servers.Summary other : others) {
      List<String> different = new ArrayList<>(differentKeys(self.bundles(), other.bundles()));
      different.addAll(differentKeys(self.activity().settings(), other.activity().settings()));
      if (!other.isUnreachable() && !different.isEmpty()) {
        byDifference.computeIfAbsent(different, key -> new ArrayList<>()).add(nameOf(other));
      }
    }
    return byDifference.entrySet().stream()
        .map(each ->
            "This server and %s differ in %s. Unless a rollout or an upgrade is under way, run backend:update or setting:set, or correct their files."
                .formatted(Formats.names(each.getValue()), Formats.names(each.getKey())))
        .toList();
  }

  private static List<String> differentKeys(Map<String, String> own, Map<String, String> other) {
    return Stream.concat(own.keySet().stream(), other.keySet().stream())
        .distinct()
        .filter(key -> !Objects.equals(own.get(key), other.get(key)))
        .sorted()
        .toList();
  }

  static String nameOf(Servers.Summary server) {
    return server.id() + " on " + server.host();
  }

  static Result check(List<Servers.Summary> others) {
    List<Servers.Summary> silent = others.stream().filter(Servers.Summary::isUnreachable).toList();
    if (silent.isEmpty()) {
      return new Result(OK, "None has stopped reporting");
    }
    return new Result(
        WARN,
        "Stopped reporting without shutting down: %s. Restart or replace each, or run server:dismiss %s."
            .formatted(
                Formats.names(silent.stream().map(ServersCheck::nameOf).toList()),
                silent.size() == 1 ? silent.get(0).id() : "ID"));
  }
}
