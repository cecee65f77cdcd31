package io.stillpoint.engine.testing;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Runs threads one at a time in a seeded random order. Each thread blocks in {@link #next} until it
 * is scheduled, so a seed reproduces an interleaving.
 */
public final class DeterministicScheduler {
  private static final long TIMEOUT_SECONDS = 20;

  private static final ThreadLocal<Actor> SELF = new ThreadLocal<>();

  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final Random random;
  private final List<Actor> actors = new ArrayList<>();

  private static final class Actor {
    final String name;
    boolean waiting;
    boolean scheduled;
    boolean ended;
    Throwable failure;

    Actor(String name) {
      this.name = name;
    }
  }

  public DeterministicScheduler(Random random) {
    this.random = random;
  }

  /** Adds a thread whose body starts once {@link #run} schedules it. */
  public void add(String name, Runnable body) {
    Actor actor = new Actor(name);
    actors.add(actor);
    Thread thread =
        new Thread(
            () -> {
              SELF.set(actor);
              try {
                next();
                body.run();
              } catch (Throwable e) {
                actor.failure = e;
              } finally {
                end(actor);
              }
            },
            name);
    thread.setDaemon(true);
    thread.start();
  }

  /** Blocks until the current thread is scheduled. Returns immediately on an unmanaged thread. */
  public void next() {
    Actor actor = SELF.get();
    if (actor == null) {
      return;
    }
    lock.lock();
    try {
      actor.waiting = true;
      actor.scheduled = false;
      changed.signalAll();
      await("the scheduler picks " + actor.name, () -> actor.scheduled);
      actor.waiting = false;
    } finally {
      lock.unlock();
    }
  }

  private void end(Actor actor) {
    lock.lock();
    try {
      actor.ended = true;
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** Schedules the threads until all have finished, and fails if any of them threw. */
  public void run() {
    lock.lock();
    try {
      while (true) {
        await(
            "every thread is waiting or finished",
            () -> actors.stream().allMatch(actor -> actor.waiting || actor.ended));
        List<Actor> ready = actors.stream().filter(actor -> !actor.ended).toList();
        if (ready.isEmpty()) {
          break;
        }
        Actor chosen = ready.get(random.nextInt(ready.size()));
        chosen.waiting = false;
        chosen.scheduled = true;
        changed.signalAll();
      }
    } finally {
      lock.unlock();
    }
    for (Actor actor : actors) {
      if (actor.failure != null) {
        throw new AssertionError(actor.name + " failed", actor.failure);
      }
    }
  }

  private void await(String what, BooleanSupplier condition) {
    long left = TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    try {
      while (!condition.getAsBoolean()) {
        if (left <= 0) {
          throw new AssertionError("timed out waiting until " + what);
        }
        left = changed.awaitNanos(left);
      }
    } catch (InterruptedException e) {
      throw new AssertionError("interrupted while waiting until " + what, e);
    }
  }
}
