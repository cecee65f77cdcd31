package io.stillpoint.engine.dispatch;

import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.storage.Deadline;
import io.stillpoint.engine.backend.BackendDirectory;
import io.stillpoint.engine.catalog.NameRegistry;
import io.stillpoint.engine.catalog.TableDirectory;
import io.stillpoint.engine.dynamodb.table.AccountOperations;
import io.stillpoint.engine.dynamodb.table.TableOperations;
import io.stillpoint.engine.error.ServiceException;
import io.stillpoint.engine.memory.SharedMemory;
import io.stillpoint.engine.request.Request;
import io.stillpoint.engine.request.RequestHandler;
import io.stillpoint.engine.request.Response;
import io.stillpoint.engine.settings.SettingsSource;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The engine's entrance as a service. Waits for no database: requests that need one get 503. */
@Component(service = RequestHandler.class)
public final class EngineService implements RequestHandler {
  private static final Logger LOG = LoggerFactory.getLogger(EngineService.class);

  /** How long a call may take before the client is told that it was not, or may have been, done. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final long SWEEP_SECONDS = 60;

  private final EngineAssembly engine;
  private final NameRegistry registry;
  private final ScheduledExecutorService sweeper =
      Executors.newSingleThreadScheduledExecutor(
          task -> {
            Thread thread = new Thread(task, "stillpoint-token-sweep");
            thread.setDaemon(true);
            return thread;
          });

  private final Future<?> sweeps;

  /** Whether the tables that an earlier process may have left tokens in are known. */
  private boolean knowsTables;

  @Activate
  public EngineService(
      @Reference BackendDirectory backends,
      @Reference TableDirectory tables,
      @Reference NameRegistry registry,
      @Reference TableOperations tableOperations,
      @Reference AccountOperations accountOperations,
      @Reference SettingsSource settings) {
    SharedClasses.load();
    this.registry = registry;
    engine =
        new EngineAssembly(
            backends,
            tables,
            () -> settings.current().home(),
            ControlOperations.of(tableOperations, accountOperations),
            TIMEOUT,
            InstantSource.system(),
            SharedMemory.ofRequests(),
            SharedMemory.ofAnswers());
    sweeps =
        sweeper.scheduleWithFixedDelay(this::sweep, SWEEP_SECONDS, SWEEP_SECONDS, TimeUnit.SECONDS);
  }

  @Override
  public void handle(Request request, Consumer<Response> reply) {
    engine.handler().handle(request, reply);
  }

  private void sweep() {
    try {
      if (!knowsTables) {
        rememberTables();
        knowsTables = true;
      }
      engine.tokens().sweep();
    } catch (ServiceException | StorageException e) {
      LOG.debug("Client request tokens are swept later: {}", e.getMessage());
    } catch (RuntimeException e) {
      // An exception would end the schedule without a word.
      LOG.error("Client request tokens could not be swept", e);
    }
  }

  private void rememberTables() {
    registry
        .listAll(Deadline.after(TIMEOUT))
        .forEach(row -> engine.tokens().remember(row.account(), row.name()));
  }

  /** Refuses what comes now and waits shortly for what runs. */
  @Deactivate
  public void close() {
    sweeps.cancel(true);
    sweeper.shutdownNow();
    engine.close();
  }
}
