package io.stillpoint.system.backup;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.stillpoint.system.kill.ServerProcess;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the engine's bundle can decompress, although it has only a part of Aircompressor. */
@Tag("BKP-3")
class ZstandardImportIT {
  /** The output of {@code printf 'id\n1\n2\n' | zstd}. */
  private static final String TWO_ITEMS = "28b52ffd045839000069640a310a320ae9cd5357";

  @Test
  void importsCompressedFile(@TempDir Path data, @TempDir Path outside) throws Exception {
    Path file = Files.write(outside.resolve("in.csv.zst"), HexFormat.of().parseHex(TWO_ITEMS));
    try (ServerProcess server = ServerProcess.start(data)) {
      String output =
          server.command("table:import", "Music", file.toString(), "--key", "id:N", "--csv");

      assertTrue(output.contains("2 items"), output);
    }
  }
}
