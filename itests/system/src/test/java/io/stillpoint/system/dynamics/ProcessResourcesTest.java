package io.stillpoint.system.dynamics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs /proc")
class ProcessResourcesTest {
  @Test
  void countsOpenFile(@TempDir Path folder) throws Exception {
    Path file = Files.createFile(folder.resolve("left"));
    String name = file.toRealPath().toString().replaceAll("\\d+", "#");
    ProcessResources resources = new ProcessResources();
    assertTrue(!resources.files().containsKey(name), "counted before it was opened");
    try (InputStream first = Files.newInputStream(file);
        InputStream second = Files.newInputStream(file)) {
      assertEquals(first.read(), second.read(), "both are empty");
      assertEquals(2, resources.files().get(name), resources.files()::toString);
    }
    assertTrue(!resources.files().containsKey(name), "still counted after it was released");
  }

  @Test
  void countsRunningThread() throws Exception {
    CountDownLatch end = new CountDownLatch(1);
    ProcessResources resources = new ProcessResources();
    Thread leaked =
        new Thread(
            () -> {
              try {
                end.await();
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            },
            "left-behind-7");
    leaked.start();
    assertEquals(1, resources.threads().get("left-behind-#"), resources.threads()::toString);
    end.countDown();
    leaked.join(10_000);
    assertTrue(
        !resources.threads().containsKey("left-behind-#"), "still counted after it was released");
  }
}
