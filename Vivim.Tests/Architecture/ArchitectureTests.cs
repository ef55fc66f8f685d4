using System.Text.Json.Nodes;
using Mono.Cecil;
using Vivim.Actors.Parts;
using Vivim.Gateway;
using Vivim.Protocol;
using static Vivim.Tests.Architecture.CompiledCode;

namespace Vivim.Tests.Architecture;

/// <summary>Checks what parts, services and deterministic cores may use, from the compiled code.</summary>
public sealed class ArchitectureTests
{
    private static readonly string[] Clocks =
    [
        "System.DateTime.get_Now", "System.DateTime.get_UtcNow", "System.DateTime.get_Today", "System.DateTimeOffset.get_Now",
        "System.DateTimeOffset.get_UtcNow", "System.TimeProvider", "System.Diagnostics.Stopwatch", "System.Threading.Timer",
        "System.Environment.get_TickCount", "System.Environment.get_TickCount64",
    ];

    private static readonly string[] Disks =
    [
        "System.IO.File", "System.IO.Directory", "System.IO.FileStream", "System.IO.FileInfo", "System.IO.DirectoryInfo",
        "Microsoft.Data.Sqlite",
    ];
    private static readonly string[] Chances = ["System.Random", "System.Security.Cryptography.RandomNumberGenerator", "System.Guid"];
    private static readonly string[] Floats = ["System.Single", "System.Double", "System.Decimal", "System.Half"];

    [Theory]
    [InlineData("Vivim.Protocol")]
    [InlineData("Vivim.Ledger")]
    [InlineData("Vivim.Client")]
    [InlineData("Vivim.Sync")]
    [InlineData("Vivim.Devices")]
    [InlineData("Vivim.Cli")]
    [InlineData("Vivim.Faults")]
    public void Nothing_that_runs_outside_a_node_knows_Akka(string project) =>
        Assert.DoesNotContain(Load(project).MainModule.AssemblyReferences, reference =>
            reference.Name.StartsWith("Akka", StringComparison.Ordinal));

    [Fact]
    public void The_client_library_brings_neither_a_database_nor_Akka()
    {
        var resolved = ListResolved("Vivim.Client");
        Assert.Contains(resolved, name => name.StartsWith("Grpc.Net.Client/", StringComparison.Ordinal));
        Assert.All(resolved, name => Assert.DoesNotMatch("(?i)sql|akka", name));
    }

    [Fact]
    public void The_device_library_brings_neither_PostgreSQL_nor_the_ledger_nor_Akka()
    {
        var resolved = ListResolved("Vivim.Devices");
        Assert.Contains(resolved, name => name.StartsWith("Vivim.Sqlite/", StringComparison.Ordinal));
        Assert.All(resolved, name => Assert.DoesNotMatch(@"(?i)npgsql|akka|Vivim\.(Ledger|Storage)", name));
    }

    /// <summary>
    /// Protocol and ledger are cores as a whole. Elsewhere a core says so by its name or an attribute, and all that it uses counts.
    /// </summary>
    [Fact]
    public void The_cores_touch_no_clock_disk_network_chance_or_actor()
    {
        string[] ofFiles = [.. new[] { "DurableFile", "FileStatus", "FolderEntries", "HeldFile", "RegularFile" }
            .Select(name => $"Vivim.Protocol.{name}")];
        var whole = Written("Vivim.Protocol", "Vivim.Ledger").Values.Where(t => !ofFiles.Contains(t.FullName) && t.Name != "SigningKey");
        var above = Written(Projects.Except(["Vivim.Protocol", "Vivim.Ledger"]));
        var cores = above.Values.Where(IsCore).SelectMany(core => Reach(core, type => Used(type, above)).Append(core)).Union(whole)
            .ToList();
        Assert.Empty(((string[])["ValidatorCore", "SyncCore", "EvidencePool", "FrameScanner"]).Except(cores.Select(type => type.Name)));

        string[] forbidden = [.. Clocks, .. Disks, .. ofFiles, .. Chances, "Akka", "System.Net", "Microsoft"];
        string[] addresses =
        [
            "System.Net.IPAddress", "System.Net.IPEndPoint", "System.Net.IPNetwork",
            "System.Net.Sockets.AddressFamily",
        ];
        var uses = cores.SelectMany(t => UsesOf(t, forbidden).Except(UsesOf(t, addresses))).ToList();
        Assert.True(uses.Count == 0, string.Join('\n', uses));

        static bool IsCore(TypeDefinition type) => type.Name.EndsWith("Core", StringComparison.Ordinal)
            || type.CustomAttributes.Any(attribute => attribute.AttributeType.Name == nameof(DeterministicAttribute));
    }

