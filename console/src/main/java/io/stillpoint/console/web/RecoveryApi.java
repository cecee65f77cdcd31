package io.stillpoint.console.web;

import static io.stillpoint.console.command.Services.require;

import com.fasterxml.jackson.databind.JsonNode;
import io.stillpoint.backup.admin.Backups;
import io.stillpoint.console.command.AuditLog;
import io.stillpoint.console.command.Shell;
import io.stillpoint.engine.admin.AdminException;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.support.audit.Actor;
import io.stillpoint.support.audit.AuditEvent.Result;
import io.stillpoint.support.concurrent.Failures;
import io.stillpoint.support.concurrent.Threads;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs the actions on backups and jobs. Those that start or cancel a job run the shell's
 * commands, and so share their validation and their audit. Thread-safe.
 */
@Component(service = RecoveryApi.class)
public final class RecoveryApi {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryApi.class);

  @Reference volatile Optional<Backups> backupService;
  @Reference Shell shell;

  private final Map<String, Verification> verifications = new ConcurrentHashMap<>();
  private final Semaphore verifier = new Semaphore(1);

  /** The latest verification of a backup that an operator started in the console. */
  record Verification(State state, Progress progress, String problem) {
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

  /** Performs an action for a signed-in operator, and returns a value for {@code Json}. */
  Object run(Actor operator, String action, JsonNode body) {
    List<String> arguments = new ArrayList<>();
    for (String option : List.of("account", "name", "on", "time")) {
      if (!body.path(option).asText("").isEmpty()) {
        arguments.add("--" + option + "=" + word(body.path(option)));
      }
    }
    if (body.path("archive").booleanValue()) {
      arguments.add("--archive");
    }
    if (!action.equals("job:cancel")) {
      arguments.add("--no-wait");
    }
    // A table's name may begin with a hyphen.
    arguments.add("--");
    body.path("operands")
        .forEach(
            operand -> arguments.add(action.equals("job:cancel") ? jobId(operand) : word(operand)));
    return switch (action) {
      case "backup:create", "backup:restore", "table:verify", "job:cancel" ->
          Map.of("output", shell.executeAs(operator, action, arguments.toArray(String[]::new)));
      case "backup:verify" -> startVerification(operator, word(body.path("operands").path(0)));
      default -> throw HttpException.notFound();
    };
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
    if (!value.asText().matches("[\\w./-]{1,400}")) {
      throw new HttpException(400, "That is not the ID of a job.");
    }
    return value.asText();
  }

  /** Verifies in the background, because reading a large backup outlasts a request. */
  private Object startVerification(Actor operator, String id) {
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
          operator, "backup:verify", id, Result.FAILED, Objects.toString(e.getMessage(), ""));
      throw e;
    }
    verifications.put(id, new Verification(Verification.State.VERIFYING, Progress.NONE, ""));
    Threads.start("stillpoint-verify", () -> verify(operator, backups, id));
    return Map.of();
  }

  private void verify(Actor operator, Backups backups, String id) {
    Verification result =
        new Verification(Verification.State.FAILED, Progress.NONE, "See log/stillpoint.log.");
    try {
      AuditLog.run(
          operator,
          "backup:verify",
          id,
          () ->
              backups.verify(
                  id,
                  progress ->
                      verifications.put(
                          id, new Verification(Verification.State.VERIFYING, progress, ""))));
      result = new Verification(Verification.State.INTACT, Progress.NONE, "");
    } catch (AdminException e) {
      result = new Verification(Verification.State.FAILED, Progress.NONE, Failures.message(e));
    } catch (RuntimeException e) {
      LOG.error("Cannot verify backup {}", id, e);
    } finally {
      verifications.put(id, result);
      verifier.release();
    }
  }
}
