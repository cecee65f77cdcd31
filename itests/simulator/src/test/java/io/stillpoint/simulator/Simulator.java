package io.stillpoint.simulator;

import io.stillpoint.simulator.kernel.SimulationLoader;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import picocli.CommandLine;

/** Runs the {@link SimulatorCommand} on rewritten classes. Not thread-safe. */
public final class Simulator {
  private final SimulationLoader loader;

  /** Creates a simulator in which the class files in a folder replace the server's. */
  Simulator(Optional<Path> overrides) {
    loader = new SimulationLoader(overrides);
  }

  public static void main(String[] arguments) throws ClassNotFoundException {
    System.exit(new Simulator(Optional.empty()).run(new PrintWriter(System.out, true), arguments));
  }

  /** Returns 0 if all seeds pass, 1 if one fails, and 2 for a usage error. */
  int run(PrintWriter out, String... arguments) throws ClassNotFoundException {
    return new CommandLine(loader.loadClass(SimulatorCommand.class.getName()))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(out)
        .execute(arguments);
  }
}
