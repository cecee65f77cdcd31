package io.stillpoint.engine.table.swap;

import static io.stillpoint.engine.codec.FieldType.LONG;
import static io.stillpoint.engine.codec.FieldType.TEXT;

import io.stillpoint.engine.admin.JobState.Stage;
import io.stillpoint.engine.admin.Progress;
import io.stillpoint.engine.catalog.SwapRecord;
import io.stillpoint.engine.catalog.SwapRecord.Member;
import io.stillpoint.engine.codec.RecordCodec;
import io.stillpoint.engine.job.JobDescription;
import java.time.Duration;
import java.util.List;

/**
 * The checkpoint of a swap's job. The swap resumes from its record instead, but the next command or
 * swap changes that record, so the last checkpoint describes the finished job.
 *
 * @param table empty for a swap of several tables
 * @param position changes with the work, which shows the runner that the swap advances
 */
record SwapCheckpoint(String title, String account, String table, long items, String position) {
  static final RecordCodec<SwapCheckpoint> CODEC =
      RecordCodec.json(
          "swap checkpoint",
          fields ->
              new SwapCheckpoint(
                  fields.required("title", TEXT, SwapCheckpoint::title),
                  fields.required("account", TEXT, SwapCheckpoint::account),
                  fields.required("table", TEXT, SwapCheckpoint::table),
                  fields.required("items", LONG, SwapCheckpoint::items),
                  fields.required("position", TEXT, SwapCheckpoint::position)));

  static SwapCheckpoint of(SwapRecord record) {
    List<Member> members = record.members();
    Member current = record.currentMember();
    SwapProgress progress = SwapProgress.of(current);
    boolean single = members.size() == 1;
    return new SwapCheckpoint(
        SwapJobs.titleOf(record) + (single ? "" : " (" + members.size() + " tables)"),
        record.account(),
        single ? current.name() : "",
        members.stream().mapToLong(member -> SwapProgress.of(member).items).sum(),
        List.of(current.name(), current.phase(), progress.done, progress.replicated).toString());
  }

  JobDescription describe(Stage stage) {
    return new JobDescription("swap", title, stage)
        .table(account, table)
        .progress(new Progress(items, 0, Duration.ZERO), 0);
  }
}
