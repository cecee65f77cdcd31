package io.stillpoint.engine.dispatch;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.auth.Authenticator;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.OverloadException;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.dynamodb.Operation;
import io.stillpoint.engine.error.ErrorType;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.json.Json;
import io.stillpoint.engine.json.JsonReader;
import io.stillpoint.engine.memory.MemoryBudget;
import io.stillpoint.engine.request.ApiOperation;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Authenticates, parses, authorizes, admits and runs requests. Thread-safe.
 *
 * <p>Each call needs a permit from the bulkhead of every instance it accesses. A call that can run
 * without blocking starts on the current thread; any other call gets a worker thread. If no permit
 * or thread is free, the request fails at once with 503. While a backend bundle is being updated,
 * calls to its instances are parked and then admitted again.
 */
final class Dispatcher implements RequestHandler, AutoCloseable {
  /** Larger than an instance's bulkhead, so that one stuck instance cannot occupy all workers. */
  private static final int MAX_WORKERS = 512;

  /**
   * Larger bodies go to the parser pool, so that they do not delay the transport's other
   * connections.
   */
  private static final int MAX_INLINE_PARSE_BYTES = 64 * 1024;

  /** A finished response of up to this size no longer counts against the budget. */
  private static final int SMALL_RESPONSE_BYTES = 64 * 1024;

  /** How long shutdown waits for in-flight calls. */
  private static final long SHUTDOWN_TIMEOUT_SECONDS = 2;

  private final Authenticator authenticator;
  private final RequestRecorder recorder;
  private final OperationRegistry operations;
  private final AdmissionController admission;
  private final Duration timeout;
  private final MemoryBudget requestBudget;
  private final MemoryBudget responseBudget;
  private final WorkerPool workers = WorkerPool.withoutQueue("stillpoint-call", MAX_WORKERS);
  private final WorkerPool parsers =
      WorkerPool.withQueue("stillpoint-parse", Runtime.getRuntime().availableProcessors());

  /**
   * Creates a dispatcher.
   *
   * @param home supplies the name of the home instance
   * @param timeout the time allowed for a call, from its admission
   */
  Dispatcher(
      Authenticator authenticator,
      RequestRecorder recorder,
      OperationRegistry operations,
      BackendDirectory backends,
      TableAccess access,
      Supplier<String> home,
      Duration timeout,
      MemoryBudget requestBudget,
      MemoryBudget responseBudget) {
    this.authenticator = authenticator;
    this.recorder = recorder;
    this.operations = operations;
    admission = new AdmissionController(backends, access, home);
    this.timeout = timeout;
    this.requestBudget = requestBudget;
    this.responseBudget = responseBudget;
  }

  @Override
  public Response checkHeaders(Request request) {
    try {
      authenticator.checkHeaders(request.envelope());
      return null;
    } catch (RuntimeException e) {
      ServiceException error = ErrorResponses.translate(request, e);
      recorder.record(request, null, "", error.type(), 0);
      return ErrorResponses.of(error);
    }
  }

  @Override
  public void handle(Request request, Consumer<Response> reply) {
    InFlightRequest inFlight = new InFlightRequest(request, reply);
    boolean blocking = authenticator.mayBlock();
    if (!blocking && request.body().length() <= MAX_INLINE_PARSE_BYTES) {
      inFlight.parse();
      return;
    }
    try {
      (blocking ? workers : parsers).execute(inFlight::parseUnlessStopping);
    } catch (ServiceException e) {
      inFlight.reject(e);
    }
  }

  /**
   * Tracks one request from parsing to its response. It is also the worker's task and the
   * completion callback of a non-blocking call.
   */
  private final class InFlightRequest implements Runnable, BiConsumer<Bytes, Throwable> {
    private final Consumer<Response> reply;
    private final MemoryBudget.Reservation memory = requestBudget.newReservation();
    private final long startNanos = System.nanoTime();
    private Request request;
    private Call call;
    private Deadline deadline;
    private List<Bulkhead> bulkheads;
    private ErrorType error;

    InFlightRequest(Request request, Consumer<Response> reply) {
      this.request = request;
      this.reply = reply;
    }

