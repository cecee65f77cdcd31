package io.stillpoint.triggers;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.coordination.Job;
import io.stillpoint.engine.admin.AdminErrors;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.deployment.RecordSigner;
import io.stillpoint.engine.feature.FeatureHost;
import io.stillpoint.engine.job.JobMonitor;
import io.stillpoint.engine.job.JobReport;
import io.stillpoint.engine.job.JobRunner;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.time.Scheduler;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.triggers.admin.Triggers;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/** Implements {@link Triggers}, and runs their jobs. Activation does not access a database. */
@Component(immediate = true)
public final class TriggerService implements Triggers {
  private static final String STATUS_COMMAND = "trigger:list";

  private static final int STEP_THREADS = 8;
  private static final int CALL_THREADS = 128;

  private final FeatureHost host;
  private final JobMonitor monitor;
  private final TriggerContext context;
  private final TriggerJobs jobs;
  private final JobRunner runner;
  private final Consumer<String> instanceListener;

  @Activate
  public TriggerService(
      @Reference FeatureHost host,
      @Reference JobMonitor monitor,
      @Reference RecordSigner signer,
      @Reference FunctionTransport transport,
      @Reference RequestHandler requests) {
    this.host = host;
    this.monitor = monitor;
    context =
        new TriggerContext(
            host,
            signer,
            transport,
            new DeadLetters(requests),
            new WriteSignals(host.watcher()),
            Scheduler.elastic(host.clock(), "trigger-call", CALL_THREADS),
            MemoryBudget.forResponses());
    jobs = new TriggerJobs(context, this::wakeUp);
    runner =
        monitor.newRunner(
            jobs, Scheduler.elastic(host.clock(), "trigger-step", STEP_THREADS), TriggerJobs.LEASE);
    signer.register(
        Trigger.KIND,
        () ->
            reports()
                .map(JobReport::job)
                .map(job -> Trigger.sensitive(job.id(), job.payload()))
                .toList());
    instanceListener = instance -> runner.wake();
    host.addInstanceListener(instanceListener);
    runner.wake();
  }

  private void wakeUp(String id) {
    runner.resume(id);
  }

  private Stream<JobReport> reports() {
    return monitor.unfinished(Trigger.KIND).stream().filter(report -> !report.job().cancelled());
  }

  @Override
  public synchronized String create(Definition definition, Start start) {
    return AdminErrors.translate(
        STATUS_COMMAND,
        () -> {
          Trigger trigger = new TriggerPlanner(host).plan(definition, start);
          requireNoTwin(trigger);
          Bytes payload = Trigger.CODEC.encode(trigger);
          context.signer().sign(List.of(Trigger.sensitive(trigger.id(), payload)));
          host.metadata()
              .call(
                  (store, deadline) ->
                      store
                          .jobs()
                          .add(trigger.id(), Trigger.KIND, payload, Duration.ZERO, deadline));
          runner.wake();
          return trigger.id();
        });
  }

  /** A repeated command must not double the events. */
  private void requireNoTwin(Trigger trigger) {
    for (Trigger other : reports().map(report -> Trigger.of(report.job())).toList()) {
      if (other.table().equals(trigger.table())
          && other.label().equals(trigger.label())
          && other.definition().url().equals(trigger.definition().url())) {
        throw new AdminException(
            other.id() + " already posts this stream to this URL; see trigger:list.");
      }
    }
  }

  @Override
  public List<Summary> list() {
    return AdminErrors.translate(STATUS_COMMAND, () -> reports().map(jobs::summarize).toList());
  }

  @Override
  public void delete(String id) {
    change(
        id,
        job -> {
          host.metadata().call((store, deadline) -> store.jobs().cancel(id, deadline));
          context.signer().revoke(Trigger.sensitive(id, job.payload()).key());
          new AcceptedGaps(host.metadata(), id).clear();
        });
  }

  @Override
  public void acceptGap(String id) {
    change(
        id,
        job -> {
          List<ShardState> shards = Trigger.of(job).shardsAt(job.progress());
          if (shards.stream().noneMatch(shard -> shard.state() == State.GAP)) {
            throw new AdminException(id + " has not stopped at a gap; see trigger:list.");
          }
          for (int shard = 0; shard < shards.size(); shard++) {
            if (shards.get(shard).state() == State.GAP) {
              new AcceptedGaps(host.metadata(), id).accept(shard, shards.get(shard).next());
            }
          }
        });
  }

  private void change(String id, Consumer<Job> action) {
    AdminErrors.translate(
        STATUS_COMMAND,
        () -> {
          action.accept(
              reports()
                  .map(JobReport::job)
                  .filter(job -> job.id().equals(id))
                  .findAny()
                  .orElseThrow(
                      () ->
                          new AdminException(
                              "There is no trigger '" + id + "'; see trigger:list.")));
          return id;
        });
  }

  @Deactivate
  void close() {
    host.removeInstanceListener(instanceListener);
    runner.close();
    context.signals().close();
    context.calls().close();
  }
}
