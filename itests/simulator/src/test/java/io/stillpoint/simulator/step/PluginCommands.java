package io.stillpoint.simulator.step;

import io.stillpoint.engine.admin.Declaration;
import io.stillpoint.engine.admin.Declaration.Plugin;
import io.stillpoint.engine.admin.Deployment;
import io.stillpoint.engine.admin.DeploymentTarget;
import io.stillpoint.engine.admin.DeploymentTarget.Terms;
import io.stillpoint.engine.admin.JobState;
import io.stillpoint.engine.admin.JobSummary;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Servers;
import io.stillpoint.simulator.model.Violation;
import io.stillpoint.simulator.world.PluginHost;
import io.stillpoint.simulator.world.PluginVersion;
import io.stillpoint.simulator.world.PluginVersion.Defect;
import io.stillpoint.simulator.world.Server;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The operator's updates of the plugin, good and bad, and what must hold after them. */
record PluginCommands(Simulation simulation, Site site) {
  /** Begins an update, and at times cancels or supersedes it on any server. */
  void rollOutAndInterfere() {
    rollOut();
    while (simulation.oneIn(2)) {
      simulation.sleep(Duration.ofMillis(simulation.random().nextInt(5_000)));
      if (simulation.oneIn(2)) {
        rollOut();
      } else {
        site.call(Jobs.class, Jobs::list)
            .ifSucceeded(jobs -> simulation.pick(unfinishedRollouts(jobs)).ifPresent(this::cancel));
      }
    }
  }

  private void cancel(JobSummary job) {
    simulation.command(
        "job:cancel " + job.id(), () -> site.run(Jobs.class, jobs -> jobs.cancel(job.id())));
  }

  private static List<JobSummary> unfinishedRollouts(List<JobSummary> jobs) {
    return jobs.stream().filter(job -> job.kind().equals("rollout") && !job.finished()).toList();
  }

  void rollOut() {
    Server first = site.anyServer();
    if (simulation.oneIn(4)) {
      site.model.pluginSchema++;
    }
    Defect defect =
        simulation.oneIn(4) ? Defect.NONE : simulation.pick(List.of(Defect.values())).orElseThrow();
    // A server that knows of no other is no canary. See docs/operating/deployment.md.
    Reply<List<Servers.Summary>> others = site.call(first, Servers.class, Servers::others);
    boolean knowsAll =
        others.succeeded() && others.value().size() >= site.deployment.servers().size() - 1;
    PluginVersion version = nextVersion(knowsAll ? defect : Defect.NONE);
    simulation.command("backend:update " + version + " on " + first, () -> update(first, version));
  }

  /** Supersedes a halted rollout, unless a correction is on its way. */
  void correct() {
    Reply<List<JobSummary>> jobs = site.call(Jobs.class, Jobs::list);
    if (jobs.succeeded()
        && unfinishedRollouts(jobs.value()).stream().noneMatch(job -> job.stage().isInProgress())) {
      PluginVersion version = nextVersion(Defect.NONE);
      simulation.remedy("backend:update " + version, () -> update(site.anyServer(), version));
    }
  }

  /** Returns whether the servers have nothing to return to by themselves. */
  boolean lacksPreviousVersion() {
    Reply<Deployment.Declarations> known = site.call(Deployment.class, Deployment::lastKnown);
    return known.succeeded()
        && known.value().previous().values().stream().allMatch(Declaration::isAbsent);
  }

  private PluginVersion nextVersion(Defect defect) {
    return new PluginVersion(
        site.model.pluginSchema, simulation.nextValue(), defect, site.anyServer().toString());
  }

  private Reply<String> update(Server first, PluginVersion version) {
    first.plugins().jars().put(version.jar());
    return site.call(
        first,
        Deployment.class,
        deployment -> {
          Deployment.Declarations basis = deployment.readToSupersede(PluginHost.BUNDLE);
          boolean raises =
              version.schema() > PluginVersion.of(first.plugins().installed()).schema();
          return deployment.rollOut(
              basis,
              version.declaration(),
              new Terms(DeploymentTarget.Occasion.CHANGE, false, raises));
        });
  }

  void audit() {
    List<PluginHost> hosts = site.deployment.servers().stream().map(Server::plugins).toList();
    List<PluginVersion> bad =
        hosts.stream()
            .flatMap(host -> host.started().stream())
            .filter(PluginVersion::mustStopAtFirstServer)
            .toList();
    Violation.require(
        bad.stream().distinct().count() == bad.size(),
        Violation.Rule.EFFECT,
        "A bad version has reached a second server: %s",
        bad);
    Violation.require(
        hosts.stream().noneMatch(PluginHost::wasToldToDowngrade),
        Violation.Rule.EFFECT,
        "A schema upgrade was rolled back");
    auditVersion(hosts.stream().map(PluginHost::installed).collect(Collectors.toSet()));
  }

  /** Checks that all servers run one version, and not one whose rollout is reported as failed. */
  private void auditVersion(Set<Declaration> running) {
    Declaration declared =
        site.call(Deployment.class, Deployment::lastKnown)
            .require()
            .current()
            .getOrDefault(Plugin.keyOf(PluginHost.BUNDLE), Plugin.absent(PluginHost.BUNDLE));
    Violation.require(
        running.equals(Set.of(declared)),
        Violation.Rule.EFFECT,
        "%s is declared, but the servers run %s",
        declared,
        running);
    for (JobSummary job : site.call(Jobs.class, Jobs::list).require()) {
      Violation.require(
          !job.title().endsWith(declared.title()) || job.stage() == JobState.Stage.COMPLETED,
          Violation.Rule.EFFECT,
          "The servers run the version of %s",
          job);
    }
  }
}
