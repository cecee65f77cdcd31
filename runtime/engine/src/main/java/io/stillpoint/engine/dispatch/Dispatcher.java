package io.stillpoint.engine.dispatch;

import io.stillpoint.api.bytes.Bytes;
import io.stillpoint.api.error.StaleRevisionException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.backend.Bulkhead;
import io.stillpoint.engine.backend.OverloadException;
import io.stillpoint.engine.catalog.TableAccess;
import io.stillpoint.engine.dynamodb.Call;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.json.JsonReader;
import io.stillpoint.engine.memory.SharedMemory;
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
 * Takes requests: parses, a large one on a thread for that, and takes a place in the bulkhead of
 * each instance that the call goes to. A call that has to wait for nothing begins there and then;
 * any other gets a thread. Without a place or a thread the answer is 503 at once. While the bundle
 * of one of its instances is replaced a call is parked, and begins anew afterwards, as soon as
 * there is a place. Thread safe.
 */
final class Dispatcher implements RequestHandler, AutoCloseable {
  /** More than any instance's bulkhead lets in, so that one stuck instance leaves threads over. */
  private static final int THREADS = 512;

  /** A larger body is parsed by a thread of its own: it would keep the caller's other clients. */
  private static final int PARSED_AT_ONCE = 64 * 1024;

  /** An answer up to this size is not counted once it is made. */
  private static final int SMALL_ANSWER = 64 * 1024;

  /** How long calls under way are waited for at the end. */
  private static final long PATIENCE_SECONDS = 2;

  private final Operations operations;
  private final Entrance entrance;
  private final Duration timeout;
  private final SharedMemory requests;
  private final SharedMemory answers;
  private final WorkerPool workers = WorkerPool.withoutQueue("stillpoint-call", THREADS);
  private final WorkerPool parsers =
      WorkerPool.withQueue("stillpoint-parse", Runtime.getRuntime().availableProcessors());

  /**
   * @param home the name of the home instance, where a table's name is looked up
   * @param timeout how long a call may take
   * @param requests what large requests may take together
   * @param answers what large answers may take together
   */
  Dispatcher(
      Operations operations,
      BackendDirectory backends,
      TableAccess access,
      Supplier<String> home,
      Duration timeout,
      SharedMemory requests,
      SharedMemory answers) {
    this.operations = operations;
    entrance = new Entrance(backends, access, home);
    this.timeout = timeout;
    this.requests = requests;
    this.answers = answers;
  }

  @Override
  public void handle(Request request, Consumer<Response> reply) {
    UnderWay underWay = new UnderWay(request, reply);
    if (request.body().length() <= PARSED_AT_ONCE) {
      underWay.parse();
      return;
    }
    try {
      parsers.execute(underWay::parseLater);
    } catch (ServiceException e) {
      underWay.refuse(e);
    }
  }

  /**
   * A request from its first byte to its answer: parsed, let into the bulkheads, then run on a
   * worker, or answered by the end of what it began.
   */
  private final class UnderWay implements Runnable, BiConsumer<Bytes, Throwable> {
    private final Consumer<Response> reply;
    private final SharedMemory.Grant memory = requests.grant();
    private Request request;
    private Call call;
    private Deadline deadline;
    private List<Bulkhead> places;

    UnderWay(Request request, Consumer<Response> reply) {
      this.request = request;
      this.reply = reply;
    }

    void parseLater() {
      if (parsers.isClosed()) {
        refuse(WorkerPool.stopping());
      } else {
        parse();
      }
    }

    void parse() {
      try {
        call =
            operations
                .get(request.operation())
                .parse(request.caller(), JsonReader.parse(request.body(), memory));
      } catch (Throwable e) {
        refuse(e);
        return;
      }
      if (memory.bytes() > 0) {
        // What it was parsed from is large, and not needed any more.
        request = request.withoutBody();
      }
      begin(true);
    }

    /** Also for a call that was parked: it looks for its instances anew. */
    private boolean begin(boolean isLast) {
      try {
        start();
      } catch (OverloadException e) {
        if (!isLast) {
          return false;
        }
        refuse(e);
      } catch (Throwable e) {
        refuse(e);
      }
      return true;
    }

    /** Starts the call or parks it; throws only if the reply was not and will not be given. */
    private void start() {
      long size = Math.max(request.body().length(), memory.bytes());
      List<Bulkhead> entered = entrance.enter(request.caller().account(), call, size, this::begin);
      if (entered == null) {
        // Parked, and perhaps under way on another thread already.
        return;
      }
      places = entered;
      deadline = Deadline.after(timeout);
      try {
        CompletionStage<Bytes> end = call.begin(deadline, workers);
        if (end == null) {
          workers.execute(this);
        } else {
          end.whenComplete(this);
        }
      } catch (Throwable e) {
        entrance.leave(places);
        throw e;
      }
    }

    @Override
    public void run() {
      SharedMemory.Grant room = answers.grant();
      Response response;
      try {
        Bytes answer = call.run(deadline, room);
        response = room.bytes() == 0 ? new Response(200, answer) : held(answer, room);
      } catch (Throwable e) {
        // An Error too must be answered, or the client waits for ever and the place stays taken.
        room.close();
        response = Failures.response(request, e);
      }
      end(response);
    }

    /** The response to a read whose answer may be large: it counts until the client has it. */
    private static Response held(Bytes answer, SharedMemory.Grant room) {
      if (answer.length() <= SMALL_ANSWER) {
        room.close();
        return new Response(200, answer);
      }
      room.settle(answer.length());
      return new Response(200, answer, room::close);
    }

    @Override
    public void accept(Bytes answer, Throwable failure) {
      if (failure == null) {
        end(new Response(200, answer));
        return;
      }
      Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
      if (cause instanceof StaleRevisionException) {
        // Nothing was done; to look at the definition again takes a thread.
        try {
          workers.execute(this);
          return;
        } catch (ServiceException e) {
          cause = e;
        }
      }
      end(Failures.response(request, cause));
    }

    /** Answers a request that is in no bulkhead. */
    void refuse(Throwable failure) {
      memory.close();
      reply.accept(Failures.response(request, failure));
    }

    private void end(Response response) {
      memory.close();
      entrance.leave(places, () -> reply.accept(response));
    }
  }

  /** Takes no more calls and waits for those under way, at most for a while. */
  @Override
  public void close() {
    entrance.close();
    try {
      entrance.awaitEmpty(PATIENCE_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      workers.close();
      parsers.close();
    }
  }
}
