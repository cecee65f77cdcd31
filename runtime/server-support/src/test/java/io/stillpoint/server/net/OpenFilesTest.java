package io.stillpoint.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("DDB-10")
class OpenFilesTest {
  private static final String LIMITS =
      """
      Limit                     Soft Limit           Hard Limit           Units
      Max processes             96418                96418                processes
      Max open files            %-20s 524288               files
      """;

  @Test
  void allowsHalfOfDescriptorLimit() {
    assertEquals(512, OpenFiles.connectionLimit(LIMITS.formatted("1024")));
    assertEquals(1, OpenFiles.connectionLimit(LIMITS.formatted("1")));
  }

  @Test
  void isUnlimitedWithoutDescriptorLimit() {
    assertEquals(Integer.MAX_VALUE, OpenFiles.connectionLimit(LIMITS.formatted("unlimited")));
    assertEquals(Integer.MAX_VALUE, OpenFiles.connectionLimit(""));
  }
}
