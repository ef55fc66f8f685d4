using System.Threading.Channels;
using Akka.Actor;
using Vivim.Chain.Ledger;
using Vivim.Chain.StateSync;
using Vivim.Tests.Actors;
using Vivim.Tests.Storage;

namespace Vivim.Tests.Chain.StateSync;

[Collection(Collection)]
public sealed class SnapshotServerTests : ActorTests
{
    [Fact]
    public async Task A_snapshot_that_a_later_flush_overtakes_is_made_at_the_later_height()
    {
        using var source = new SnapshotSource(seed: 1, height: 6);
        using var folder = new TemporaryFolder();
        var settings = new StateSyncSettings(
            source.Genesis,
            Fetches: false,
            LeastAheadHeights: 1,
            EveryHeights: 5,
            Keep: 1,
            folder.PathOf("snapshots"),
            folder.PathOf("staging"),
            source.StateDatabase);
        var work = Channel.CreateUnbounded<Action>();
        _ = Task.Run(async () =>
        {
            await foreach (var make in work.Reader.ReadAllAsync()) make();
        });
        var server = Sys.ActorOf(Props.Create(() => new SnapshotServer(settings, TestActor, source.Chain.Chain, null!, work.Writer)));

        server.Tell(new StateFlushed(5));
        await ExpectMsgAsync<FlushState>(Patience);
        server.Tell(new StateFlushed(6));

        await AwaitAssertAsync(
            async () =>
            {
                var served = await server.Ask<SnapshotServer.Served>(new SnapshotServer.ReadServed(), Patience);
                Assert.Equal(6UL, served.Newest?.Height);
            },
            Patience);
    }
}
