using Vivim.Agents.Ai.Tables;
using Vivim.Agents.Assistants.Tables;
using Vivim.Protocol.V1;
using Vivim.Social.Messaging.Tables;
using Vivim.Social.Moderation.Tables;
using Vivim.Social.Replicas.Logs;
using Vivim.Social.Residents;
using Vivim.Storage.Tables;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>Dapper maps by the names and types of columns, which differ between PostgreSQL and the other tests' SQLite.</summary>
[SystemTest(SystemPart.Cluster)]
public sealed class MappedRowTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    [Fact]
    public void A_cost_report_has_each_sum_in_its_field_for_every_grouping()
    {
        Need.Postgres();
        using var database = prepared.OpenTables(AiData.Tables.SharedSchema);
        database.Execute("INSERT INTO ai_key (name, version, record) VALUES ('main', 1, '')");
        database.Execute("""
            INSERT INTO ai_call (
              key_name, at_ms, id, is_provider_key, virtual_key, worker, agent, model, due_at_ms, is_in_doubt,
              input_tokens, cached_tokens, output_tokens, cost_micros, reserved_micros, entry)
            VALUES ('main', 5, 'a', 1, 'v', 'w', 'x', 'm', 9, 1, 2, 3, 4, 5, 6, '')
            """);
        var calls = new CallTable(database);
        var total = new CostRow
        {
            Calls = 1,
            CallsInDoubt = 1,
            InputTokens = 2,
            CachedTokens = 3,
            OutputTokens = 4,
            CostMicros = 5,
            ReservedMicros = 6,
        };

        Assert.All(Enum.GetValues<CostGroup>(), group =>
        {
            var report = calls.Report(new AiCallFilter(), group);
            Assert.Equal(total, report.Total);
            Assert.NotEmpty(Assert.Single(report.Rows).Name);
        });
        Assert.Equal([("main", 9L, 1L)], calls.OpenByKey());
    }

    [Fact]
    public void An_item_is_read_as_it_was_written()
    {
        Need.Postgres();
        using var database = prepared.OpenTables(AiData.Tables.SharedSchema);
        var items = new ItemTable(database);
        var item = new ItemRow("hash", "owner", "holder", Tokens: 1, Images: 2, Content: [3]);

        items.Add([item], atMs: 4);

        Assert.Equivalent(item, Assert.Single(items.Find(["hash"])));
    }

    [Fact]
    public void A_resident_and_an_invitation_are_read_as_they_were_written()
    {
        Need.Postgres();
        using var database = prepared.OpenTables(ResidentData.Tables.SharedSchema);
        var residence =
            new Residence { Person = "ann", State = ResidenceState.Resident, SinceMs = 1, Invitation = "id", Reason = "why" };
        var invitation = new ResidentInvitation { Id = "id", Note = "note", Uses = 1, MaxUses = 2, ExpiresAtMs = 3, IsRevoked = true };

        database.Transact(sql =>
        {
            ResidentTable.Write(sql, residence);
            InvitationTable.Add(sql, invitation, "hash", nowMs: 0);
            InvitationTable.CountUse(sql, "id");
        });

        Assert.Equal(residence, database.Read(sql => ResidentTable.Read(sql, "ann")));
        Assert.Equal(invitation, database.Read(sql => InvitationTable.Revoke(sql, "id")));
    }

    [Fact]
    public void Open_reports_are_summed_and_listed_by_target()
    {
        Need.Postgres();
        using var database = prepared.OpenTables(ModerationData.Tables.SharedSchema);
        database.Execute("""
            INSERT INTO report (id, target, author, reporter, created_ms, closed_ms, size, record)
            VALUES ('a', 'post', 'ann', 'bob', 7, 0, 10, ''), ('b', 'post', 'ann', 'cy', 8, 0, 20, '')
            """);

        Assert.Equal(new ReportUsage(2, 30), database.Read(sql => new ReportTable(sql).MeasureOpen()));
        database.Transact(sql => new QueueTable(sql).Repair(appealed: []));
        Assert.Equal([new QueueEntry("post", 7, 0)], database.Read(sql => new QueueTable(sql).List(20)));
        database.Transact(sql => new ReportTable(sql).Close("a", nowMs: 9));
        Assert.Equal([new QueueEntry("post", 8, 0)], database.Read(sql => new QueueTable(sql).List(20)));
    }

    [Fact]
    public void Each_query_of_sizes_gives_a_key_and_its_bytes()
    {
        Need.Postgres();
        using var chats = prepared.OpenTables(ChatData.Tables.SharedSchema);
        using var messages = prepared.OpenTables(MessageData.Tables.SharedSchema);
        using var logs = prepared.OpenTables(LogData.Tables.SharedSchema);
        chats.Execute("INSERT INTO chat_message (owner, thread, number, record) VALUES ('ann', 't', 1, 'abc')");
        messages.Execute("INSERT INTO circle (id, home, kind, head, epoch, bytes) VALUES ('circle', 'home', 1, 0, 0, 0)");
        logs.Execute("INSERT INTO sync_summary (person, operations, bytes, id_sum) VALUES ('bob', 1, 5, '')");

        Assert.Equal([new KeySize("ann", 3)], chats.QueryAs<KeySize>($"{ChatData.Sizes} ORDER BY key", ""));
        Assert.Equal([new KeySize("circle", 0)], messages.QueryAs<KeySize>($"{MessageData.Sizes} ORDER BY key", ""));
        Assert.Equal([new KeySize("bob", 5)], logs.QueryAs<KeySize>($"{LogData.Sizes} ORDER BY key", ""));
    }

    private sealed record KeySize(string Key, long Bytes);
}
