package io.stillpoint.engine.admin;

/**
 * What a job is doing. Each kind of job declares its states in an enum that implements this
 * interface, and may also use a {@link Stage} as a state.
 */
public interface JobState {
  /** Returns the name of the constant, such as {@code COPYING}. Operators and scripts see it. */
  String name();

  /** Returns what this state means to code that handles jobs of every kind. */
  default Stage stage() {
    return Stage.RUNNING;
  }

  /** The lifecycle that all kinds of jobs share. */
  enum Stage implements JobState {
    /** No server has begun the job. */
    QUEUED,
    /** The job works toward its end, or waits for something that it needs. */
    RUNNING,
    /** The job has no end of its own. It keeps up with a table, as TTL deletion does. */
    CONTINUOUS,
    /** The job does nothing until an operator acts. */
    HALTED,
    COMPLETED,
    FAILED,
    CANCELED;

    @Override
    public Stage stage() {
      return this;
    }

    /** Returns whether the job has ended for good. */
    public boolean isFinished() {
      return this == COMPLETED || this == FAILED || this == CANCELED;
    }

    /** Returns whether the job will leave this stage by itself, so that it is worth waiting. */
    public boolean isInProgress() {
      return this == QUEUED || this == RUNNING;
    }
  }
}
