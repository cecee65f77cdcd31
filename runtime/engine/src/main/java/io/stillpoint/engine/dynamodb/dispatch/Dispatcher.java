package io.stillpoint.engine.dynamodb.dispatch;

import static java.util.Objects.requireNonNull;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.RequestSuspensions;
import io.stillpoint.engine.catalog.CallContext;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.auth.Authenticator;
import io.stillpoint.engine.dynamodb.authorization.Authorization;
import io.stillpoint.engine.dynamodb.authorization.Authorizer;
import io.stillpoint.engine.dynamodb.quota.Quotas;
import io.stillpoint.engine.policy.Principal;
import io.stillpoint.engine.request.Envelope;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.time.RequestTimer;
import io.stillpoint.engine.time.RequestTimer.Phase;
import io.stillpoint.engine.time.RequestTimer.Span;
import io.stillpoint.protocol.error.ServiceException;
import io.stillpoint.protocol.error.ThrottledException;
import io.stillpoint.protocol.json.Json;
import io.stillpoint.protocol.json.JsonReader;
import io.stillpoint.protocol.memory.MemoryBudget;
import io.stillpoint.support.concurrent.Stages;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates, parses, authorizes, admits and runs requests. Thread-safe.
 *
 * <p>An authenticated request counts toward its account's rate, even if it is invalid or denied.
 * Large and compressed bodies are then parsed on pools that the accounts share fairly.
 *
 * <p>Each call needs a ticket from the bulkhead of every instance it accesses. An item call starts
 * on the current thread, continues on the threads that complete its backend calls, and holds no
 * thread in between. Table, backup and stream calls block on a worker thread. While a backend
 * bundle is being updated, calls to its instances are parked and then admitted again.
 */
public final class Dispatcher implements RequestHandler, AutoCloseable {

  /**
   * Larger bodies go to the parser pool, so that they do not delay the transport's other
   * connections.
   */
  private static final int MAX_INLINE_PARSE_BYTES = 64 * 1024;

  /**
   * The limit for a client that has written its own policy, which can test each name hundreds of
   * times.
   */
  private static final int MAX_INLINE_SESSION_POLICY_BYTES = 2 * 1024;

  /**
   * Larger or compressed bodies have a pool of their own, so that no single item waits for them.
   */
  private static final int MAX_ORDINARY_PARSE_BYTES = 1024 * 1024;

  /** Shorter than the SDKs' read timeouts, so that the client learns that nothing was applied. */
  private static final Duration MAX_PARSE_WAIT = Duration.ofSeconds(15);

  /** Stands for the senders of large bodies until their signatures are verified. */
  private static final String UNKNOWN_ACCOUNT = "";

  /** A finished response of up to this size no longer counts against the budget. */
  private static final int SMALL_RESPONSE_BYTES = 64 * 1024;

  /** How long shutdown waits for in-flight calls. */
  private static final long SHUTDOWN_TIMEOUT_SECONDS = 2;

