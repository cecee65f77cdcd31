package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.job.JobDescription;
import java.time.Duration;

/**
 * The last checkpoint of a swap's job. It describes the finished job, because the next command or
 * swap changes the swap record.
 */
record SwapResult(String title, String account, String table, long items) {
  static final RecordCodec<SwapResult> CODEC =
      RecordCodec.json(
          "swap result",
          fields ->
              new SwapResult(
                  fields.required("title", TEXT, SwapResult::title),
                  fields.required("account", TEXT, SwapResult::account),
                  fields.required("table", TEXT, SwapResult::table),
                  fields.required("items", LONG, SwapResult::items)));

  static SwapResult of(SwapRecord record) {
    return new SwapResult(
        SwapJobs.titleOf(record),
        record.account(),
        record.members().get(0).name(),
        record.members().stream().mapToLong(member -> SwapProgress.of(member).items).sum());
  }

  JobDescription describe(Stage stage) {
    return new JobDescription("swap", title, stage)
        .table(account, table)
        .progress(new Progress(items, 0, Duration.ZERO), 0);
  }
}
