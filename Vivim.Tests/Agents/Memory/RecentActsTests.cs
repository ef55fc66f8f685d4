using Vivim.Actors.Stores;
using Vivim.Agents.Memory;
using Vivim.Agents.Persistence;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Memory;

public sealed class RecentActsTests : IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly TableStore file;
    private readonly AgentStore store;

    public RecentActsTests()
    {
        file = AgentData.Tables.OpenStore(folder.PathOf("agents.db"));
        store = new AgentStore(file, TimeProvider.System);
    }

    public void Dispose()
    {
        file.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task The_acts_of_an_earlier_release_are_remembered_and_outlast_idle_rounds()
    {
        await store.Write(tables =>
        {
            Log(tables, "old");
            RecentActs.Remember(tables, "x", [Log(tables, "new"), Log(tables, "bad", DecisionState.Refused)]);
            for (var i = 0; i < 300; i++)
            {
                tables.Decisions.Save(new() { Agent = "x", Task = new(), State = DecisionState.NoAction });
            }
        });

        Assert.Equal(["old", "new"], await ReadTexts(maxBytes: 1_000));
    }

    [Fact]
    public async Task The_newest_acts_that_fit_are_told()
    {
        await store.Write(
            tables => RecentActs.Remember(tables, "x", [.. Enumerable.Range(0, 50).Select(i => Log(tables, $"{i}"))]));

        Assert.Equal(["48", "49"], await ReadTexts(maxBytes: 200));
        Assert.Equal(40, (await ReadTexts(maxBytes: 100_000)).Count);
    }

    private static Decision Log(AgentTables tables, string text, DecisionState state = DecisionState.Done)
    {
        var call = new ToolCall { Tool = "create_post", Arguments = $$"""{"text":"{{text}}"}""" };
        var decision = new Decision { Agent = "x", Task = new(), Call = call, State = state };
        tables.Decisions.Save(decision);
        return decision;
    }

    private Task<List<string>> ReadTexts(long maxBytes) => store.Read(
        tables => RecentActs.Read(tables, "x", except: [], maxBytes)
            .ConvertAll(act => $"{act.GetProperty("arguments").GetProperty("text")}"),
        default);
}
