using Vivim.Agents.Forms.V1;
using Vivim.Agents.Grants;
using Vivim.Agents.Persistence;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Grants;

public sealed class GrantUpkeepTests
{
    [Fact]
    public async Task An_expired_grant_loses_its_key_and_its_drafts_at_once_and_its_row_after_a_month()
    {
        using var folder = new TemporaryFolder();
        using var file = AgentData.Tables.OpenStore(folder.PathOf("agents.db"));
        var clock = new FakeTimeProvider();
        var store = new AgentStore(file, clock);
        var upkeep = new GrantUpkeep(store);
        var id = GrantToken.CreateId();
        var decision = new Decision { Agent = id, Task = new(), Call = new(), State = DecisionState.AwaitingApproval };
        await store.Write(tables =>
        {
            var grant =
                new Grant { Id = id, Owner = "alice", State = GrantState.Active, ExpiresMs = tables.NowMs + 1_000 };
            tables.Grants.Save(new GrantRecord { Grant = grant });
            tables.Keys.Save(new SealedKey(id, default, new KeySecret()));
            tables.Decisions.Save(decision);
            tables.Requests.Add(decision, "alice", "a draft");
        });

        await upkeep.Sweep(default);
        Assert.Equal([1, 1, 1], Count());

        clock.Advance(TimeSpan.FromSeconds(1));
        await upkeep.Sweep(default);
        Assert.Equal([0, 0, 1], Count());
        Assert.Equal(
            DecisionState.Denied, (await store.Read(tables => tables.Decisions.Require(decision.Id), default)).State);

        clock.Advance(TimeSpan.FromDays(30));
        await upkeep.Sweep(default);
        Assert.Equal([0, 0, 0], Count());

        long[] Count() => Array.ConvertAll(
            ["agent_key", "agent_request WHERE arguments <> ''", "agent_grant"],
            rows => file.Reader.Read(sql => sql.Number($"SELECT count(*) FROM {rows}")));
    }
}
