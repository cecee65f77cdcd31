package io.stillpoint.launcher;

import io.stillpoint.support.concurrent.Threads;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.text.DateFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.xml.parsers.SAXParserFactory;
import org.xml.sax.InputSource;
import org.xml.sax.helpers.DefaultHandler;

/**
 * Initializes slow libraries on a second processor, in the order in which the single-threaded
 * startup needs them.
 */
final class LibraryPreloader {
  private LibraryPreloader() {}

  static void start() {
    Threads.start("stillpoint-preload", LibraryPreloader::preload);
  }

  private static void preload() {
    List<Callable<?>> steps =
        List.of(
            () -> Class.forName("ch.qos.logback.classic.PatternLayout"),
            DateFormat::getDateTimeInstance,
            UUID::randomUUID,
            () -> System.getLogger(LibraryPreloader.class.getName()),
            LibraryPreloader::parseXml,
            ManagementFactory::getRuntimeMXBean);
    for (Callable<?> step : steps) {
      try {
        step.call();
      } catch (Exception | LinkageError e) {
        // The component that needs the library reports the failure.
      }
    }
  }

  private static Void parseXml() throws Exception {
    SAXParserFactory.newNSInstance()
        .newSAXParser()
        .parse(new InputSource(new StringReader("<a b='c'/>")), new DefaultHandler());
    return null;
  }
}
