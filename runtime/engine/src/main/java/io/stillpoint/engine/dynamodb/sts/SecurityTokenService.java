package io.stillpoint.engine.dynamodb.sts;

import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.access.identity.WebIdentities;
import io.stillpoint.engine.access.role.RoleDirectory;
import io.stillpoint.engine.access.session.OpenSession;
import io.stillpoint.engine.access.session.Sessions;
import io.stillpoint.engine.backend.settings.SettingsSource;
import io.stillpoint.engine.dynamodb.auth.SignatureAuthenticator;
import io.stillpoint.engine.dynamodb.auth.Signer;
import io.stillpoint.engine.dynamodb.dispatch.ErrorResponses;
import io.stillpoint.engine.dynamodb.dispatch.FairPool;
import io.stillpoint.engine.dynamodb.explain.RecentDenials;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.time.EngineClock;
import io.stillpoint.protocol.error.ClientMessages;
import io.stillpoint.protocol.error.ServiceException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;

/**
 * Answers the requests of STS's query protocol (IAM-4). Thread-safe.
 *
 * <p>Anyone can send AssumeRoleWithWebIdentity, which may wait for an issuer. So STS has threads of
 * its own, of which such requests get only half, and they never count as authenticated.
 */
@Component(service = SecurityTokenService.class)
public final class SecurityTokenService implements AutoCloseable {
  /** Includes the wait for a thread. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final int THREADS_PER_QUEUE = 4;

  /** The queue of all senders who have proved nothing yet. Each account has another. */
  private static final String STRANGERS = "";

  private final SignatureAuthenticator authenticator;
  private final RoleAssumer assumer;
  private final FairPool pool = new FairPool("stillpoint-sts", THREADS_PER_QUEUE);

  @Activate
  public SecurityTokenService(
      @Reference SignatureAuthenticator authenticator,
      @Reference RoleDirectory roles,
      @Reference WebIdentities identities,
      @Reference Sessions sessions,
      @Reference SettingsSource settings,
      @Reference EngineClock clock) {
    this.authenticator = authenticator;
    assumer = new RoleAssumer(roles, identities, sessions, settings, clock);
  }

  /**
   * Handles a request whose body {@linkplain Envelope#isForm is a form}. Does not block or throw.
   *
   * @param denials receives the request if it is denied
   */
  public void handle(Request request, RecentDenials denials, Consumer<Response> reply) {
    InFlightRequest inFlight = new InFlightRequest(request, denials, reply);
    inFlight.run(
        authenticator.mayBlock()
            ? () -> inFlight.enqueue(STRANGERS, inFlight::start)
            : inFlight::start);
  }

  private final class InFlightRequest {
    private final Request request;
    private final Envelope envelope;
    private final Consumer<Response> reply;
    private final StsAudit audit;
    private final Deadline deadline = Deadline.after(TIMEOUT);

    InFlightRequest(Request request, RecentDenials denials, Consumer<Response> reply) {
      this.request = request;
      this.reply = reply;
      envelope = Objects.requireNonNull(request.envelope());
      audit = new StsAudit(request, denials);
    }

    void start() {
      if (!Stream.of(envelope.query().split("&", -1))
          .allMatch(pair -> pair.isEmpty() || pair.startsWith("X-Amz-"))) {
        throw StsException.validation("Send the parameters in the body, not in the query string.");
      }
      StsCall call = StsCall.parse(request.body());
      audit.onParsed(call);
      if (call instanceof StsCall.AssumeRoleWithWebIdentity web) {
        enqueue(STRANGERS, () -> assume(web));
        return;
      }
      Optional<Signer> signer = authenticator.authenticateForSts(request);
      envelope.onAuthenticated();
      signer.ifPresent(audit::onVerified);
      if (call instanceof StsCall.AssumeRole signed) {
        enqueue(signer.map(Signer::account).orElse(STRANGERS), () -> assume(signer, signed));
      } else {
        respond(call, StsResults.callerIdentity(signer));
      }
    }

    private void assume(Optional<Signer> signer, StsCall.AssumeRole call) {
      OpenSession session = assumer.assume(request.caller(), signer, call);
      audit.recordIssued(session);
      respond(call, StsResults.session(session));
    }

    private void assume(StsCall.AssumeRoleWithWebIdentity call) {
      if (!authenticator.isReady()) {
        throw new StsException(StsError.UNAVAILABLE, "This server is not ready. Try again.");
      }
      WebIdentities.Verified web = assumer.verify(call, deadline);
      audit.onVerified(web);
      OpenSession session = assumer.assume(request.caller(), web, call);
      audit.recordIssued(session);
      respond(call, StsResults.session(session, web));
    }

    private void respond(StsCall call, List<Xml> members) {
      reply.accept(Xml.result(call.action(), members, request.id()));
    }

    void enqueue(String queue, Runnable step) {
      try {
        pool.forAccount(queue)
            .execute(
                () -> run(pool.isClosed() || deadline.hasPassed() ? this::rejectAsBusy : step));
      } catch (ServiceException fullOrClosed) {
        rejectAsBusy();
      }
    }

    /**
     * Runs a step, and responds to its failure. Even an Error must not leave the client waiting.
     */
    void run(Runnable step) {
      try {
        step.run();
      } catch (StsException e) {
        reject(e);
      } catch (Throwable e) {
        ServiceException error = ErrorResponses.translate(request, e);
        reject(new StsException(StsError.of(error.type()), ClientMessages.of(error)));
      }
    }

    private void rejectAsBusy() {
      reject(new StsException(StsError.UNAVAILABLE, "The server is busy or stopping. Try again."));
    }

    private void reject(StsException failure) {
      audit.recordFailure(failure, authenticator.claimedKey(envelope));
      reply.accept(Xml.error(failure, request.id()));
    }
  }

  @Deactivate
  @Override
  public void close() {
    pool.close();
  }
}
