package io.stillpoint.simulator.fuzz;

import io.stillpoint.api.bytes.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;

/** Reads the valid inputs from which fuzzing starts. */
final class Samples {
  private Samples() {}

  static List<Bytes> lines(String file) {
    return read("/fuzz/" + file).utf8().lines().map(Bytes::utf8).toList();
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
