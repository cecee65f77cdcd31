package io.stillpoint.tck.mutant;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import java.lang.reflect.Method;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.Launcher;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.opentest4j.TestAbortedException;

/** Runs a mutant's target test once. */
final class MutantRun {
  /** Longer than any target test takes, including its own timeouts. */
  private static final int TIMEOUT_SECONDS = 420;

  /**
   * The result of a run.
   *
   * @param failure the test's failure, or null if it passed
   */
  record Verdict(boolean ran, boolean timedOut, Throwable failure) {
    /** Describes the result for the "caught by" column. */
    String caughtBy() {
      if (timedOut) {
        return "the runner's limit of " + TIMEOUT_SECONDS + " s";
      }
      if (!ran) {
        return "nothing: the test was not found";
      }
      return failure == null ? "nothing" : String.valueOf(failure.getMessage());
    }

    /** Returns whether the test was skipped because this machine lacks a prerequisite. */
    boolean isSkipped() {
      return failure instanceof TestAbortedException
          && String.valueOf(failure.getMessage()).contains("not run: needs");
    }

    /** Returns whether the failure came from the assertion with this ID. */
    boolean isCaughtBy(String id) {
      return failure instanceof AssertionError
          && failure.getMessage() != null
          && failure.getMessage().contains("[" + id + "]");
    }
  }

  private MutantRun() {}

  static Verdict run(Mutant mutant, Path classes) throws Exception {

    ClassLoader loader = new MutantLoader(mutant.module(), classes);

    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(target(mutant, loader))
            // Keep a mutant's results out of the compatibility table.
            .configurationParameter("stillpoint.tck.results", "")
            .configurationParameter("stillpoint.tck.failFast", "true")
            .configurationParameter("stillpoint.tck.only", argument(mutant))
            .build();
    Listener listener = new Listener();
    FutureTask<Void> running =
        new FutureTask<>(() -> {
          launcher().execute(request, listener);
          return null;
        });
    Thread thread = new Thread(running, "mutant");
    thread.setContextClassLoader(loader);
    thread.setDaemon(true);
    thread.start();
    try {
      running.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (TimeoutException e) {
      return new Verdict(true, true, null);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the launcher failed", e.getCause());
    }
    return new Verdict(listener.tests.get() > 0, false, listener.failure);
  }

  /** Returns the argument of a parameterized target, or "" for all. */
  private static String argument(Mutant mutant) {
    String[] target = mutant.target().split("#", -1);
    return target.length > 2 ? target[2] : "";
  }

  /** Finds the mutant's target test, which may be inherited. */
  static DiscoverySelector target(Mutant mutant, ClassLoader loader) throws ClassNotFoundException {
    String[] target = mutant.target().split("#", -1);
    String[] classes = target[0].split("\\$", -1);
    Class<?> outer = loader.loadClass(mutant.module().qualify(classes[0]));
    Class<?> test = classes.length == 1 ? outer : nested(outer, classes[1]);
    for (Class<?> type = test; type != null; type = type.getSuperclass()) {
      for (Method method : type.getDeclaredMethods()) {
        if (method.getName().equals(target[1])) {
          return test == outer
              ? selectMethod(test, method)
              : DiscoverySelectors.selectNestedMethod(List.of(outer), test, method);
        }
      }
    }
    throw new AssertionError(mutant + " targets a missing test: " + mutant.target());
  }

  private static Class<?> nested(Class<?> outer, String name) throws ClassNotFoundException {
    for (Class<?> type = outer; type != null; type = type.getSuperclass()) {
      for (Class<?> nested : type.getDeclaredClasses()) {
        if (nested.getSimpleName().equals(name)) {
          return nested;
        }
      }
    }
    throw new ClassNotFoundException(outer.getName() + "$" + name);
  }

  private static Launcher launcher() {
    return LauncherFactory.create(
        LauncherConfig.builder()
            .enableLauncherSessionListenerAutoRegistration(false)
            .enableLauncherDiscoveryListenerAutoRegistration(false)
            .enableTestExecutionListenerAutoRegistration(false)
            .enablePostDiscoveryFilterAutoRegistration(false)
            .build());
  }

  private static final class Listener implements TestExecutionListener {
    private final AtomicInteger tests = new AtomicInteger();
    private volatile Throwable failure;

    @Override
    public void executionFinished(TestIdentifier test, TestExecutionResult result) {
      if (test.isTest()) {
        tests.incrementAndGet();
      }
      result
          .getThrowable()
          .ifPresent(thrown -> {
            if (failure == null) {
              failure = thrown;
            }
          });
    }
  }
}