    [Fact]
    public void No_service_sees_the_ledger_or_the_host_and_each_reaches_the_chain_by_its_queries()
    {
        var faces = Written("Vivim.Gateway").Values
            .Where(t => t.Namespace.Split('.') is [_, _, not ("Node" or "Init" or "Clustering" or "Health" or "Metrics" or "Errors"), ..])
            .ToList();
        Assert.Contains(faces, t => t.Name == "ChainService");
        string[] insides = ["Vivim.Ledger.NodeLedger", "Vivim.Ledger.Storage.IChainReader", "Vivim.Storage", "Vivim.Gateway.Node"];
        Assert.Empty(faces.SelectMany(t => UsesOf(t, insides)));

        var chain = Written("Vivim.Chain");
        Assert.DoesNotContain(faces.SelectMany(t => Used(t, chain)), t => t.Namespace != $"{GetLayer(t)}.Queries" && !IsValue(t));
    }

    /// <summary>
    /// A part is all code under the namespace of an <see cref="INodePart"/>, less the parts within. The sample part counts too.
    /// </summary>
    [Fact]
    public void A_part_uses_only_the_interfaces_queries_and_values_of_another()
    {
        var types = Written([.. Projects, "Vivim.Tests"]);
        var parts = types.Values.Where(t => t.IsPublic || t.Name == "TallyPart")
            .Where(t => t.Interfaces.Any(i => i.InterfaceType.Name == nameof(INodePart))).Select(t => t.Namespace)
            // The agents' part hosts the extensions' agents, and lends them its runtime.
            .Except(["Vivim.Agents.Extending"]).ToList();
        var crossings = types.Values.Where(t => PartOf(t) is not null && !t.Name.EndsWith("Tests", StringComparison.Ordinal))
            .SelectMany(t => Used(t, types).Where(used => PartOf(used) is { } other && IsForeign(PartOf(t), other))).ToList();
        Assert.Contains(crossings, t => t.Name == "IChain");
        Assert.DoesNotContain(crossings, t => !t.IsInterface && t.Namespace != $"{PartOf(t)}.Queries" && !IsValue(t));

        // The agents are built from the AI part's tools, calls and ledgers, as from a library.
        static bool IsForeign(string? user, string part) => user != part && (user, part) is not ("Vivim.Agents", "Vivim.Agents.Ai");

        string? PartOf(TypeDefinition type) =>
            parts.Where(part => type.FullName.StartsWith($"{part}.", StringComparison.Ordinal)).MaxBy(part => part.Length);
    }

    /// <summary>Code that looked up its own dependencies would hide them. An extension's view is older than they are.</summary>
    [Fact]
    public void Of_the_agents_code_only_the_parts_look_up_offers() => Assert.Equal(
        ["AgentsPart", "AiPart", "ChatPart", "ExtensionNode", "ExtensionPart"],
        Written("Vivim.Agents").Values
            .Where(type => UsesOf(type, ["Vivim.Actors.Parts.Offers.Require", "Vivim.Actors.Parts.Offers.Find"]).Any())
            .Select(type => type.Name).Order());

    /// <summary>A call that took another way would escape the emergency stop and the audit.</summary>
    [Theory]
    [InlineData("Vivim.Agents.Ai.Providers.ProviderClient..ctor", "ModelGate")]
    [InlineData("Vivim.Agents.Ai.Providers.ProviderNetwork.To", "ModelGate ServerWatch")]
    [InlineData("Vivim.Agents.Ai.Calls.ModelGate.Admit", "AiBatches Attempt")]
    [InlineData("Vivim.Agents.Ai.Calls.ModelGate.AdmitPoll", "AiBatches")]
    [InlineData("Vivim.Agents.Ai.Calls.AiCalls.Run", "BudgetedChatClient OpenAiRoutes")]
    [InlineData("Vivim.Agents.Ai.Calls.AiCalls.Authenticate", "OpenAiRoutes")]
    public void Only_the_gate_leads_to_a_provider(string member, string users) => Assert.Equal(
        users.Split(' '),
        Written(Projects).Values.Where(type => Named(type).Contains(member)).Select(type => type.Name).Order());

