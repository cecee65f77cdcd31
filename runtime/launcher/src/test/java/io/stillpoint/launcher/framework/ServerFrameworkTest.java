package io.stillpoint.launcher.framework;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.stillpoint.launcher.data.DataFolder;
import io.stillpoint.launcher.error.LaunchException;
import io.stillpoint.launcher.testing.FakeBundle;
import io.stillpoint.support.lifecycle.TemporaryFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;
import org.slf4j.LoggerFactory;

/** Checks how the framework handles bundles that block or stop. */
class ServerFrameworkTest {
  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path folder;

  private DataFolder data;

  @AfterEach
  void release() {
    data.close();
  }

  private ServerFramework with(String header) throws Exception {
    FakeBundle.write(folder.resolve("bundles/2-storage/blocking.jar"), Map.of(header, "yes"));
    data = DataFolder.open(folder.resolve("d"));
    return ServerFramework.create(Distribution.of(folder), data, Map.of());
  }

  @Test
  @Tag("OPS-2")
  @Tag("slow")
  void namesBundleThatBlocksStartup() throws Exception {
    ServerFramework framework = with(FakeBundle.START_BLOCKS);

    NotReadyException late =
        assertThrows(
            NotReadyException.class,
            () ->
                framework.start(
                    new StartupProgress(Optional.of(Duration.ofSeconds(10)), line -> {})));

    assertEquals(
        "not ready after 10 s: waiting for the bundle blocking, which is still starting",
        late.getMessage());
    assertFalse(framework.stop(LONG), "stop must fail after a blocked start");
  }

  @Test
  @Tag("DEV-4")
  void writesNothingAfterStopThatPrecedesStart() throws Exception {
    ServerFramework framework = with(Constants.BUNDLE_DESCRIPTION);
    assertTrue(framework.stop(LONG));
    TemporaryFiles.deleteAll(data.cache());

    assertThrows(
        LaunchException.class,
        () -> framework.start(new StartupProgress(Optional.empty(), line -> {})));

    assertFalse(Files.exists(data.cache()));
    assertTrue(framework.awaitStop(LONG));
  }

  @Test
  void deletesTemporaryFilesOfStoppedBundle() throws Exception {
    ServerFramework framework = with(Constants.BUNDLE_DESCRIPTION);
    framework.start(new StartupProgress(Optional.empty(), line -> {}));
    try {
      Bundle bundle = framework.context().getBundle(1);
      Path temporary = bundle.getDataFile(TemporaryFiles.FOLDER).toPath().resolve("native");
      Path library = Files.createFile(Files.createDirectories(temporary).resolve("library.so"));

      bundle.stop();

      assertFalse(Files.exists(library));
    } finally {
      framework.stop(LONG);
    }
  }

  @Test
  @Tag("RT-4")
  void warnsOfUpdateThatLeavesOtherBundlesOnOldClasses() throws Exception {
    FakeBundle.write(
        folder.resolve("bundles/2-storage/engine.jar"), Map.of("Export-Package", "admin"));
    FakeBundle.write(
        folder.resolve("bundles/2-storage/user.jar"),
        Map.of("Import-Package", "admin,org.osgi.framework"));
    ServerFramework framework = with(Constants.BUNDLE_DESCRIPTION);
    framework.start(new StartupProgress(Optional.empty(), line -> {}));
    Logger logger = (Logger) LoggerFactory.getLogger(FrameworkMonitor.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    try {
      for (int id = 1; id <= 3; id++) {
        framework.context().getBundle(id).update();
      }

      assertEquals(1, log.list.size());
      assertTrue(log.list.get(0).getFormattedMessage().contains("engine was updated, but [user]"));
    } finally {
      logger.detachAppender(log);
      framework.stop(LONG);
    }
  }

  @Test
  @Tag("OPS-8")
  void timesOutWhenBundleBlocksShutdown() throws Exception {
    ServerFramework framework = with(FakeBundle.STOP_BLOCKS);
    framework.start(new StartupProgress(Optional.empty(), line -> {}));

    framework.context().getBundle(Constants.SYSTEM_BUNDLE_LOCATION).stop();

    assertFalse(framework.awaitStop(Duration.ofMillis(100)));
  }
}
