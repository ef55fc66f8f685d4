using System.Threading.Channels;
using Akka.Actor;
using Vivim.Actors.Disks;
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
        var server = Start(source, folder);

        server.Tell(new StateFlushed(5) { ClosedSlot = 5 });
        await ExpectMsgAsync<FlushState>(Patience);
        server.Tell(new StateFlushed(6) { ClosedSlot = 6 });

        await AwaitSnapshot(server, height: 6);
    }

    [Fact]
    public async Task An_old_snapshot_gives_its_room_to_a_new_one()
    {
        using var old = new SnapshotSource(seed: 1, height: 5);
        using var source = new SnapshotSource(seed: 1, height: 10);
        using var folder = new TemporaryFolder();
        var first = Start(old, folder);
        first.Tell(new StateFlushed(5) { ClosedSlot = 5 });
        await AwaitSnapshot(first, height: 5);
        var capacity = new FileInfo(source.StateDatabase).Length / 2;
        var disk = new DiskReserve(folder.PathOf("snapshots"), minFreeBytes: 0, path => capacity - FolderSize.Measure(path));

        var server = Start(source, folder, disk);
        server.Tell(new StateFlushed(10) { ClosedSlot = 10 });

        await AwaitSnapshot(server, height: 10);
    }

    private IActorRef Start(SnapshotSource source, TemporaryFolder folder, DiskReserve? disk = null)
    {
        var settings = new StateSyncSettings(
            source.Genesis,
            Fetches: false,
            LeastAheadHeights: 1,
            EveryHeights: 5,
            Keep: 1,
            folder.PathOf("snapshots"),
            folder.PathOf("staging"),
            source.StateDatabase)
        {
            Disk = disk,
        };
        var work = Channel.CreateUnbounded<Action>();
        _ = Task.Run(async () =>
        {
            await foreach (var make in work.Reader.ReadAllAsync()) make();
        });
        return Sys.ActorOf(Props.Create(() => new SnapshotServer(settings, TestActor, source.Chain.Chain, null!, work.Writer)));
    }

    private Task AwaitSnapshot(IActorRef server, ulong height) => AwaitAssertAsync(
        async () =>
        {
            var served = await server.Ask<SnapshotServer.Served>(new SnapshotServer.ReadServed(), Patience);
            Assert.Equal(height, served.Newest?.Height);
        },
        Patience);
}
