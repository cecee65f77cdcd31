package io.stillpoint.system;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.osgi.framework.InvalidSyntaxException;

/** Edits the files in a running server's {@code etc/}, and observes how the server reacts. */
final class EditedFiles {
  private final FelixServer server;
  private final Path etc;
  private final Map<Path, String> originals = new HashMap<>();

  EditedFiles(FelixServer server, Path data) {
    this.server = server;
    etc = data.resolve("etc");
  }

  void append(String name, String lines) throws IOException {
    Path file = remember(name);
    Files.writeString(file, Files.readString(file) + lines + "\n");
  }

  void truncate(String name) throws IOException {
    Files.writeString(remember(name), "");
  }

  void delete(String name) throws IOException {
    Files.delete(remember(name));
  }

  void rename(String name, String newName) throws IOException {
    originals.put(etc.resolve(newName), null);
    Files.move(remember(name), etc.resolve(newName));
  }

  private Path remember(String name) throws IOException {
    Path file = etc.resolve(name);
    originals.putIfAbsent(file, Files.readString(file));
    return file;
  }

  /** Restores the files, and waits until the server reports no problem. */
  void undo() throws IOException {
    for (Map.Entry<Path, String> original : originals.entrySet()) {
      if (original.getValue() == null) {
        Files.delete(original.getKey());
      } else {
        Files.writeString(original.getKey(), original.getValue());
      }
    }
    originals.clear();
    Waits.until("the problems are gone", () -> problems().isEmpty());
  }

  /** Waits until a file's problem contains some texts, and returns it. */
  String awaitProblem(String name, String... parts) {
    try {
      Waits.until(
          name + " has a problem",
          () ->
              Stream.of(parts).allMatch(Objects.toString(problems().get("etc/" + name))::contains));
    } catch (AssertionError e) {
      throw new AssertionError("expected " + String.join(", ", parts) + " in " + problems(), e);
    }
    return problems().get("etc/" + name).toString();
  }

  /** Waits until an instance, not its trial, serves with a setting of {@code concurrency}. */
  void awaitConcurrency(String instance, int concurrency) {
    String filter =
        "(&(stillpoint.instance=%s)(stillpoint.concurrency=%d)(!(service.pid=*trial*)))"
            .formatted(instance, concurrency);
    Waits.until(
        instance + " has the concurrency " + concurrency,
        () -> {
          try {
            return server.context().getAllServiceReferences(null, filter) != null;
          } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
          }
        });
    server.awaitServing(instance);
  }

  private Map<?, ?> problems() {
    return (Map<?, ?>)
        ServiceHandle.of(server.context(), "io.stillpoint.plugins.ConfigurationFiles")
            .call("problems");
  }
}
