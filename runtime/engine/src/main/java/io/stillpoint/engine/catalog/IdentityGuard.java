package io.stillpoint.engine.catalog;

import io.stillpoint.api.coordination.CoordinationStore;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.api.storage.StorageEngine;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.ChangeGuard;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.Throwables;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link ChangeGuard} with the rules that admit an instance. */
@Component
public final class IdentityGuard implements ChangeGuard {
  private static final Logger LOG = LoggerFactory.getLogger(IdentityGuard.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final BackendDirectory backends;
  private final NameRegistry registry;

  @Activate
  public IdentityGuard(@Reference BackendDirectory backends, @Reference NameRegistry registry) {
    this.backends = backends;
    this.registry = registry;
  }

  @Override
  public void refresh() {
    try {
      registry.identities().refresh(Deadline.after(TIMEOUT));
    } catch (ServiceException | StorageException e) {
      LOG.debug("Cannot read which instances hold tables: {}", e.getMessage());
    }
  }

  @Override
  public void stamp(String instance) {
    try {
      registry.timelines().review(instance, Deadline.after(TIMEOUT));
    } catch (ServiceException | StorageException e) {
      LOG.debug("Cannot stamp the instance '{}': {}", instance, e.getMessage());
    }
  }

  @Override
  public boolean isHome(String instance) {
    return registry.isHome(instance);
  }

  @Override
  public boolean holdsData(String instance) {
    return registry.identities().isUsed(instance);
  }

  @Override
  public Optional<String> homeProblem(String instance) {
    return registry.identities().homeChangeProblem(instance);
  }

  @Override
  public Optional<String> rejection(String instance) {
    return backends
        .admission()
        .rejection(instance)
        .or(() -> backends.admission().refusal(instance));
  }

  @Override
  public Optional<String> verify(
      String instance, String location, StorageEngine storage, @Nullable CoordinationStore store) {
    try {
      return registry
          .identities()
          .verify(instance, location, storage, store, Deadline.after(TIMEOUT));
    } catch (ServiceException | StorageException e) {
      throw new AdminException(Throwables.message(e));
    }
  }
}