    void parseUnlessStopping() {
      if (parsers.isClosed()) {
        reject(WorkerPool.shutdownError());
      } else {
        parse();
      }
    }

    void parse() {
      try {
        request = request.authenticatedAs(authenticator.authenticate(request));
        Operation operation = operations.get(request.operation());
        Json.Obj body = JsonReader.parse(request.body(), memory);
        long extra = operation.extraMemory(body);
        if (extra > 0) {
          memory.grow(extra);
        }
        call = operation.parse(request.caller(), body);
        Authorizer.check(request.caller(), ApiOperation.find(request.operation()), call);
      } catch (Throwable e) {
        reject(e);
        return;
      }
      if (memory.bytes() > 0) {
        // Drop the large raw body now that it is parsed.
        request = request.withoutBody();
      }
      tryStart(true);
    }

    /**
     * Starts, parks or rejects the call. Also resumes a parked call.
     *
     * @param lastAttempt whether to reject the call if a bulkhead is full
     * @return false if a bulkhead is full and the caller should try again
     */
    private boolean tryStart(boolean lastAttempt) {
      try {
        start();
      } catch (OverloadException e) {
        if (!lastAttempt) {
          return false;
        }
        reject(e);
      } catch (Throwable e) {
        reject(e);
      }
      return true;
    }

    /** Starts or parks the call. If this throws, the caller must send the error response. */
    private void start() {
      long size = Math.max(request.body().length(), memory.bytes());
      List<Bulkhead> entered =
          admission.admit(request.caller().account(), call, size, this::tryStart);
      if (entered == null) {
        // The call is parked, and another thread may already have resumed it.
        return;
      }
      bulkheads = entered;
      deadline = Deadline.after(timeout);
      try {
        CompletionStage<Bytes> stage = call.tryRunAsync(deadline, workers);
        if (stage == null) {
          workers.execute(this);
        } else {
          stage.whenComplete(this);
        }
      } catch (Throwable e) {
        admission.release(bulkheads);
        throw e;
      }
    }

    @Override
    public void run() {
      MemoryBudget.Reservation reservation = responseBudget.newReservation();
      Response response;
      try {
        Bytes body = call.run(deadline, reservation);
        response =
            reservation.bytes() == 0
                ? new Response(200, body)
                : reservedResponse(body, reservation);
      } catch (Throwable e) {
        // Respond even to an Error. Otherwise the client hangs and the permits leak.
        reservation.close();
        response = errorResponse(e);
      }
      complete(response);
    }

    /** Builds a response that, if large, keeps its reservation until the transport releases it. */
    private static Response reservedResponse(Bytes body, MemoryBudget.Reservation reservation) {
      if (body.length() <= SMALL_RESPONSE_BYTES) {
        reservation.close();
        return new Response(200, body);
      }
      reservation.resize(body.length());
      return new Response(200, body, reservation::close);
    }

    @Override
    public void accept(Bytes body, Throwable failure) {
      if (failure == null) {
        complete(new Response(200, body));
        return;
      }
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause instanceof StaleRevisionException) {
        // Nothing was applied. Reloading the definition blocks, so retry on a worker.
        try {
          workers.execute(this);
          return;
        } catch (ServiceException e) {
          cause = e;
        }
      }
      complete(errorResponse(cause));
    }

    /** Sends an error response for a request that holds no permits. */
    void reject(Throwable failure) {
      memory.close();
      respond(errorResponse(failure));
    }

    private void complete(Response response) {
      memory.close();
      admission.release(bulkheads, () -> respond(response));
    }

    private Response errorResponse(Throwable failure) {
      ServiceException translated = ErrorResponses.translate(request, failure);
      error = translated.type();
      return ErrorResponses.of(translated);
    }

    private void respond(Response response) {
      try {
        String instance =
            call == null ? "" : admission.firstInstance(request.caller().account(), call);
        recorder.record(request, call, instance, error, System.nanoTime() - startNanos);
      } finally {
        reply.accept(response);
      }
    }
  }

  /** Rejects new calls, waits briefly for in-flight calls, and then interrupts them. */
  @Override
  public void close() {
    admission.close();
    try {
      admission.awaitEmpty(SHUTDOWN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      workers.close();
      parsers.close();
    }
  }
}
