package io.stillpoint.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import aQute.bnd.osgi.Domain;
import aQute.bnd.osgi.Jar;
import io.stillpoint.api.error.StorageException;
import io.stillpoint.api.snapshot.SnapshotEngine;
import io.stillpoint.api.storage.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that the SPI is self-contained, documented and closed to unnoticed extension. */
@Tag("VEND-3")
class VendorApiTest {
  private static final Pattern PUBLIC_TYPE =
      Pattern.compile("public .*\\b(class|interface|record|enum) .*");

  @Test
  void importsNoOtherBundle() throws Exception {
    try (Jar jar = ReleasedVersionTest.buildBundle()) {
      assertEquals(
          List.of(),
          Domain.domain(jar.getManifest()).getImportPackage().keySet().stream()
              .filter(name -> !name.startsWith("io.stillpoint.api.") && !name.equals("org.slf4j"))
              .toList());
    }
  }

  /** A new error type or abstract method must require a new contract version. */
  @Test
  void sealsErrorsAndRequiresSnapshotMethod() throws Exception {
    assertTrue(StorageException.class.isSealed());
    assertFalse(
        SnapshotEngine.class
            .getMethod("openTableSnapshot", String.class, String.class, Deadline.class)
            .isDefault());
  }

  @Test
  void documentsEveryPublicType() throws IOException {
    List<String> undocumented = new ArrayList<>();
    int seen = 0;
    try (Stream<Path> files = Files.walk(Path.of("src", "main", "java"))) {
      for (Path file : files.filter(each -> each.toString().endsWith(".java")).toList()) {
        String before = "";
        for (String line : Files.readAllLines(file)) {
          if (PUBLIC_TYPE.matcher(line).matches()) {
            seen++;
            if (!before.endsWith("*/")) {
              undocumented.add(file.getFileName() + ": " + line);
            }
          }
          before = line.startsWith("@") ? before : line;
        }
      }
    }
    assertTrue(seen > 50, "public types: " + seen);
    assertEquals(List.of(), undocumented);
  }
}
