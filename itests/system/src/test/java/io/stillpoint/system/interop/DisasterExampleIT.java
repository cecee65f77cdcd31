package io.stillpoint.system.interop;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.fixtures.postgres.TestServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs examples/disaster-recovery, which checks its own load, on the PostgreSQL test server. */
@Tag("interop")
@Tag("BKP-8")
@Tag("BKP-9")
@Tag("COORD-11")
class DisasterExampleIT {
  @Test
  void growsLosesAndRecovers(@TempDir Path folder) throws Exception {
    Programs.require("curl", "curl");
    Programs.require("jq", "jq");
    Programs.require("createdb", "postgresql-client");
    Path log = folder.resolve("output.log");
    Path script = Path.of(System.getProperty("stillpoint.root"), "examples/disaster-recovery/run");
    ProcessBuilder builder =
        new ProcessBuilder(script.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("PG"));
    builder.environment().put("PGPORT", Integer.toString(TestServer.port()));
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    builder
        .environment()
        .put("STILLPOINT_JAVA_OPTS", "-Xmx512m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC");
    Process process = builder.start();
    try {
      boolean succeeded = process.waitFor(15, TimeUnit.MINUTES) && process.exitValue() == 0;
      String output = Files.readString(log);
      System.out.println(output);
      assertTrue(succeeded && output.contains("acknowledged writes"), output);
    } finally {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
  }
}
