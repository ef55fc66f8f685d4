using Akka.Configuration;
using Microsoft.Extensions.Logging.Abstractions;
using Vivim.Actors.Parts;
using Vivim.Actors.Settings;
using Vivim.Gateway;
using Vivim.Gateway.Configuration;
using Vivim.Gateway.Node;

namespace Vivim.Tests.Gateway;

/// <summary>Settings as hocon/vivim.conf has them, but without backups, and for what is given.</summary>
internal static class TestSettings
{
    /// <summary>
    /// For tests that count proposals. On a busy machine a lone validator may miss the default timeout of 1 s,
    /// and then proposes the same transactions again in the next round.
    /// </summary>
    public const string OneRoundPerHeight = "consensus.timeout-propose = 30s";

    public static string ReferenceFile { get; } = Path.Combine(AppContext.BaseDirectory, "hocon", "vivim.conf");

    /// <summary>The parts that a node ships with.</summary>
    public static IReadOnlyList<INodePart> Parts { get; } = [.. Wing.ListAll().Select(wing => wing.Part)];

    public static IReadOnlyDictionary<string, string> NoVariables { get; } = new Dictionary<string, string>();

    public static NodeSettings Of(params IEnumerable<(string Key, string Value)> changed) => Of(Parts, changed);

    public static NodeSettings Of(IReadOnlyList<INodePart> parts, IEnumerable<(string Key, string Value)> changed)
    {
        var given = changed.ToDictionary();

        // A node in the test's process has no place beside its data folder. Nodes in processes of their own keep the default.
        given.TryAdd("workers.backup.directory", "");

        // A test that breaks something on purpose wants no repair. Nodes in processes of their own keep these defaults too.
        given.TryAdd("agents.network-health.autostart", "off");
        given.TryAdd("agents.moderation.autostart", "off");
        return NodeSettings.Read(parts, file: null, NoVariables, given);
    }

    /// <summary>The actor system's configuration of a node on its own, with its journals in a folder.</summary>
    public static Config Akka(DirectoryInfo folder, string logLevel) => Akka(folder, logLevel, static cluster => cluster);

    /// <summary>That of a node of a cluster, which listens on a free loopback port.</summary>
    public static Config AkkaOfMember(DirectoryInfo folder, string logLevel) =>
        Akka(folder, logLevel, static cluster => cluster with { Name = "member" });

    private static Config Akka(DirectoryInfo folder, string logLevel, Func<ClusterSettings, ClusterSettings> place)
    {
        var settings = Of(("data", folder.FullName));
        using var locked = NodeFolder.Open(folder.FullName, []);
        using var database = NodeJournals.Open(settings.Database, locked);
        return AkkaConfiguration.Of(logLevel, place(settings.Cluster), database, Parts);
    }

    public static PartContext CreateContext(NodeSettings settings) => new(TimeProvider.System, NullLoggerFactory.Instance)
    {
        Settings = settings.Reader,
        Cluster = settings.Cluster,
        Database = settings.Database,
        MaxBusyLoops = settings.MaxBusyLoops,
        Stopping = CancellationToken.None,
    };
}
