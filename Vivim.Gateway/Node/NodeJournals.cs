using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Configuration;
using Akka.Persistence;
using Akka.Persistence.Sql;
using Akka.Persistence.Sql.Config;
using LinqToDB;
using LinqToDB.DataProvider.PostgreSQL;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Actors.Stores;
using Vivim.Actors.Telemetry;
using Vivim.Actors.Workers;
using Vivim.Storage.Sqlite;

namespace Vivim.Gateway.Node;

/// <summary>Where a node's journals are: its own files, or the database of its cluster.</summary>
internal abstract class NodeJournals : IDisposable
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);

    // A connection to each file keeps its log in place, so that a log which is gone was taken away.
    private readonly List<IDisposable> journals = [];

    /// <summary>The groups of persistent actors that have a journal each.</summary>
    public static IReadOnlyList<string> GroupsOf(IEnumerable<INodePart> parts) =>
        [.. parts.SelectMany(part => part.Declaration.Journals), WorkerActor.JournalGroup];

    /// <summary>Nothing is opened before a journal is asked for.</summary>
    public static NodeJournals Open(DatabaseSettings settings, NodeFolder folder) =>
        settings is DatabaseSettings.PostgreSql shared ? new Shared(shared) : new Files(folder);

    /// <inheritdoc cref="Open(DatabaseSettings, NodeFolder)"/>
    public static NodeJournals Open(DatabaseSettings.PostgreSql shared) => new Shared(shared);

    /// <summary>
    /// Configures the journal for one group of persistent actors: its own storage, the settings in akka.conf, and the plugin's defaults for
    /// the rest.
    /// </summary>
    public Config Journal(string group, Config own) => PlaceOf(group)
        .WithFallback(own.GetConfig("vivim-journal-defaults"))
        .WithFallback(SqlPersistence.DefaultConfiguration.GetConfig("akka.persistence.journal.sql"))
        .Root.AtKey(group).Root.AtKey("vivim-journals");

    /// <summary>Makes the journals use a node's pools, so that they follow the primary.</summary>
    public static ActorSystemSetup UsePools(ActorSystemSetup setup, DatabasePools pools, IEnumerable<INodePart> parts)
    {
        var byGroup = GroupsOf(parts).ToDictionary(group => group, group => pools.Get(Shared.GetPool(group)));
        var provider = PostgreSQLTools.GetDataProvider(PostgreSQLVersion.v15);
        var options = new MultiDataOptionsSetup();
        foreach (var (group, pool) in byGroup)
        {
            options.AddDataOptions(
                group, new DataOptions().UseProvider(provider.Name).UseConnectionFactory(provider, _ => pool.Create()));
        }

        return setup.And(options).And(new JournalPoolsSetup(byGroup));
    }

    /// <summary>Starts a journal with an empty recovery, and returns whether that has succeeded.</summary>
    public static async Task<bool> Start(ActorSystem system, string group, CancellationToken cancellation)
    {
        var journal = Persistence.Instance.Apply(system).JournalFor($"vivim-journals.{group}");
        try
        {
            var answer = await journal.Ask<object>(sender => new ReplayMessages(0, 0, 0, "init", sender), StartTimeout, cancellation);
            return answer is RecoverySuccess;
        }
        catch (AskTimeoutException)
        {
            return false;
        }
    }

    public void Dispose() => journals.ForEach(journal => journal.Dispose());

    protected abstract Config PlaceOf(string group);

    private static string Quoted(string text) =>
        $"\"{text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    /// <summary>A file for each journal: SQLite has one writer per file, and a second one would have to wait for it.</summary>
    private sealed class Files(NodeFolder folder) : NodeJournals
    {
        protected override Config PlaceOf(string group)
        {
            var file = folder.PathOf(SqliteJournal.FileOf(group));
            // The plugin opens the file itself, so the file's properties must be set first: the write-ahead log and the space for
            // checksums.
            journals.Add(SqliteDatabase.OpenWriter(file, SqliteJournal.Schema));
            // An actor whose journal cannot be read would be tried again and again, and say why to nobody.
            PageScrub.Require(file);
            return ConfigurationFactory.ParseString($"""
                provider-name = "SQLite.MS"
                connection-string = {Quoted(SqliteDatabase.ConnectionString(file, isPooled: true))}
                held-file = {Quoted(file)}
                # More writers would only wait for each other.
                parallelism = 1
                """);
        }
    }

    /// <summary>Tables for each journal.</summary>
    private sealed class Shared(DatabaseSettings.PostgreSql settings) : NodeJournals
    {
        protected override Config PlaceOf(string group) => ConfigurationFactory.ParseString($"""
            provider-name = "PostgreSQL.15"
            connection-string = {Quoted(settings.GetConnectionString(GetPool(group)))}
            plugin-id = "{group}"
            use-clone-connection = false
            # Without a primary, calls fail at once anyway. An open breaker would only delay the recovery.
            circuit-breaker.max-failures = {int.MaxValue}
            # The plugin records a process as the writer, so an actor that moves away and back would look like two alternating writers. A
            # stale writer is kept out because the tables only grow.
            replay-filter.mode = off
            default {'{'}
              journal.table-name = "{group}_journal"
              metadata.table-name = "{group}_journal_metadata"
              tag.table-name = "{group}_journal_tags"
            {'}'}
            """);

        public static ConnectionPool GetPool(string group) =>
            group == "consensus" ? ConnectionPool.Consensus : ConnectionPool.General;
    }
}
