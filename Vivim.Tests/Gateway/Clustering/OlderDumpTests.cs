using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A dump from before an upgrade resets the versions of its tables, and leaves newer tables in place.</summary>
[SystemTest(SystemPart.Cluster)]
public sealed class OlderDumpTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private static readonly List<SharedSchema> Schemas =
        [.. TestSettings.Parts.SelectMany(part => part.Declaration.SharedSchemas)];

    [Fact]
    public async Task Every_part_migrates_again_after_a_dump_of_any_older_version_is_restored()
    {
        Need.Postgres();
        var latest = Schemas.Max(shared => shared.Schema.Version);
        for (var version = 1; version < latest; version++)
        {
            await prepared.Server.QueryAsync("DROP SCHEMA public CASCADE; CREATE SCHEMA public", default);
            MigrateTo(version);
            await prepared.Server.DumpAsync("older.sql", without: ["signer"], default);
            MigrateTo(latest);
            var expected = await DescribeTablesAsync();
            await prepared.Server.RestoreAsync("older.sql", default);

            MigrateTo(latest);

            Assert.Equal(expected, await DescribeTablesAsync());
        }
    }

    [Fact]
    public async Task No_later_segment_or_checkpoint_applies_to_the_logs_of_an_older_dump()
    {
        Need.Postgres();
        var latest = Schemas.Max(shared => shared.Schema.Version);
        await prepared.Server.QueryAsync("DROP SCHEMA public CASCADE; CREATE SCHEMA public", default);
        MigrateTo(1);
        await prepared.Server.DumpAsync("older.sql", without: ["signer"], default);
        MigrateTo(latest);
        await prepared.Server.QueryAsync(
            """
            INSERT INTO agent_segment VALUES (8, 9, 0, '', ''); INSERT INTO agent_baseline VALUES (0, 7, '');
            INSERT INTO sync_checkpoint VALUES ('person', '')
            """,
            default);
        await prepared.Server.RestoreAsync("older.sql", default);

        MigrateTo(latest);

        Assert.Empty(await prepared.Server.QueryAsync(
            "SELECT 'segment' FROM agent_segment UNION SELECT 'baseline' FROM agent_baseline UNION SELECT person FROM sync_checkpoint",
            default));
    }

    private void MigrateTo(int version)
    {
        foreach (var shared in Schemas)
        {
            var schema = new Schema([.. shared.Schema.Migrations.Take(version)]);
            prepared.OpenTables(shared with { Schema = schema }).Dispose();
        }
    }

    private Task<IReadOnlyList<string>> DescribeTablesAsync() => prepared.Server.QueryAsync(
        """
        SELECT table_name || '.' || column_name FROM information_schema.columns WHERE table_schema = 'public'
        UNION SELECT indexname FROM pg_indexes WHERE schemaname = 'public' ORDER BY 1
        """,
        default);
}
