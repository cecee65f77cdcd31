package io.stillpoint.launcher;

import io.stillpoint.launcher.error.LaunchException;
import java.util.ArrayList;
import java.util.List;

/**
 * Accepts the flags of DynamoDB Local (Developer Guide, "DynamoDB local usage notes"), or names
 * their equivalents.
 */
final class DynamoDbLocalFlags {
  private DynamoDbLocalFlags() {}

  /** Returns whether the flags show that the server's clients expect DynamoDB Local. */
  static boolean replacesLocal(String... args) {
    return List.of(args).contains("-inMemory") || List.of(args).contains("-sharedDb");
  }

  static String[] translate(String... args) throws LaunchException {
    List<String> translated = new ArrayList<>();
    for (String arg : args) {
      switch (arg) {
        case "-inMemory" -> translated.add("--in-memory");
        case "-dbPath" -> translated.add("--data");
        case "-port", "-cors", "-help", "-version" -> translated.add("-" + arg);
        // These ask for what the server does anyway.
        case "-sharedDb", "-disableTelemetry", "-delayTransientStatuses" -> {}
        case "-optimizeDbBeforeStartup" ->
            throw LaunchException.usage(
                "Omit -optimizeDbBeforeStartup: the server reuses free space by itself.");
        case "-jar" ->
            throw LaunchException.usage("Omit -jar and the name of DynamoDB Local's jar.");
        default -> translated.add(arg);
      }
    }
    return translated.toArray(String[]::new);
  }
}
