package io.stillpoint.engine.access;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.engine.request.SignaturePolicy;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.support.concurrent.Threads;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Picks up the keys that other servers create and revoke, and publishes the {@link
 * SignaturePolicy}.
 */
@Component(
    service = {},
    immediate = true)
public final class KeyRefresher {
  private static final Logger LOG = LoggerFactory.getLogger(KeyRefresher.class);
  private static final long INTERVAL_MILLIS = 2_000;

  /** Shorter, because a listener on an address other than loopback waits for the first result. */
  private static final long STARTUP_INTERVAL_MILLIS = 100;

  private final BundleContext context;
  private final KeyRing ring;
  private final CountDownLatch stopped = new CountDownLatch(1);

  /** Confined to the refresher's thread, as is the registration. Null until published. */
  private @Nullable SignaturePolicy published;

  private @Nullable ServiceRegistration<SignaturePolicy> registration;

  @Activate
  public KeyRefresher(BundleContext context, @Reference KeyRing ring) {
    this.context = context;
    this.ring = ring;
    Threads.start("stillpoint-key-refresh", this::run);
  }

  private void run() {
    try {
      do {
        refresh();
      } while (!stopped.await(
          published == null ? STARTUP_INTERVAL_MILLIS : INTERVAL_MILLIS, TimeUnit.MILLISECONDS));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void refresh() {
    try {
      ring.refresh();
      Optional<String> refusal = ring.state().refusal();
      SignaturePolicy policy =
          new SignaturePolicy(ring.signaturesRequired() || refusal.isPresent());
      if (!policy.equals(published)) {
        if (registration != null) {
          registration.unregister();
        }
        registration =
            context.registerService(
                SignaturePolicy.class,
                policy,
                FrameworkUtil.asDictionary(
                    refusal.map(text -> Map.of(SignaturePolicy.REFUSAL, text)).orElse(Map.of())));
        published = policy;
      }
    } catch (ServiceException | StorageException e) {
      LOG.debug("Cannot refresh the access keys: {}", e.getMessage());
    } catch (RuntimeException | LinkageError e) {
      // The thread must survive a faulty backend, or revocations would no longer arrive.
      if (stopped.getCount() > 0) {
        LOG.error("Failed to refresh the access keys; trying again", e);
      }
    }
  }

  /** Ends the thread. The framework unregisters the policy when the bundle stops. */
  @Deactivate
  void close() {
    stopped.countDown();
  }
}
