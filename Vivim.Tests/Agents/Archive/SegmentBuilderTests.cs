using Vivim.Actors.Stores;
using Vivim.Agents.Archive;
using Vivim.Agents.Persistence;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;

namespace Vivim.Tests.Agents.Archive;

public sealed class SegmentBuilderTests : IDisposable
{
    private static readonly DateTimeOffset Written = new(2030, 1, 3, 0, 0, 0, TimeSpan.Zero);

    private readonly TemporaryFolder folder = new();
    private readonly TableStore file;

    public SegmentBuilderTests() => file = AgentData.Tables.OpenStore(folder.PathOf("agents.db"));

    public void Dispose()
    {
        file.Dispose();
        folder.Dispose();
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(0, false)]
    [InlineData(-24, false)]
    public async Task An_anchor_is_added_once_its_entries_are_old(int hoursLater, bool isAdded) =>
        Assert.Equal(isAdded, await TryAdd(Written.AddHours(hoursLater)));

    [Fact]
    public async Task An_entry_from_more_than_a_day_ahead_names_the_clocks()
    {
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => TryAdd(Written.AddHours(-25)));

        Assert.Matches("entry 1 .* 2030-01-03 .* check the nodes' clocks", refusal.Message);
    }

    private async Task<bool> TryAdd(DateTimeOffset now)
    {
        using var key = SigningKey.Generate();
        var anchor = new LogAnchor(Nonce: 0, LastSequence: 1, TransactionEnvelope.Sign(new() { ChainId = "chain" }, key));
        var store = new AgentStore(file, new FakeTimeProvider(Written));
        await store.Write(tables => tables.Log.Append(new() { Detail = "entry" }));
        var nowMs = now.ToUnixTimeMilliseconds();
        var segment = new SegmentBuilder("chain", firstSequence: 1, nowMs);
        return await store.Read(tables => segment.TryAdd(anchor, tables.Log, beforeMs: nowMs), default);
    }
}
