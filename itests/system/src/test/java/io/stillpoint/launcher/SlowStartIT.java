package io.stillpoint.launcher;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.launcher.testing.Installation;
import io.stillpoint.launcher.testing.StillpointProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts a server whose home instance's database is unreachable. */
@Tag("OPS-2")
class SlowStartIT {
  private static final String MISSING = "for the home instance 'main', which is CONNECTING";

  @TempDir Path folder;

  private Installation stillpoint;
  private StillpointProcess server;
  private Path home;

  @BeforeEach
  void start() throws Exception {
    Path etc = Files.createDirectories(folder.resolve("d/etc"));
    Files.writeString(etc.resolve("stillpoint.cfg"), "home=main");
    home = etc.resolve("io.stillpoint.postgres-main.cfg");
    Files.writeString(home, "instance=main\nhost=127.0.0.1\nport=1\ndatabase=d\nuser=u");
    stillpoint = Installation.built(folder);
    server = stillpoint.start("--data", "d", "--port", "0", "--admin-port", "0");
    server.awaitError(MISSING);
  }

  @AfterEach
  void end() {
    stillpoint.close();
  }

  @Test
  void isLiveButNotReadyAndSaysWhy() throws Exception {
    String log = Files.readString(folder.resolve("d/log/stillpoint.log"));
    assertTrue(log.contains(MISSING), log);
    Matcher admin = Pattern.compile("admin listener is at (http://[\\d.:]+\\d)").matcher(log);
    assertTrue(admin.find(), log);

    assertEquals(200, get(admin.group(1) + "/health/live").statusCode());
    HttpResponse<String> ready = get(admin.group(1) + "/health/ready");
    assertEquals(503, ready.statusCode());
    assertTrue(ready.body().contains("\"startup\",\"ok\":false"), ready::body);
    stillpoint.start("health:check", "--data", "d").awaitLine(MISSING);
  }

  @Test
  @Tag("slow")
  void becomesReadyAfterLongWait() throws Exception {
    assertFalse(server.process().waitFor(35, TimeUnit.SECONDS), server::transcript);

    Files.delete(home);
    Files.writeString(
        home.resolveSibling("io.stillpoint.sqlite-main.cfg"), "instance=main\nmemory=true");

    server.awaitLine("serves DynamoDB requests");
  }

  private static HttpResponse<String> get(String url) throws Exception {
    return HttpClient.newHttpClient()
        .send(
            HttpRequest.newBuilder(URI.create(url)).build(), HttpResponse.BodyHandlers.ofString());
  }
}