    [Fact]
    public void No_code_that_prompts_a_model_has_a_connection_of_its_own()
    {
        string[] connections = ["System.Net.Http.HttpClient", "System.Net.Http.HttpMessageInvoker", "System.Net.Sockets.Socket"];
        var mcp = Written("Vivim.Gateway").Values.Where(t => t.FullName.StartsWith("Vivim.Gateway.Mcp.", StringComparison.Ordinal));
        var users = Written("Vivim.Agents").Values.Concat(mcp).Where(t => UsesOf(t, connections).Any());

        // The webhook reaches only the URL of the settings, and no model. Tool servers are reached through ProviderNetwork.
        Assert.Equal(
            ["IncidentWebhook", "ModelGate", "ProviderClient", "ProviderNetwork", "ServerSession", "ServerWatch"],
            users.Select(type => type.Name).Order());
    }

    [Fact]
    public void The_host_knows_no_part()
    {
        string[] parts = [.. Wing.ListAll().Select(wing => wing.Part.GetType().Namespace!)];
        var host = Types("Vivim.Gateway").Where(type => type.Namespace == "Vivim.Gateway.Node");

        Assert.Empty(host.SelectMany(type => UsesOf(type, parts)));
    }

    /// <summary>An oracle that calls the tested code would share its bugs. So the oracle shares only the encodings.</summary>
    [Fact]
    public void The_oracle_runs_none_of_the_engines_code()
    {
        string[] engine =
        [
            "Vivim.Chain", "Vivim.Ledger", "Vivim.Protocol.Consensus.ValidatorSet", "Vivim.Protocol.Consensus.ProposerRotation",
            "Vivim.Protocol.Merkle",
            "Vivim.Simulator.Nodes", "Vivim.Simulator.Storage", "Vivim.Simulator.Byzantine",
        ];
        var oracle = Types("Vivim.Simulator").Where(t => t.Namespace == "Vivim.Simulator.Oracle").ToList();
        Assert.Superset(
            new HashSet<string>(["SafetyOracle", "ChainOfRecord", "SignerPromise", "Auditor", "MemberSchedule"]),
            oracle.Select(t => t.Name).ToHashSet());
        Assert.Empty(oracle.SelectMany(t => UsesOf(t, engine)));
    }

    [Fact]
    public void A_simulation_knows_no_time_and_no_chance_but_its_own()
    {
        string[] runners = ["SeedRunner", "Shrinker", "MutantRunner", "SimulatorCommand", "ProgressBar", "Program"];
        var simulation = Types("Vivim.Simulator")
            .Where(t => t.Namespace.StartsWith("Vivim.Simulator", StringComparison.Ordinal) && !runners.Contains(t.Name)).ToList();
        Assert.Contains(simulation, t => t.Name == "Simulation");
        string[] forbidden = [.. Clocks, .. Disks, .. Chances, "System.Threading.Tasks.Parallel", "System.HashCode", "Akka"];
        Assert.Empty(simulation.SelectMany(t => UsesOf(t, forbidden)));
    }

    [Fact]
    public void Execution_has_no_floating_point() =>
        Assert.Empty(Types("Vivim.Ledger").Where(t => t.Namespace.StartsWith("Vivim.Ledger.Execution", StringComparison.Ordinal))
            .SelectMany(t => UsesOf(t, Floats)));

    /// <summary>A command that wrote past the terminal could print what a node sends as it is.</summary>
    [Fact]
    public void Nothing_is_printed_past_the_place_that_makes_it_printable()
    {
        string[] outputs =
        [
            "System.Console", "System.IO.TextWriter", "Spectre.Console.AnsiConsole", "Spectre.Console.IAnsiConsole",
            "Spectre.Console.AnsiConsoleExtensions", "Spectre.Console.Markup",
        ];
        string[] places =
        [
            "Terminal", "Page", "PrintableWriter", "StandardWriter", "ProgressBars", "VivimCommand", "OpenCommandLine", "Program",
            "GroupedHelp", "UserInput",
        ];
        var commands = Types("Vivim.Cli").Where(t => !places.Contains(t.Name)).ToList();
        Assert.Contains(commands, t => t.FullName == "Vivim.Cli.Commands.Inspecting.EventsCommand");
        Assert.Empty(commands.SelectMany(t => UsesOf(t, outputs)));

        var node = Types("Vivim.Gateway").Where(t => t.Name != "NodeConsole").ToList();
        Assert.Contains(node, t => t.Name == "GatewayHost");
        Assert.Empty(node.SelectMany(t => UsesOf(t, ["System.Console"])));
    }

