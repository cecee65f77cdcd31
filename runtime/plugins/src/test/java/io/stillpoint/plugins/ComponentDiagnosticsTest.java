package io.stillpoint.plugins;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.reflect.InvocationTargetException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("OPS-1")
class ComponentDiagnosticsTest {
  private static String rootCause(Throwable failure) {
    StringWriter trace = new StringWriter();
    failure.printStackTrace(new PrintWriter(trace));
    return ComponentDiagnostics.rootCause(trace.toString());
  }

  @Test
  void reportsInnermostCauseAndIgnoresSuppressedOnes() {
    Exception root = new IllegalStateException("root");
    root.addSuppressed(new Exception(new Exception("suppressed")));
    assertEquals(root.toString(), rootCause(root));
    assertEquals(
        root.toString(), rootCause(new InvocationTargetException(new Exception("wrapper", root))));
  }

  @Test
  void masksCredentialsInConnectionStrings() {
    assertEquals(
        "java.lang.Exception: bad db://***@host?password=***&tls=true",
        rootCause(new Exception("bad db://me:s@cret@host?password=secret&tls=true")));
  }
}
