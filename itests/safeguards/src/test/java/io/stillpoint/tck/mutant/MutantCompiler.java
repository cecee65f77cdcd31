package io.stillpoint.tck.mutant;

import java.io.File;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** Compiles only the files that a mutant edits, against the test class path. */
public final class MutantCompiler {
  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /** Cached per thread, because opening the class path takes longer than compiling. */
  private static final ThreadLocal<StandardJavaFileManager> FILES =
      ThreadLocal.withInitial(() -> COMPILER.getStandardFileManager(null, null, null));

  private MutantCompiler() {}

  /**
   * Compiles a mutant into the {@code classes} subfolder.
   *
   * @throws AssertionError if the mutant does not apply or does not compile
   */
  public static void compile(Mutant mutant, Path folder) throws IOException {
    List<Path> files = new ArrayList<>();
    for (Map.Entry<String, String> text : MutantSource.mutate(mutant).entrySet()) {
      Path file = folder.resolve("src").resolve(text.getKey());
      Files.createDirectories(file.getParent());
      Files.writeString(file, text.getValue());
      files.add(file);
    }
    compile(mutant, files, folder.resolve("classes"));
  }

  private static void compile(Mutant mutant, List<Path> files, Path classes) throws IOException {
    Files.createDirectories(classes);
    StringWriter diagnostics = new StringWriter();
    StandardJavaFileManager manager = FILES.get();
    boolean compiled =
        COMPILER
            .getTask(
                diagnostics,
                manager,
                null,
                List.of("-proc:none", "-nowarn", "-d", classes.toString(), "-cp", classPath()),
                null,
                manager.getJavaFileObjectsFromPaths(files))
            .call();
    if (!compiled) {
      throw new AssertionError(mutant + " does not compile: " + diagnostics);
    }
  }

  private static String classPath() {
    String surefirePath = System.getProperty("surefire.test.class.path");
    String jvmPath = System.getProperty("java.class.path");
    return surefirePath == null ? jvmPath : surefirePath + File.pathSeparator + jvmPath;
  }
}
