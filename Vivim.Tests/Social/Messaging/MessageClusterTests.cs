using System.Text;
using Npgsql;
using Vivim.Agents.Assistants.Tables;
using Vivim.Client;
using Vivim.Devices.Events;
using Vivim.Faults.Network;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Tables;
using Vivim.Storage.Content;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Clustering;

namespace Vivim.Tests.Social.Messaging;

/// <summary>Three processes on PostgreSQL.</summary>
[Collection(ClusterCollection.Name)]
[SoakTest(SoakPart.Scenarios)]
public sealed class MessageClusterTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private const int MessagesEach = 20;

    [Fact]
    public async Task A_killed_node_loses_and_repeats_no_message_and_the_cluster_holds_no_text()
    {
        Need.Postgres();
        using var folder = new TemporaryFolder();
        using NodeFiles firstFiles = new(), secondFiles = new(), thirdFiles = new();
        var seed = FreePort.Next();
        var joining = $"cluster.seed-nodes = \"127.0.0.1:{seed}\", cluster.home-of = \"\", log-level = DEBUG";
        await using var first = await NodeProcess.StartAsync(prepared.Node(firstFiles, "node1", seed));
        await using var second = await NodeProcess.StartAsync(
            prepared.Node(secondFiles, "node2", FreePort.Next(), more: joining));
        await using var third = await NodeProcess.StartAsync(
            prepared.Node(thirdFiles, "node3", FreePort.Next(), more: joining));
        using var alice = await TestDevice.Register(first.Client, folder);
        using var bob = await TestDevice.Register(third.Client, folder);
        await Eventually.Async(async () => (await first.Client.GetIdentityAsync(bob.Did)).Found);
        // With this many circles, the killed node has some of their entities.
        List<string> circles = [];
        for (var i = 0; i < 5; i++) circles.Add(await alice.CreateCircle(CircleKind.Invite, bob));

        // Bob's node dies right after it has stored one of his entries, and he never gets the answer.
        var appends = 0;
        bob.Node.OnAppend = async (_, append) =>
        {
            var answer = await append();
            if (++appends != MessagesEach / 2) return answer;
            await third.KillAsync();
            return await append();
        };
        await Task.WhenAll(SendAll(alice, "alice", circles, first.Client), SendAll(bob, "bob", circles, second.Client));
        await Eventually.Async(async () => (await alice.Sync()).Warnings.Count + (await bob.Sync()).Warnings.Count == 0);

        var sent = Enumerable.Range(0, MessagesEach).SelectMany(i => new[] { $"secret alice {i}", $"secret bob {i}" });
        await alice.Sync();
        Assert.Equal(sent.Order(), circles.SelectMany(alice.Texts).Order());
        Assert.Equal(circles.SelectMany(alice.Texts), circles.SelectMany(bob.Texts));
        var logs = first.Output.Concat(second.Output).Concat(third.Output);
        Assert.DoesNotContain(logs, line => line.Contains("secret ", StringComparison.Ordinal));
        var tables = await DumpTables();
        Assert.Contains(Convert.ToHexStringLower(alice.Node.Appended[^1].Signature.Span), tables, StringComparison.Ordinal);
        Assert.DoesNotContain("secret ", tables, StringComparison.Ordinal);
        Assert.DoesNotContain(Convert.ToHexStringLower("secret "u8), tables, StringComparison.Ordinal);
        await AssertRepairsAfterRetention(alice, bob, circles[0]);
        await AssertForgets(alice, bob, circles[1]);
        using var operatorKey = SigningKey.ReadFrom(Path.Combine(prepared.Network, "keys", "operator.key"));
        AssertCountsTotals();
        await AssertSharesResidents(first.Client.Residents(operatorKey), bob);
    }

    private void AssertCountsTotals()
    {
        using var database = prepared.OpenTables(MessageData.Tables.SharedSchema);
        Assert.Contains(database.Query(MessageData.Sizes, row => row.GetInt64(1), ""), bytes => bytes > 0);
        Assert.Empty(database.Query(ChatData.Sizes, row => row.GetInt64(1), ""));
        Assert.Equal(0, new ClaimTable(database, TimeProvider.System).SumStoredBytes());
    }

    /// <summary>Covers the statements of residents and invitations on PostgreSQL.</summary>
    private static async Task AssertSharesResidents(ResidentClient residents, TestDevice atOtherNode)
    {
        var invited = await residents.InviteAsync(uses: 1, TimeSpan.FromHours(1));
        Assert.True((await residents.RevokeAsync(invited.Link)).IsRevoked);
        Assert.Equal(2, (await residents.ListAsync()).Residents.Count);

        await residents.RemoveAsync(atOtherNode.Did, "spam", unpin: true);
        var own = atOtherNode.Client.Residents(atOtherNode.Key);
        await Eventually.Async(async () => (await own.GetOwnAsync()).State == ResidenceState.Removed);
    }

    /// <summary>Covers the statements of receipts, former stays and retention on PostgreSQL.</summary>
    private async Task AssertRepairsAfterRetention(TestDevice alice, TestDevice bob, string circle)
    {
        var unread = await alice.Send(circle, "unread");
        await alice.Change(circle, RosterAction.Remove, bob);
        await alice.Change(circle, RosterAction.Invite, bob);
        using var database = prepared.OpenTables(MessageData.Tables.SharedSchema);
        database.Transact(sql => Assert.InRange(Retention.PruneBefore(sql, long.MaxValue), 1, int.MaxValue));

        await bob.Change(circle, RosterAction.Join);
        foreach (var device in new[] { bob, alice, bob, alice }) await device.Sync();

        Assert.Equal("unread", bob.Texts(circle)[^1]);
        Assert.Equal(DeliveryState.Delivered, alice.Device.History.Find(unread.Id)[0].Delivery.State);
    }

    /// <summary>Covers the statements of withdrawals, expiry and confirmed headers on PostgreSQL.</summary>
    private async Task AssertForgets(TestDevice alice, TestDevice bob, string circle)
    {
        const string CountLarge = "SELECT count(*) FROM circle_entry WHERE length(payload) > 50000";
        var id = Conversation.FindCircle(circle)!;
        using var database = prepared.OpenTables(MessageData.Tables.SharedSchema);
        var regretted = await alice.Send(circle, new string('x', 50_000));
        await bob.Sync();
        Assert.Equal(3, database.Read(sql => sql.Number(CountLarge)));

        await alice.Device.DeleteAsync(regretted, default);
        await alice.Device.SendAsync(circle, TestDevice.Text("brief"), TimeSpan.FromHours(1), default);
        await bob.Sync();
        Assert.Equal(0, database.Read(sql => sql.Number(CountLarge)));

        database.Transact(sql => Assert.Equal(1, Retention.DropExpired(sql, long.MaxValue)));
        foreach (var device in new[] { alice, bob }) await (await device.Open()).Send(circle, "confirms all");
        database.Transact(sql => Retention.PruneBefore(sql, long.MaxValue));
        Assert.Contains(id, database.Read(Retention.ListTraced));
        Assert.NotEmpty(database.Read(sql => Retention.ListConfirmed(sql, id)));
    }

    /// <summary>Sends each message once. If one stays in the outbox, the device goes on at another node.</summary>
    private static async Task SendAll(TestDevice device, string name, List<string> circles, VivimClient fallback)
    {
        for (var i = 0; i < MessagesEach; i++)
        {
            var draft = TestDevice.Text($"secret {name} {i}");
            var sent = await device.Device.SendAsync(circles[i % circles.Count], draft, null, default);
            if (!sent.IsDelivered) await device.Open(fallback);
        }
    }

    private async Task<string> DumpTables()
    {
        await using var source = NpgsqlDataSource.Create(prepared.Settings.ConnectionString);
        var dump = new StringBuilder();
        foreach (var table in await Query("SELECT quote_ident(tablename) FROM pg_tables WHERE schemaname = current_schema()"))
        {
            dump.AppendJoin('\n', await Query($"SELECT t::text FROM {table} t"));
        }

        return dump.ToString();

        async Task<List<string>> Query(string sql)
        {
            await using var command = source.CreateCommand(sql);
            await using var rows = await command.ExecuteReaderAsync();
            List<string> values = [];
            while (await rows.ReadAsync()) values.Add(rows.GetString(0));
            return values;
        }
    }
}
