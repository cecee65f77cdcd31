package io.stillpoint.console.command;

import io.stillpoint.engine.request.Caller;
import picocli.CommandLine.Option;

/** The {@code --account} option of commands that name a table. */
public final class AccountOption {
  @Option(
      names = "--account",
      paramLabel = "ACCOUNT",
      description = "The account that owns the table (default: ${DEFAULT-VALUE}).")
  String id = Caller.DEFAULT_ACCOUNT;

  /** Returns the selected account ID. */
  public String id() {
    return id;
  }
}
