package io.stillpoint.console.output;

import java.util.function.Function;
import picocli.CommandLine.Option;

/** The {@code --json} option, which selects between text and JSON output. */
public final class OutputFormat {
  @Option(names = "--json", description = "Print JSON with raw values.")
  boolean json;

  /** Returns whether JSON was requested. */
  public boolean isJson() {
    return json;
  }

  /** Renders a record or a list of records as JSON if requested, otherwise with {@code toText}. */
  public <T> String render(T result, Function<T, String> toText) {
    return json ? Json.write(result) : toText.apply(result);
  }
}
