using Vivim.Storage.Postgres;
using Vivim.Storage.Schemas;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>A dump from before an upgrade resets the versions of its tables, and leaves newer tables in place.</summary>
[SystemTest(SystemPart.Cluster)]
public sealed class OlderDumpTests(PreparedNetwork prepared) : IClassFixture<PreparedNetwork>
{
    private static readonly List<SharedSchema> Schemas =
        [.. TestSettings.Parts.SelectMany(part => part.Declaration.SharedSchemas)];

    [PostgresFact]
    public async Task Every_part_migrates_again_after_a_dump_of_any_older_version_is_restored()
    {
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
