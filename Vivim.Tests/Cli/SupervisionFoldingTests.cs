using System.Threading.Channels;
using Vivim.Cli.Commands.Operating;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Cli;

public sealed class SupervisionFoldingTests
{
    [Fact]
    public async Task A_crash_and_its_repair_are_one_line_with_the_real_cause_and_the_duration()
    {
        var lines = await FoldAsync(
            Crash(0, "gc", "boom"),
            Change(1_700, "gc", "initialized -> failed", "its incarnation 1 ended without a stop"),
            Change(2_700, "gc", "failed -> restarting"),
            Change(2_800, "gc", "restarting -> running"));

        Assert.Equal(["00:00:02.800Z node1 worker-changed gc failed -> restarting -> running in 2.8 s: IOException: boom"], lines);
    }

    [Fact]
    public async Task An_outage_of_many_workers_is_told_when_it_begins_and_when_it_ends()
    {
        List<WatchSupervisionResponse> events = [];
        AddForAll(worker => Change(0, worker, "running -> failed", $"{worker} has no database"));
        for (var atMs = 1_000; atMs < 30_000; atMs += 2_000)
        {
            AddForAll(worker => Change(atMs, worker, "failed -> restarting"));
            AddForAll(worker => Change(atMs, worker, "restarting -> failed", $"{worker} has no database"));
        }

        AddForAll(worker => Change(31_000, worker, "failed -> restarting"));
        AddForAll(worker => Change(31_500, worker, "restarting -> running"));

        Assert.Equal(
            [
                "00:00:03.000Z node1 worker-changed 5 workers (gc, backup, index, …) failed, with up to 3 failures: "
                    + "gc has no database",
                "00:00:31.500Z node1 worker-changed 5 workers (gc, backup, index, …) failed -> restarting -> running "
                    + "in up to 31.5 s, with up to 16 failures: gc has no database",
            ],
            await FoldAsync([.. events]));

        void AddForAll(Func<string, WatchSupervisionResponse> create) =>
            events.AddRange(((string[])["gc", "backup", "index", "pool", "sync"]).Select(create));
    }

    [Fact]
    public async Task Another_cause_another_course_and_other_events_each_have_their_line()
    {
        var member = new SupervisionEvent { Kind = SupervisionKind.Unreachable, AtMs = 10_000, Path = "node2" };

        var lines = await FoldAsync(
            Change(0, "gc", "running -> failed", "the disk is full"),
            Change(1, "backup", "running -> failed", "no folder"),
            Change(2, "index", "running -> stopping"),
            Change(102, "index", "stopping -> stopped"),
            new() { Node = "node1", Event = member },
            new() { Node = "node1", Lost = 7 },
            Change(11_000, "gc", "failed -> restarting"),
            Change(11_001, "gc", "restarting -> failed", "no permission"));

        Assert.Equal(
            [
                "00:00:00.000Z node1 worker-changed gc failed: the disk is full",
                "00:00:00.001Z node1 worker-changed backup failed: no folder",
                "00:00:00.102Z node1 worker-changed index stopping -> stopped in 0.1 s",
                "00:00:10.000Z node1 unreachable    node2",
                "node1 has dropped 7 events before they could be shown",
                "00:00:11.001Z node1 worker-changed gc failed, with 2 failures: no permission",
            ],
            lines);
    }

    [Fact]
    public async Task A_story_is_told_while_the_stream_is_silent_and_before_it_fails()
    {
        var stream = Channel.CreateUnbounded<WatchSupervisionResponse>();
        await using var lines = SupervisionFolding.Fold(stream.Reader.ReadAllAsync, default).GetAsyncEnumerator();

        stream.Writer.TryWrite(Change(0, "gc", "restarting -> running"));
        Assert.True(await lines.MoveNextAsync());
        Assert.EndsWith("gc running in 0.0 s", Print(lines.Current), StringComparison.Ordinal);

        stream.Writer.TryWrite(Crash(1, "gc", "boom"));
        stream.Writer.Complete(new IOException("the node is gone"));
        Assert.True(await lines.MoveNextAsync());
        Assert.EndsWith("gc failed: IOException: boom", Print(lines.Current), StringComparison.Ordinal);
        await Assert.ThrowsAsync<IOException>(async () => await lines.MoveNextAsync());
    }

    private static async Task<List<string>> FoldAsync(params WatchSupervisionResponse[] events) =>
        await SupervisionFolding.Fold(_ => events.ToAsyncEnumerable(), default).Select(Print).ToListAsync();

    private static string Print(SupervisionLine line) => $"{line.Before}{line.Word}{line.After}";

    private static WatchSupervisionResponse Crash(long atMs, string worker, string message)
    {
        var item = Change(atMs, worker, detail: "", message);
        item.Event.Kind = SupervisionKind.Restarted;
        item.Event.CauseType = nameof(IOException);
        return item;
    }

    private static WatchSupervisionResponse Change(long atMs, string worker, string detail, string cause = "") => new()
    {
        Node = "node1",
        Event = new()
        {
            Kind = SupervisionKind.WorkerChanged,
            AtMs = atMs,
            Path = $"/system/sharding/workers/{worker}/{worker}",
            Region = "workers",
            Entity = worker,
            CauseType = cause.Length > 0 ? "Failed" : "",
            CauseMessage = cause,
            Detail = detail,
        },
    };
}
