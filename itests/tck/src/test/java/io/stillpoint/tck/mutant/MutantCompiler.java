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

/** Compiles the files that a mutant changes; the other classes stay as they are. */
public final class MutantCompiler {
  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /** Each thread's own, kept since opening every jar of the class path takes longer than javac. */
  private static final ThreadLocal<StandardJavaFileManager> FILES =
      ThreadLocal.withInitial(() -> COMPILER.getStandardFileManager(null, null, null));

  private MutantCompiler() {}

  /**
   * Compiles a mutant into a folder.
   *
   * @throws AssertionError if it no longer applies, or does not compile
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
    StringWriter said = new StringWriter();
    StandardJavaFileManager manager = FILES.get();
    boolean compiled =
        COMPILER
            .getTask(
                said,
                manager,
                null,
                List.of("-proc:none", "-nowarn", "-d", classes.toString(), "-cp", classPath()),
                null,
                manager.getJavaFileObjectsFromPaths(files))
            .call();
    if (!compiled) {
      throw new AssertionError(mutant + " does not compile: " + said);
    }
  }

  private static String classPath() {
    String given = System.getProperty("surefire.test.class.path");
    String own = System.getProperty("java.class.path");
    return given == null ? own : given + File.pathSeparator + own;
  }
}
