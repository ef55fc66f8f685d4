using System.Text.RegularExpressions;
using Vivim.Gateway.Clustering;
using Vivim.Storage.Schemas;

namespace Vivim.Tests.Gateway.Clustering;

/// <summary>An additive migration runs under live traffic, and nodes of the former release go on with its tables.</summary>
public sealed class AdditiveMigrationTests
{
    private const string NewTable = @"^CREATE TABLE (?:IF NOT EXISTS )?(?<table>\w+) ?\(";
    private const string NewIndex = @"^CREATE (?:UNIQUE )?INDEX (?:IF NOT EXISTS )?\w+ ON (?<table>\w+)";
    private const string Leftover = @"^DROP TABLE IF EXISTS (?<table>\w+)$";
    private const string NewRows = @"^INSERT INTO (?<table>\w+)";

    /// <summary>A constant default rewrites no row.</summary>
    private const string NewColumn = @"^ALTER TABLE \w+ ADD COLUMN (IF NOT EXISTS )?\w+ (TEXT|INTEGER|BIGINT|BYTEA|BOOLEAN|REAL)"
        + @"(( NOT NULL)? DEFAULT (-?\d+|'[^']*'|TRUE|FALSE))?$";

    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.ExplicitCapture;

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    [Fact]
    public void Migrations_that_are_marked_additive_only_add()
    {
        var schemas = TestSettings.Parts.SelectMany(part => part.Declaration.SharedSchemas)
            .Concat([NodeRegistry.Schema, UpgradeGate.Schema]);

        Assert.Empty(schemas.SelectMany(shared => ListViolations(shared.Schema)));
    }

    [Theory]
    [InlineData("CREATE TABLE b (n INTEGER); CREATE UNIQUE INDEX i ON b (n)", true)]
    [InlineData("DROP TABLE IF EXISTS b; CREATE TABLE b (n INTEGER)", true)]
    [InlineData("DROP TABLE IF EXISTS a; CREATE TABLE a (n INTEGER)", false)]
    [InlineData(NextBuild.MigrationSql, true)]
    [InlineData("ALTER TABLE a ADD COLUMN m INTEGER NOT NULL", false)]
    [InlineData("ALTER TABLE a ADD COLUMN m REAL DEFAULT random()", false)]
    [InlineData("ALTER TABLE a ADD COLUMN m TEXT, DROP COLUMN n", false)]
    [InlineData("CREATE TABLE IF NOT EXISTS a (n INTEGER); CREATE INDEX i ON a (n)", false)]
    [InlineData("CREATE TABLE b (n INTEGER REFERENCES a)", false)]
    [InlineData("UPDATE a SET n = 1", false)]
    public void The_check_tells_what_would_break_or_block_an_old_node(string sql, bool isAdditive)
    {
        var schema = new Schema(new Migration(1, "CREATE TABLE a (n INTEGER)"), new Migration(2, sql) { IsAdditive = true });

        Assert.Equal(isAdditive, !ListViolations(schema).Any());
    }

    private static IEnumerable<string> ListViolations(Schema schema)
    {
        HashSet<string> earlier = [""];
        foreach (var migration in schema.Migrations)
        {
            var statements = Regex.Replace(migration.PostgresSql, @"(\s|--.*)+", " ", Options, Limit)
                .Split(';', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
            var created = statements.Select(statement => FindTable(statement, NewTable)).Where(earlier.Add).ToHashSet();
            if (!migration.IsAdditive) continue;
            foreach (var statement in statements.Where(statement => !OnlyAdds(statement, created))) yield return statement;
        }
    }

    private static bool OnlyAdds(string statement, HashSet<string> created)
    {
        string[] forms = [NewTable, NewIndex, NewRows, Leftover];
        var references = Regex.Matches(statement, @"REFERENCES (?<table>\w+)", Options, Limit);
        if (references.Any(match => !created.Contains(match.Groups["table"].Value))) return false;
        return forms.Any(form => created.Contains(FindTable(statement, form)))
            || Regex.IsMatch(statement, NewColumn, Options, Limit);
    }

    private static string FindTable(string statement, string form) =>
        Regex.Match(statement, form, Options, Limit).Groups["table"].Value;
}
