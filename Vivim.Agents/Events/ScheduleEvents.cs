using Vivim.Agents.Decisions;
using Vivim.Agents.SocialTools;
using Vivim.Extensions;
using Vivim.Protocol.V1;

namespace Vivim.Agents.Events;

/// <summary>
/// The runs of a schedule. Its cursor is the time of the last, so missed runs become one late run.
/// A run is left out while the one before waits for a person, so that proposals do not pile up.
/// </summary>
internal sealed class ScheduleEvents(EventScope scope, ScheduleTimes times) : IEventSource
{
    private readonly string cause = $"schedule/{times}";

    public async Task<List<AgentTask>> ListNew(int limit, CancellationToken cancellation)
    {
        if (await scope.FindCursor(times.Text, cancellation) is not { } lastMs)
        {
            await scope.AdvanceCursor(times.Text, scope.NowMs);
            return [];
        }

        if (times.LatestBetween(lastMs, scope.NowMs) is not { } runMs) return [];
        var latest = await scope.Access.Store.Read(tables => scope.FindDecision(tables, cause), cancellation);
        if (latest is not null && (latest.IsOpen() || latest.CreatedMs >= runMs))
        {
            await scope.AdvanceCursor(times.Text, runMs);
            return [];
        }

        var task = scope.CreateTask(
            cause, $"Follow the instructions, as scheduled: {times}", new { Event = "schedule", Time = SocialJson.FormatTime(runMs) });

        // All runs share the task's id, and the cursor says when it is due.
        task.RepeatAfterMs = 1;
        return [task];
    }
}
