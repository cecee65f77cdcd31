package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.AuditLog;
import io.stillpoint.console.command.Invoker;
import io.stillpoint.console.command.Shell;
import io.stillpoint.console.web.Route.Handler;
import io.stillpoint.console.web.Route.Request;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Jobs;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.server.audit.AuditEvent.Result;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Function;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the actions on backups, snapshots and jobs. Those that start or cancel a job run the
 * shell's commands, and so share their validation and their audit. Thread-safe.
 */
@Component(service = RecoveryApi.class)
public final class RecoveryApi {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryApi.class);

  @Reference volatile Optional<Backups> backupService;
  @Reference Shell shell;

  private final Map<String, Verification> verifications = new ConcurrentHashMap<>();
  private final Semaphore verifier = new Semaphore(1);

  /** The latest verification of a backup that an operator started in the console. */
  record Verification(State state, Progress progress, Optional<String> problem) {
    enum State {
      VERIFYING,
      INTACT,
      FAILED
    }
  }

  /** Returns the verifications by backup ID. */
  Map<String, Verification> verifications() {
    return Map.copyOf(verifications);
  }

  Object cancelJob(Request request) {
    JsonNode body = request.body();
    return runCommand(
        request.operator(), "job:cancel", options(body), operands(body, RecoveryApi::jobId));
  }

  Object closeSnapshot(Request request) {
    return runCommand(
        request.operator(),
        "snapshot:close",
        List.of(),
        operands(request.body(), RecoveryApi::word));
  }

  /** Runs a command that starts a job, and does not wait for the job. */
  Handler startJob(String command) {
    return Route.json(request -> {
      JsonNode body = request.body();
      List<String> options = new ArrayList<>(options(body));
      options.add("--no-wait");
      return runCommand(request.operator(), command, options, operands(body, RecoveryApi::word));
    });
  }

  private Object runCommand(
      Invoker operator, String command, List<String> options, List<String> operands) {
    List<String> arguments = new ArrayList<>(options);
    // A table's name may begin with a hyphen.
    arguments.add("--");
    arguments.addAll(operands);
    return Map.of("output", shell.executeAs(operator, command, arguments.toArray(String[]::new)));
  }

  /** Translates the fields of a request into the shell's options. */
  private static List<String> options(JsonNode body) {
    List<String> options = new ArrayList<>();
    for (String name : List.of("account", "name", "on", "time", "rate")) {
      JsonNode value = body.path(name);
      if (!value.asText("").isEmpty()) {
        options.add("--" + name + "=" + word(value));
      }
    }
    for (String flag : List.of("archive", "force-snapshot")) {
      if (body.path(flag).booleanValue()) {
        options.add("--" + flag);
      }
    }
    return options;
  }

  /** Returns the request's operands, each checked by {@code validator}. */
  private static List<String> operands(JsonNode body, Function<JsonNode, String> validator) {
    List<String> operands = new ArrayList<>();
    for (JsonNode operand : body.path("operands")) {
      operands.add(validator.apply(operand));
    }
    return operands;
  }

  /** Returns a value that cannot look like several in the audit trail. */
  private static String word(JsonNode value) {
    if (!value.asText().matches("[\\w.:-]{1,255}")) {
      throw new HttpException(400, "A name consists of letters, digits, '_', '-' and '.'.");
    }
    return value.asText();
  }

  /** Like {@link #word}, but the ID of a job may contain slashes. */
  private static String jobId(JsonNode value) {
    if (!Jobs.ID_PATTERN.matcher(value.asText()).matches()) {
      throw new HttpException(400, "That is not the ID of a job.");
    }
    return value.asText();
  }

  /** Verifies in the background, because reading a large backup outlasts a request. */
  Object startVerification(Request request) {
    Invoker operator = request.operator();
    String id = word(request.body().path("operands").path(0));
    Backups backups = require(backupService);
    try {
      if (backups.list().stream().noneMatch(backup -> backup.id().equals(id))) {
        throw new AdminException("There is no backup with the ID " + id + ".");
      }
      if (!verifier.tryAcquire()) {
        throw new AdminException(
            "Another backup is being verified. Try again when that has ended.");
      }
    } catch (AdminException e) {
      AuditLog.record(
          operator.actor(),
          "backup:verify",
          id,
          Result.FAILED,
          Objects.toString(e.getMessage(), ""));
      throw e;
    }
    verifications.put(
        id, new Verification(Verification.State.VERIFYING, Progress.NONE, Optional.empty()));
    Threads.start("stillpoint-verify", () -> verify(operator, backups, id));
    return Map.of();
  }

  private void verify(Invoker operator, Backups backups, String id) {
    Verification result =
        new Verification(
            Verification.State.FAILED, Progress.NONE, Optional.of("See log/stillpoint.log."));
    try {
      AuditLog.run(
          operator.actor(),
          "backup:verify",
          id,
          () ->
              backups.verify(
                  id,
                  progress ->
                      verifications.put(
                          id,
                          new Verification(
                              Verification.State.VERIFYING, progress, Optional.empty()))));
      result = new Verification(Verification.State.INTACT, Progress.NONE, Optional.empty());
    } catch (AdminException e) {
      result =
          new Verification(
              Verification.State.FAILED, Progress.NONE, Optional.of(Failures.message(e)));
    } catch (RuntimeException e) {
      LOG.error("Cannot verify backup {}", id, e);
    } finally {
      verifications.put(id, result);
      verifier.release();
    }
  }
}
