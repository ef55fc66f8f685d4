using Vivim.Actors.Stores;
using Vivim.Social.Messaging.Entities;
using Vivim.Social.Messaging.Operators;
using Vivim.Social.Messaging.Tables;

namespace Vivim.Tests.Social.Messaging.Operators;

public sealed class DeliveryMonitorTests
{
    [Fact]
    public async Task The_oldest_undelivered_message_is_measured_and_logged_once_with_its_end()
    {
        using var folder = new TemporaryFolder();
        using var store = MessageData.Tables.OpenStore(folder.PathOf("messages.db"));
        await AssertMeasures(store);
    }

    internal static async Task AssertMeasures(TableStore store)
    {
        using var log = new LogLines();
        var home = new HomeKey(store, "chain");
        var monitor = new DeliveryMonitor(store, home, log, new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddMinutes(60)));
        store.Writer.Execute(
            """
            INSERT INTO circle (id, home, kind, head, epoch, bytes) VALUES ('c', @p0, 1, @p1, 0, 0);
            INSERT INTO circle_member (person, circle, other, since, until) VALUES ('ann', 'c', '', 0, 0), ('bob', 'c', '', 0, 0);
            INSERT INTO circle_route VALUES ('ann', @p0), ('bob', 'far')
            """,
            await home.GetName(default),
            At(30));
        foreach (var (minute, kind) in new[] { (10, EntryClass.Header), (20, EntryClass.Packet), (30, EntryClass.Packet) })
        {
            store.Writer.Execute(
                "INSERT INTO circle_entry VALUES ('c', @p0, '', @p1, 0, 0, '', @p2, @p2, @p2, 0, NULL, 0)",
                [At(minute), (long)kind, new byte[1]]);
        }

        foreach (var (delivered, age) in new[] { (0, 40), (20, 30), (30, 0) })
        {
            await store.Write(sql => RouteTable.Record(sql, "c", "far", (ulong)At(delivered)), default);
            await monitor.Loop.Step(default);
            Assert.Equal(age, monitor.OldestAge.TotalMinutes);
        }

        Assert.Collection(
            log.Written,
            line => Assert.EndsWith("far is failing: the oldest message has waited for 40 minutes", line),
            line => Assert.Contains("far has nothing overdue", line));

        static long At(int minute) => (long)CircleCore.SequenceAt(minute * 60_000);
    }
}
