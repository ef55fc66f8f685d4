using System.CommandLine;
using System.Reflection;
using System.Runtime.Loader;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Releases;

/// <summary>The commands, flags, settings and metrics of the latest release remain. Its own programs list them.</summary>
[SystemTest(SystemPart.Release)]
public sealed class ReleasedInterfaceTests : IDisposable
{
    private readonly NodeFiles files = new();

    public void Dispose() => files.Dispose();

    [ReleaseFact]
    public void The_command_line_keeps_its_commands_and_flags_and_requires_no_more()
    {
        var released = CreateRoot(new ReleaseContext().LoadFromAssemblyPath(Release.Latest.Cli));

        Assert.Contains(released.Subcommands, command => command.Name == "circle");
        Assert.Empty(CommandCompatibility.FindBreaks(released, CreateRoot(typeof(VivimCommand).Assembly), "vivim"));
    }

    [ReleaseFact]
    public async Task The_node_keeps_its_commands_and_flags()
    {
        await AssertListsAsync("--help", "--grpc-port");
        await AssertListsAsync("init --help", "--keys-only");
        await AssertListsAsync("config --help", "check");
        await AssertListsAsync("config show --help", "--given");

        async Task AssertListsAsync(string command, string example)
        {
            var released = ListEntries(await RunAsync(Release.Latest.Gateway, command.Split(' ')));
            Assert.Contains(example, released);
            Assert.Empty(released.Except(ListEntries(await RunAsync(NodeProcess.Assembly, command.Split(' ')))));
        }

        static List<string> ListEntries(IEnumerable<string> help) =>
            [.. help.SkipWhile(line => line != "Options:").Select(line => line.TrimStart().Split(' ')[0])];
    }

    [ReleaseFact]
    public async Task The_node_keeps_its_settings_and_accepts_their_released_values()
    {
        var released = await RunAsync(Release.Latest.Gateway, "config", "show");
        var current = await RunAsync(NodeProcess.Assembly, "config", "show", "--config", Release.Latest.Settings);

        Assert.Contains("vivim.agents.moderation.level", released.Select(GetKey));
        Assert.Empty(released.Select(GetKey).Except(current.Select(GetKey)));

        static string GetKey(string line) => line.Split(' ')[0];
    }

    [ReleaseFact]
    public void The_node_keeps_its_metrics()
    {
        var released = MetricNames.ReadDeclared(Release.Latest.Gateway);

        Assert.Superset(new HashSet<string> { "vivim.mining.hashes", "vivim.calls" }, released.ToHashSet());
        Assert.Empty(released.Except(MetricNames.ReadDeclared(NodeProcess.Assembly)));
    }

    private Command CreateRoot(Assembly cli)
    {
        var keys = Activator.CreateInstance(cli.GetType(typeof(KeyStore).FullName!)!, files.PathOf("keys"));
        var type = cli.GetType(typeof(VivimCommand).FullName!)!;
        var program = Activator.CreateInstance(type, keys, TextWriter.Null, TextWriter.Null, CancellationToken.None);
        var root = type.GetProperty(nameof(VivimCommand.Root), BindingFlags.Instance | BindingFlags.NonPublic)!;
        return (Command)root.GetValue(program)!;
    }

    private async Task<IReadOnlyList<string>> RunAsync(string gateway, params string[] arguments)
    {
        await using var process = NodeProcess.Launch(new NodeStart(files) { Assembly = gateway, Arguments = arguments });
        var exit = await process.ExitAsync();
        Assert.True(exit.Code == 0, exit.Error);
        return process.Output;
    }

    /// <summary>Loads the release's own assemblies. It shares the others, so that both trees have one type.</summary>
    private sealed class ReleaseContext : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) =>
            assemblyName.Name!.StartsWith("Vivim.", StringComparison.Ordinal)
                ? LoadFromAssemblyPath(Path.Combine(Path.GetDirectoryName(Release.Latest.Cli)!, $"{assemblyName.Name}.dll"))
                : null;
    }
}
