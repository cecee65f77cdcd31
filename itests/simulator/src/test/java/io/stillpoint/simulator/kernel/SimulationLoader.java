package io.stillpoint.simulator.kernel;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Loads the project's classes anew, and connects all but the kernel's to the {@link Kernel}. */
public final class SimulationLoader extends ClassLoader {
  private final Rewriter rewriter = new Rewriter();
  private final Optional<Path> overrides;

  /** Creates a loader that prefers the class files in a folder to those that were built. */
  public SimulationLoader(Optional<Path> overrides) {
    super(SimulationLoader.class.getClassLoader());
    this.overrides = overrides;
    if (new Object().hashCode() != new Object().hashCode()) {
      throw new IllegalStateException(
          "Identity hash codes would change the order of maps from run to run. Start the JVM with"
              + " -XX:+UnlockExperimentalVMOptions -XX:hashCode=2.");
    }
  }

  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith("io.stillpoint.")) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    if (loaded != null) {
      return loaded;
    }
    byte[] code = read(name);
    if (!name.startsWith(Kernel.class.getPackageName())) {
      code = rewriter.rewrite(code);
    }
    return defineClass(name, code, 0, code.length);
  }

  private byte[] read(String name) throws ClassNotFoundException {
    String file = name.replace('.', '/') + ".class";
    Optional<Path> override = overrides.map(folder -> folder.resolve(file)).filter(Files::exists);
    try (InputStream in =
        override.isPresent() ? Files.newInputStream(override.get()) : getResourceAsStream(file)) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }
}
