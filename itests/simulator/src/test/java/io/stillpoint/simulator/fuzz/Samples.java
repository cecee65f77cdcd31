package io.stillpoint.simulator.fuzz;

import io.stillpoint.api.bytes.Bytes;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;

/** Reads the valid inputs from which fuzzing starts. */
final class Samples {
  private Samples() {}

  static List<Bytes> lines(String file) {
    return read("/fuzz/" + file).utf8().lines().map(Bytes::utf8).toList();
  }

  /** Returns the inputs that once made a target fail. */
  static List<Bytes> findings(FuzzTarget target) {
    File[] files = new File("src/test/resources/fuzz/" + target).listFiles();
    return files == null
        ? List.of()
        : Stream.of(files).map(file -> read("/fuzz/" + target + "/" + file.getName())).toList();
  }

  /** Returns one of the engine's golden files. */
  static Bytes golden(String file) {
    return read("/golden/" + file);
  }

  private static Bytes read(String resource) {
    try (InputStream in = Samples.class.getResourceAsStream(resource)) {
      return Bytes.wrap(in.readAllBytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
