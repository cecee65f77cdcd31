package io.stillpoint.plugins.lifecycle;

import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.PluginStanding;
import io.stillpoint.plugins.Consent;
import io.stillpoint.plugins.PluginChange;
import io.stillpoint.plugins.jar.PluginOwners;
import io.stillpoint.plugins.jar.PluginState;
import io.stillpoint.plugins.jar.PluginStore;
import io.stillpoint.plugins.jar.ProbationState;
import io.stillpoint.plugins.jar.RejectedJarException;
import io.stillpoint.plugins.jar.Source;
import io.stillpoint.plugins.probation.Probation;
import io.stillpoint.server.audit.Actor;
import io.stillpoint.server.audit.AuditEvent;
import io.stillpoint.support.concurrent.Failures;
import java.io.IOException;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.BundleException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Returns to the previous version of a bundle that has failed its {@link Probation}. */
final class AutomaticRollback {
  private static final Logger LOG = LoggerFactory.getLogger(AutomaticRollback.class);

  private final ChangeRunner runner;
  private final PluginSwitch plugins;
  private final PluginStore store;
  private final Probation probation;

  /**
   * The bundles whose failure was acted on. Each attempt suspends requests, so none is repeated.
   */
  private final Set<String> attempted = new HashSet<>();

  AutomaticRollback(
      ChangeRunner runner, PluginSwitch plugins, PluginStore store, Probation probation) {
    this.runner = runner;
    this.plugins = plugins;
    this.store = store;
    this.probation = probation;
  }

  void poll() {
    for (PluginState state : store.states()) {
      String bundle = state.bundle();
      if (state.probation().flatMap(ProbationState::failure).isEmpty()) {
        attempted.remove(bundle);
      } else if (probation.standing(bundle) instanceof PluginStanding.Failed failed
          && failed.reversible()
          && attempted.add(bundle)) {
        rollBackAndAudit(bundle, failed.reason());
      }
    }
  }

  private void rollBackAndAudit(String bundle, String cause) {
    try {
      runner.change("Roll back " + bundle, () -> rollBack(bundle, cause));
      audit(bundle, AuditEvent.Result.DONE, cause);
    } catch (AdminException e) {
      LOG.warn("Cannot roll back {}: {}", bundle, e.getMessage());
      audit(bundle, AuditEvent.Result.FAILED, Failures.message(e));
    }
  }

  private PluginChange rollBack(String bundle, String cause)
      throws RejectedJarException, BundleException, InterruptedException, IOException {
    PluginState state = store.stateOf(bundle);
    Source previous = LocalPins.requirePrevious(state);
    PluginState next;
    if (state.pinned().isEmpty() && state.declared() instanceof Source.Stored failed) {
      // Saved first, so that the other servers are told even if this one cannot return.
      PluginState.FailedUpdate failedUpdate = new PluginState.FailedUpdate(failed.sha256(), cause);
      store.save(state.withFailedUpdate(failedUpdate));
      next = state.withDeclared(previous).withFailedUpdate(failedUpdate);
    } else {
      // The server must not change an operator's file, so it overrides the file.
      next = state.withPin(previous);
    }
    // No file has a say: one that has appeared since the update must not prevent the return.
    PluginChange change = plugins.apply(plugins.plan(PluginOwners.exactly(next), Consent.NONE));
    // An operator who reacts to the same fault must not bring the bad version back.
    store.save(store.stateOf(bundle).withPrevious(Optional.empty()));
    return change.withNote(cause);
  }

  private static void audit(String bundle, AuditEvent.Result result, String detail) {
    new AuditEvent(Actor.SERVER, "backend:rollback", bundle, result)
        .with("detail", detail)
        .record();
  }
}
