package io.stillpoint.tck.sqlite;

import io.stillpoint.api.backend.InstanceStatus;
import io.stillpoint.sqlite.Settings;
import io.stillpoint.sqlite.SqliteInstance;
import io.stillpoint.tck.harness.BackendUnderTest;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Tries to open an owned database file from another class loader or process. */
record SqliteContenders(Path file) implements BackendUnderTest.Contenders {
  @Override
  public String openInAnotherLoader() throws Exception {
    List<URL> path = new ArrayList<>();
    for (String entry : ChildJvm.classPath().split(File.pathSeparator, -1)) {
      path.add(Path.of(entry).toUri().toURL());
    }
    try (URLClassLoader other =
        new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      return (String)
          other
              .loadClass(Attempt.class.getName())
              .getMethod("at", String.class)
              .invoke(null, file.toString());
    }
  }

  @Override
  public String openInAnotherProcess() throws Exception {
    return ChildJvm.run(Attempt.class, Map.of(), file.toString());
  }

  /** One attempt, made in whichever class loader or process loads this class. */
  public static final class Attempt {
    private Attempt() {}

    public static void main(String[] arguments) throws Exception {
      System.out.println(at(arguments[0]));
    }

    /** Opens and closes the file. Returns the error message, or an empty string on success. */
    public static String at(String file) throws Exception {
      CompletableFuture<String> error = new CompletableFuture<>();
      SqliteInstance instance =
          SqliteInstance.start(
              Settings.file("rival", Path.of(file)),
              (status, reason) -> error.complete(status == InstanceStatus.SERVING ? "" : reason));
      try {
        return error.get(20, TimeUnit.SECONDS);
      } finally {
        instance.close();
      }
    }
  }
}