  private final Authenticator authenticator;
  private final Authorizer authorizer;
  private final RequestListener listener;
  private final SlowRequestLog slowLog;
  private final Quotas quotas;
  private final OperationRegistry operations;
  private final AdmissionController admission;
  private final Duration timeout;
  private final Function<String, MemoryBudget> requestBudgets;
  private final Function<String, MemoryBudget> responseBudgets;
  private final Executor workers;
  private final WorkerPool admissionPool =
      WorkerPool.withQueue("stillpoint-admit", Runtime.getRuntime().availableProcessors());
  private final FairPool parsers =
      new FairPool("stillpoint-parse", Runtime.getRuntime().availableProcessors());
  private final FairPool bulkParsers =
      new FairPool(
          "stillpoint-parse-bulk", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));

  /**
   * Creates a dispatcher.
   *
   * @param home supplies the name of the home instance
   * @param timeout the time allowed for a call, from its admission
   * @param requestBudgets returns an account's budget for parsed requests
   * @param responseBudgets returns an account's budget for responses
   */
  public Dispatcher(
      Authenticator authenticator,
      Authorizer authorizer,
      RequestListener listener,
      SlowRequestLog slowLog,
      Quotas quotas,
      OperationRegistry operations,
      BackendDirectory backends,
      RequestSuspensions suspensions,
      TableAccess access,
      Supplier<String> home,
      Duration timeout,
      Function<String, MemoryBudget> requestBudgets,
      Function<String, MemoryBudget> responseBudgets) {
    this.authenticator = authenticator;
    this.authorizer = authorizer;
    this.listener = listener;
    this.slowLog = slowLog;
    this.quotas = quotas;
    this.operations = operations;
    admission = new AdmissionController(backends, suspensions, access, home, admissionPool);
    workers = access.workers();
    this.timeout = timeout;
    this.requestBudgets = requestBudgets;
    this.responseBudgets = responseBudgets;
  }

  @Override
  public @Nullable Response checkHeaders(Request request) {
    try {
      operations.checkName(request.operation());
      authenticator.checkHeaders(request.envelope());
      return null;
    } catch (RuntimeException e) {
      ServiceException error = ErrorResponses.translate(request, e);
      listener.record(request, null, null, "", error, 0);
      return ErrorResponses.of(error, List.of());
    }
  }

  @Override
  public void handle(Request request, Consumer<Response> reply) {
    InFlightRequest inFlight = new InFlightRequest(request, reply);
    if (authenticator.mayBlock()) {
      inFlight.continueOn(workers, inFlight::authenticate);
    } else if (request.body().length() > MAX_INLINE_PARSE_BYTES) {
      inFlight.continueOn(parsers.forAccount(UNKNOWN_ACCOUNT), inFlight::authenticate);
    } else {
      inFlight.authenticate();
    }
  }

  /** Tracks one request from its arrival to its response. */
  private final class InFlightRequest {
    private final Consumer<Response> reply;
    private final long startNanos = System.nanoTime();
    private final RequestTimer timer = slowLog.newTimer();
    private final @Nullable Envelope envelope;
    private final @Nullable String coding;
    private Request request;

    /** Covers the parsed request. Empty until the account is known. */
    private MemoryBudget.Reservation memory = MemoryBudget.NONE.newReservation();

    private Json.@Nullable Obj json;
    private @Nullable Call call;
    private @Nullable List<Bulkhead.Ticket> tickets;
    private @Nullable ServiceException error;

    InFlightRequest(Request request, Consumer<Response> reply) {
      this.request = request;
      this.reply = reply;
      envelope = request.envelope();
      coding = ContentCoding.ofRequest(envelope);
    }

    /** Runs the next step on a pool, unless the request has to wait too long for it. */
    void continueOn(Executor pool, Runnable step) {
      Span queued = timer.begin(Phase.QUEUE);
      try {
        pool.execute(() -> {
          queued.end();
          if (parsers.isClosed()) {
            reject(WorkerPool.shutdownError());
          } else if (System.nanoTime() - startNanos > MAX_PARSE_WAIT.toNanos()) {
            reject(FairPool.backlogError());
          } else {
            step.run();
          }
        });
      } catch (ServiceException e) {
        reject(e);
      }
    }

    /** Identifies the sender and counts the request, before its body causes any work. */
    void authenticate() {
      boolean withinRate;
      try {
        operations.checkName(request.operation());
        request = request.authenticatedAs(authenticator.authenticate(request));
        if (envelope != null) {
          envelope.onAuthenticated();
        }
        memory = requestBudgets.apply(account()).newReservation();
        withinRate = quotas.tryCountRequest(account());
      } catch (Throwable e) {
        reject(e);
        return;
      }
      boolean bulk = coding != null || request.body().length() > MAX_ORDINARY_PARSE_BYTES;
      boolean cheap = !bulk && isSmall();
      if (!withinRate) {
        call = cheap ? parseIfValid() : null;
        reject(quotas.rateExceeded(request, call));
      } else if (cheap) {
        parseAndAdmit();
      } else {
        continueOn((bulk ? bulkParsers : parsers).forAccount(account()), this::parseAndAdmit);
      }
    }

    private boolean isSmall() {
      int length = request.body().length();
      Principal principal = request.caller().principal();
      return length <= MAX_INLINE_SESSION_POLICY_BYTES
          || (length <= MAX_INLINE_PARSE_BYTES
              && (principal == null || !principal.hasSessionPolicy()));
    }

    private String account() {
      return request.caller().account();
    }

    /** Parses a throttled request, so that its error and the metrics can name the table. */
    private @Nullable Call parseIfValid() {
      try {
        return parse();
      } catch (Throwable invalid) {
        return null;
      }
    }

    private Call parse() {
      operations.get(request.operation()); // An unsupported operation fails whatever its body.
      Json.Obj body = JsonReader.parse(plainBody(), memory);
      json = body;
      return operations.parse(request.operation(), request.caller(), envelope, body);
    }

    private void parseAndAdmit() {
      Authorization authorization;
      try {
        call = parse();
        authorization = authorizer.check(request.caller(), call);
      } catch (Throwable e) {
        reject(e);
        return;
      }
      if (memory.bytes() > 0) {
        // Drop the large raw body now that it is parsed.
        request = request.withoutBody();
      }
      Call parsed = call;
      long size = Math.max(request.body().length(), memory.bytes());
      Span queued = timer.begin(Phase.QUEUE);
      Stages.call(() -> admission.admit(account(), request.operation(), parsed, size))
          .whenComplete((entered, failure) -> {
            queued.end();
            start(parsed, authorization, entered, failure);
          });
    }

    /** Returns the uncompressed body, and charges its size to the sender. */
    private Bytes plainBody() {
      if (coding == null) {
        quotas.countBody(account(), request.body().length());
        return request.body();
      }
      int maxBytes = requireNonNull(envelope).maxBodyBytes();
      Bytes plain = null;
      try {
        plain = ContentCoding.inflate(coding, request.body(), maxBytes, memory);
        return plain;
      } finally {
        // The damage can be in the last byte.
        quotas.countBody(account(), plain == null ? maxBytes : plain.length());
      }
    }

    /** Runs the call, unless its admission failed. */
    private void start(
        Call call, Authorization authorization, List<Bulkhead.Ticket> entered, Throwable failure) {
      if (failure != null) {
        reject(
            Stages.unwrap(failure) instanceof ServiceException refusal
                ? new ThrottledException(refusal)
                : failure);
        return;
      }
      tickets = entered;
      Deadline deadline = Deadline.after(timeout);
      MemoryBudget.Reservation responseMemory = responseBudgets.apply(account()).newReservation();
      Supplier<CompletionStage<Bytes>> run =
          () ->
              run(
                  call,
                  CallContext.forRequest(
                      account(), deadline, authorization.guard().get(), timer, responseMemory));
      Consumer<Deadline> byLatest = authorization.byLatest();
      CompletionStage<Bytes> body =
          byLatest == null
              ? run.get()
              : Stages.call(
                      () -> CompletableFuture.runAsync(() -> byLatest.accept(deadline), workers))
                  .thenCompose(allowed -> run.get());
      body.whenComplete((result, thrown) -> finish(result, thrown, responseMemory));
    }

    private CompletionStage<Bytes> run(Call call, CallContext context) {
      Supplier<CompletionStage<Bytes>> run = () -> call.run(context);
      return Stages.call(call.isBlocking() ? () -> runOnWorker(run) : run);
    }

    /** Runs a blocking call, all of whose time counts as the database's. */
    private CompletionStage<Bytes> runOnWorker(Supplier<CompletionStage<Bytes>> run) {
      Span queued = timer.begin(Phase.QUEUE);
      return Stages.offload(
              workers,
              () -> {
                queued.end();
                Span working = timer.begin(Phase.DATABASE);
                return Stages.call(run).whenComplete((result, failure) -> working.end());
              })
          .thenCompose(stage -> stage);
    }

    private void finish(Bytes body, Throwable failure, MemoryBudget.Reservation responseMemory) {
      if (failure == null) {
        complete(reservedResponse(body, responseMemory));
      } else {
        // Respond even to an Error. Otherwise the client hangs and the tickets leak.
        responseMemory.close();
        complete(errorResponse(failure));
      }
    }

    /** Builds a response that, if large, keeps its reservation until the transport releases it. */
    private static Response reservedResponse(Bytes body, MemoryBudget.Reservation reservation) {
      if (reservation.bytes() == 0 || body.length() <= SMALL_RESPONSE_BYTES) {
        reservation.close();
        return new Response(200, body);
      }
      reservation.resize(body.length());
      return new Response(200, body, reservation::close);
    }

    /** Sends an error response for a request that holds no tickets. */
    void reject(Throwable failure) {
      memory.close();
      respond(errorResponse(failure));
    }

    /**
     * Keeps the tickets while the response waits for the transport. A busy account's responses
     * delay those of others there, and the bulkhead reacts only to delays that it sees.
     */
    private void complete(Response response) {
      memory.close();
      Runnable end = () -> admission.release(requireNonNull(tickets), () -> respond(response));
      if (envelope == null) {
        end.run();
      } else {
        envelope.runOnResponseThread(end);
      }
    }

    private Response errorResponse(Throwable failure) {
      ServiceException translated = ErrorResponses.translate(request, Stages.unwrap(failure));
      error = translated;
      return ErrorResponses.of(translated, call == null ? List.of() : call.resources());
    }

    private void respond(Response response) {
      try {
        String instance = call == null ? "" : admission.firstInstance(account(), call);
        long nanos = System.nanoTime() - startNanos;
        listener.record(request, json, call, instance, error, nanos);
        slowLog.record(request, envelope, call, instance, response.status(), nanos, timer);
      } finally {
        send(response);
      }
    }

    private void send(Response response) {
      boolean large = response.body().length() > ContentCoding.MAX_PLAIN_BYTES;
      String accepted = large ? ContentCoding.ofResponse(envelope) : null;
      if (accepted == null) {
        reply.accept(response);
      } else {
        Stages.offload(
                parsers.forAccount(account()), () -> ContentCoding.compress(accepted, response))
            .whenComplete(
                (compressed, failure) -> reply.accept(failure == null ? compressed : response));
      }
    }
  }

  /** Rejects new calls and waits briefly for in-flight calls. */
  @Override
  public void close() {
    admission.close();
    try {
      admission.awaitEmpty(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      admissionPool.close();
      parsers.close();
      bulkParsers.close();
    }
  }
}
