package io.stillpoint.bench.baseline;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import io.stillpoint.bench.load.BenchTable;
import io.stillpoint.bench.measure.Contender;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * Measures Cassandra's throughput with the driver alone: 32 threads, and random 450-byte rows in
 * the benchmark table's shape.
 */
public final class CassandraLoops {
  private static final int THREADS = 32;

  private final CqlSession session;
  private final ByteBuffer value = ByteBuffer.allocate(442);

  /** Creates the baseline's own keyspace and table. */
  public CassandraLoops(CqlSession session) {
    this.session = session;
    session.execute(
        "CREATE KEYSPACE baseline WITH replication = {'class': 'SimpleStrategy', 'replication_factor': 1}");
    session.execute(
        "CREATE TABLE baseline.items (pk int, sk int, v blob, lock int, PRIMARY KEY (pk, sk))");
  }

  /**
   * Returns a workload that writes each row with one lightweight transaction, whose condition
   * always holds.
   */
  public Contender.TimedWorkload singleLwt(int partitions) {
    PreparedStatement update =
        session.prepare("UPDATE baseline.items SET v = ? WHERE pk = ? AND sk = ? IF lock = null");
    return loop(partitions, (pk, sk) -> update.bind(value, pk, sk));
  }

  /** Fills partitions, and returns a workload that reads their rows at LOCAL_ONE. */
  public Contender.TimedWorkload plainRead(int partitions) {
    PreparedStatement insert =
        session.prepare("INSERT INTO baseline.items (pk, sk, v) VALUES (?, ?, ?)");
    for (int row = 0; row < partitions * BenchTable.PER_PARTITION; row++) {
      session.execute(insert.bind(row % partitions, row / partitions, value));
    }
    PreparedStatement select =
        session.prepare("SELECT v FROM baseline.items WHERE pk = ? AND sk = ?");
    return loop(
        partitions,
        (pk, sk) -> select.bind(pk, sk).setConsistencyLevel(ConsistencyLevel.LOCAL_ONE));
  }

  private Contender.TimedWorkload loop(
      int partitions, BiFunction<Integer, Integer, BoundStatement> statement) {
    return ParallelLoops.of(
        THREADS,
        (random, end) -> {
          long count = 0;
          for (; System.nanoTime() - end < 0; count++) {
            Objects.requireNonNull(
                session
                    .execute(
                        statement.apply(
                            random.nextInt(partitions), random.nextInt(BenchTable.PER_PARTITION)))
                    .one());
          }
          return count;
        });
  }
}