    /// <summary>Whoever reads a file in another way reads a device until the memory ends, or hangs on a pipe.</summary>
    [Fact]
    public void Every_file_is_read_as_a_regular_file_up_to_a_limit()
    {
        string[] readers =
        [
            .. ((string[])
            [
                "ReadAllBytes", "ReadAllText", "ReadAllLines", "ReadLines", "ReadAllBytesAsync", "ReadAllTextAsync", "ReadAllLinesAsync",
                "ReadLinesAsync", "Open", "OpenRead", "OpenText", "OpenHandle",
            ])
                .SelectMany(method => (string[])[$"System.IO.File.{method}", $"System.IO.FileInfo.{method}"]),
            "System.Security.Cryptography.X509Certificates.X509CertificateLoader.LoadCertificateFromFile",
            "System.Security.Cryptography.X509Certificates.X509CertificateLoader.LoadPkcs12FromFile",
            "System.Security.Cryptography.X509Certificates.X509Certificate2.CreateFromPemFile",
        ];
        var projects = Projects.Except(["Vivim.Simulator", "Vivim.Faults"]);
        Assert.NotEmpty(UsesOf(Types("Vivim.Protocol").Single(t => t.FullName == "Vivim.Protocol.RegularFile"), readers));
        Assert.Empty(projects.SelectMany(Types).Where(t => t.FullName != "Vivim.Protocol.RegularFile").SelectMany(t => UsesOf(t, readers)));
    }

    [Fact]
    public void The_scan_finds_what_it_looks_for()
    {
        using var tests = AssemblyDefinition.ReadAssembly(typeof(ArchitectureTests).Assembly.Location);
        var offender = tests.MainModule.GetType(typeof(Offender).FullName!.Replace('+', '/'));
        var found = UsesOf(offender, [.. Clocks, .. Disks, .. Chances, .. Floats]).Select(use => use.Split(" uses ")[1]).ToHashSet();
        Assert.Superset(
            new HashSet<string>(
            [
                "System.DateTime.get_UtcNow", "System.Double", "System.Environment.get_TickCount64", "System.Guid", "System.IO.File",
                "System.Random",
            ]),
            found);
    }

    /// <summary>xunit calls only <c>DisposeAsync</c> of a class that has both. That of Akka's TestKit does the work of both.</summary>
    [Fact]
    public void No_test_or_fixture_has_a_Dispose_that_never_runs() =>
        Assert.DoesNotContain(typeof(ArchitectureTests).Assembly.GetTypes(), type =>
            type.IsAssignableTo(typeof(IAsyncLifetime)) && type.IsAssignableTo(typeof(IDisposable))
            && !type.IsAssignableTo(typeof(Akka.TestKit.Xunit.TestKit)));

    [Fact]
    public void Messages_are_sealed() =>
        Assert.DoesNotContain(Reflected("Vivim.Actors", "Vivim.Chain", "Vivim.Social", "Vivim.Agents"), t =>
            t is { IsClass: true, IsAbstract: false, IsSealed: false } && t.GetMethod("<Clone>$") is not null);

    /// <summary>Lists all packages and projects that a project brings, as <c>NAME/VERSION</c>.</summary>
    private static List<string> ListResolved(string project)
    {
        var assets = File.ReadAllText(Repository.PathOf("artifacts", "obj", project, "project.assets.json"));
        return [.. JsonNode.Parse(assets)!["libraries"]!.AsObject().Select(library => library.Key)];
    }

    private static bool IsValue(TypeDefinition type) =>
        type.IsEnum || (type.Methods.Any(method => method.Name == "PrintMembers") && !UsesOf(type, ["Akka"]).Any());

    /// <summary>Does all that is forbidden, each in another way.</summary>
    private sealed class Offender
    {
        public static async Task<bool> Now()
        {
            await Task.Yield();
            return DateTime.UtcNow.Ticks > Environment.TickCount64;
        }

        public static Func<bool> Chance { get; } = () => new List<Random>().Count > 0;

        public static int Half(int x) => (int)(x * 0.5);

        public static IEnumerable<bool> Files()
        {
            yield return File.Exists("x");
            yield return Guid.NewGuid() == default;
        }
    }
}
