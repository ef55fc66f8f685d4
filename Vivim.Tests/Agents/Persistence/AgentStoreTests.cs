using Vivim.Actors.Stores;
using Vivim.Agents.Persistence;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Persistence;

public sealed class AgentStoreTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly FakeTimeProvider clock = new(DateTimeOffset.UnixEpoch.AddDays(1));
    private readonly TableStore file;
    private readonly AgentStore store;

    public AgentStoreTests()
    {
        file = AgentData.Tables.OpenStore(folder.PathOf("agents.db"));
        store = new AgentStore(file, clock);
    }

    public void Dispose()
    {
        file.Dispose();
        folder.Dispose();
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public async Task A_stop_that_is_stored_late_yields_only_to_a_later_start(long stoppedMs, bool isRunning)
    {
        await store.Write(tables => tables.Agents.Update("x", record =>
        {
            record.Running = true;
            record.StartedMs = 10;
        }));

        await store.Write(tables => tables.Agents.StorePending(new() { Agent = "x", AtMs = stoppedMs }));

        Assert.Equal(isRunning, await store.Read(tables => tables.Agents.Get("x").Running, default));
    }

    [Fact]
    public async Task A_write_that_throws_leaves_no_gap_and_spares_its_group()
    {
        using var queued = new ManualResetEventSlim();
        var blocker = store.Read(_ => queued.Wait(Timeout.Infinite), default);
        var writes = Enumerable.Range(0, 100).Select(i => store.Write(tables =>
        {
            tables.Log.Append(new() { Detail = $"{i}" });
            if (i % 2 == 1) throw new InvalidOperationException();
        })).ToList();

        queued.Set();
        await Assert.ThrowsAsync<InvalidOperationException>(() => Task.WhenAll([blocker, .. writes]));

        var log = await store.Read(tables => tables.Log.List(new(), 100), default);
        Assert.Equal(
            Enumerable.Range(0, 50).Reverse().Select(i => $"{i + 1}: {2 * i}"),
            log.Select(one => $"{one.Sequence}: {one.Detail}"));
        Assert.Equal(50, writes.Count(write => write.IsCompletedSuccessfully));
    }

    [Theory]
    [InlineData(DecisionState.Done, 0, true)]
    [InlineData(DecisionState.Done, 1_001, true)]
    [InlineData(DecisionState.Done, 1_000, false)]
    [InlineData(DecisionState.Expired, 0, false)]
    [InlineData(DecisionState.InDoubt, 1_000, true)]
    public async Task A_task_returns_only_if_it_repeats_and_nothing_is_open(
        DecisionState state, long repeatAfterMs, bool isDecided)
    {
        var task = new AgentTask { Id = "t", RepeatAfterMs = repeatAfterMs };
        await store.Write(tables => tables.Decisions.Save(new() { Agent = "a", Task = task, State = state }));

        clock.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(isDecided, await store.Read(tables => tables.Decisions.IsDecided("a", task), default));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public async Task Equal_targets_share_a_hash_unless_their_tasks_are_private(bool isPrivate, int hashes)
    {
        foreach (var id in (string[])["first", "second"])
        {
            var task = new AgentTask { Id = id, IsPrivate = isPrivate };
            await store.Write(tables => tables.Decisions.Save(new() { Agent = "a", Task = task, Call = new(), Target = "pelican" }));
        }

        Assert.Equal(hashes, file.Writer.Query("SELECT DISTINCT target FROM agent_decision", row => row["target"]).Count);
    }

    [Fact]
    public async Task A_private_tasks_transcript_expires_with_its_decision()
    {
        AgentTask[] tasks = [new() { Id = "private", IsPrivate = true }, new() { Id = "public" }];
        foreach (var task in tasks)
        {
            await store.Write(tables => tables.Decisions.Save(new() { Agent = "a", Task = task, State = DecisionState.Done }));
            await store.Write(tables => tables.Transcripts.Save("a", new() { Task = task }));
        }

        clock.Advance(TimeSpan.FromDays(1));
        await store.EraseExpired(default);

        Assert.Equal("public", Assert.Single(await store.Read(tables => tables.Transcripts.ListAll(), default)).Task.Id);
    }
}
