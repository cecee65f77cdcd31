package io.stillpoint.plugins.lifecycle;

import io.stillpoint.api.backend.SchemaConsent;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.plugins.BackendBundle;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.osgi.framework.Bundle;
import org.osgi.framework.ServiceFactory;
import org.osgi.framework.ServiceRegistration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the backends that ask to upgrade a schema. They may do so during an update with {@code
 * --upgrade-schema}, or once after an operator has confirmed a request that was refused.
 *
 * <p>No confirmation is saved, and no option or setting gives one. A confirmation that lasted would
 * also upgrade a database that is added or restored later. Thread safe.
 */
final class SchemaUpgrades implements ServiceFactory<SchemaConsent> {
  private static final Logger LOG = LoggerFactory.getLogger(SchemaUpgrades.class);

  /** How long a refusal can be confirmed, and how long an unused confirmation holds. */
  private static final Duration VALIDITY = Duration.ofMinutes(5);

  private record Request(String bundle, String location, int stored, int target) {
    String describe() {
      return "%s from schema version %d to %d".formatted(location, stored, target);
    }
  }

  // All guarded by this.
  private final Map<Request, Deadline> refused = new LinkedHashMap<>();
  private final Map<Request, Deadline> confirmed = new HashMap<>();
  private final Set<String> updating = new HashSet<>();

  @Override
  public SchemaConsent getService(Bundle bundle, ServiceRegistration<SchemaConsent> registration) {
    String name = bundle.getSymbolicName();
    String backend =
        BackendBundle.declaredBy(bundle).stream()
            .map(BackendBundle::backend)
            .findFirst()
            .orElse(name);
    return (location, stored, target) ->
        answer(new Request(name, location, stored, target), backend);
  }

  @Override
  public void ungetService(
      Bundle bundle, ServiceRegistration<SchemaConsent> registration, SchemaConsent service) {}

  private synchronized Optional<String> answer(Request request, String backend) {
    forgetExpired();
    if (confirmed.remove(request) != null || updating.contains(request.bundle())) {
      refused.remove(request);
      LOG.info("Upgrading {}, as an operator has confirmed", request.describe());
      return Optional.empty();
    }
    refused.put(request, Deadline.after(VALIDITY));
    return Optional.of(
        ("This version must upgrade %s, which older versions cannot open. The database has not been"
                + " changed. To confirm, stop the older servers, back it up, and run on this server:"
                + " backend:update %s --upgrade-schema (see docs/operating/upgrading.md).")
            .formatted(request.describe(), backend));
  }

  /** Confirms the refused requests of a bundle, and returns their descriptions. */
  synchronized List<String> confirmRefused(String bundle) {
    forgetExpired();
    List<Request> requests =
        refused.keySet().stream().filter(request -> request.bundle().equals(bundle)).toList();
    for (Request request : requests) {
      refused.remove(request);
      confirmed.put(request, Deadline.after(VALIDITY));
    }
    return requests.stream().map(Request::describe).toList();
  }

  /** Allows every request of a bundle until {@link #endUpdate}. */
  synchronized void beginConfirmedUpdate(String bundle) {
    updating.add(bundle);
  }

  synchronized void endUpdate(String bundle) {
    updating.remove(bundle);
  }

  private void forgetExpired() {
    refused.values().removeIf(Deadline::hasPassed);
    confirmed.values().removeIf(Deadline::hasPassed);
  }
}
