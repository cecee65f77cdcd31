package io.stillpoint.protocol.model;

import java.util.Locale;

/** The values of InputFormat and ExportFormat. The names are stored. */
public enum FileFormat {
  DYNAMODB_JSON,
  ION,
  /** Only for imports. */
  CSV;

  /** Returns the format that the name of a file suggests, compressed or not. */
  public static FileFormat ofName(String file) {
    String name = file.toLowerCase(Locale.ROOT).replaceFirst("\\.(gz|zst)$", "");
    if (name.endsWith(".csv")) {
      return CSV;
    }
    return name.endsWith(".ion") ? ION : DYNAMODB_JSON;
  }
}
