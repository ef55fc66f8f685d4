using Akka.Actor;
using Vivim.Actors.Dispatch;
using Vivim.Chain.Ledger;
using Vivim.Chain.Queries;
using Vivim.Gateway.Node;
using Vivim.Storage.Sqlite;

namespace Vivim.Tests.Gateway.Health;

/// <summary>A whole node but for its ports, on which things fail from within.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class AbleNodeTests : IAsyncLifetime
{
    private readonly TemporaryFolder folder = new();
    private readonly TaskCompletionSource<string> fault = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private RunningNode node = null!;

    public async ValueTask InitializeAsync()
    {
        var settings = TestSettings.Of(("data", folder.PathOf("data")), ("log-level", "ERROR"));
        node = InnerNode.Create(settings, reason => fault.TrySetResult(reason!));
        await node.Start(CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        folder.Dispose();
    }

    [Theory]
    [InlineData("/user/ledger")]
    [InlineData("/user/sync")]
    [InlineData("/system/sharding/pool")]
    public async Task The_end_of_an_actor_that_the_node_needs_ends_the_node_by_name(string path)
    {
        await Eventually.Async(() => Task.FromResult(node.Health.Read().IsHealthy));
        node.ActorSystem().ActorSelection(path).Tell(PoisonPill.Instance);
        Assert.StartsWith($"the actor {path} has ended", await fault.Task.WaitAsync(TimeSpan.FromSeconds(30)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_downed_node_says_so_and_does_not_blame_the_shard_regions_that_stop_first()
    {
        var cluster = Akka.Cluster.Cluster.Get(node.ActorSystem());
        cluster.Down(cluster.SelfAddress);
        Assert.StartsWith("the cluster goes on without", await fault.Task.WaitAsync(TimeSpan.FromSeconds(60)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_ledger_that_hangs_is_told_by_name_and_the_node_is_well_again_with_it()
    {
        using var hangs = new ManualResetEventSlim();
        node.Actor("ledger").Tell(new ReadLedger(_ =>
        {
            hangs.Wait();
            return "";
        }));
        await Eventually.Async(() => Task.FromResult(
            node.Health.Read().Problems.Any(problem => problem.StartsWith("the ledger does not answer", StringComparison.Ordinal))));
        hangs.Set();
        await Eventually.Async(() => Task.FromResult(node.Health.Read().IsHealthy));
        Assert.False(fault.Task.IsCompleted);
    }

    [Fact]
    public async Task Callers_who_leave_pile_up_no_reads_before_the_ledger()
    {
        using var hangs = new ManualResetEventSlim();
        var busy = node.Actor("ledger").Read(_ => hangs.Wait(TimeSpan.FromSeconds(15)));
        var state = new StateReads(node.Actor("ledger"), new CallerTurns(1));
        var (reads, calls) = (0, new List<Task>());
        for (var i = 0; i < Environment.ProcessorCount + 20; i++)
        {
            using var leaves = new CancellationTokenSource();
            calls.Add(state.Read("caller", prove: false, _ => reads++, leaves.Token));
            await leaves.CancelAsync();
            // A call that gave its turn back would end now. A call that keeps its turn ends only with the ledger's answer.
            // Cancellation in this process takes a few ms, so 200 ms tell the two apart.
            await calls[^1].EndsWithin(200);
        }

        hangs.Set();
        await Record.ExceptionAsync(() => Task.WhenAll([busy, .. calls]));
        Assert.InRange(await node.Actor("ledger").Read(_ => reads), 1, Environment.ProcessorCount);
    }

    [Fact]
    public async Task Signers_rows_that_somebody_else_has_locked_are_told_by_name()
    {
        using (var other = SqliteDatabase.OpenWriter(folder.PathOf("data/signer.db")))
        using (other.BeginTransaction())
            await Eventually.Async(() => Task.FromResult(
                node.Health.Read().Problems.Contains("a journal or the signers' rows cannot be written", StringComparer.Ordinal)));
        await Eventually.Async(() => Task.FromResult(node.Health.Read().IsHealthy));
    }
}
