using System.CommandLine;
using System.Text.Json;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Cli.Output;
using Vivim.Protocol.Decisions;
using Vivim.Tests.Agents.Archive;
using Vivim.Tests.Protocol;

namespace Vivim.Tests.Cli;

/// <summary>
/// Whatever a node answers, no command prints what a terminal obeys, feigns a line or ends by an exception that nobody catches.
/// </summary>
public sealed class HostileNodeTests : IDisposable
{
    private const string Address = "akka.tcp://vivim@127.0.0.1:4053";
    private const string Cid = "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e";
    private const string CodeFile = "CODE-FILE";
    private const string CheckpointFile = "CHECKPOINT-FILE";
    private const string ExportFolder = "EXPORT-FOLDER";
    private const string SegmentFolder = "SEGMENT-FOLDER";
    private const string SegmentFile = "SEGMENT-FILE";
    private const string Id = "0101010101010101010101010101010101010101010101010101010101010101";
    private const string Peer = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";

    /// <summary>Some commands go on asking, as they should, and are stopped.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(5);

    /// <summary>For those that end by themselves.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>Those that ask no node.</summary>
    private static readonly string[] Local =
    [
        "backup export-keys", "backup restore-keys", "audit show",
        "key new", "key show", "key list", "backup list", "backup verify", "backup restore", "proof verify", "demo", "completion bash",
        "completion zsh", "genesis init", "genesis add-validator", "genesis build", "genesis sign", "genesis check",
        "node", "config", "mcp stdio",
        "draft set", "draft show", "draft list", "draft remove", "list add", "list remove", "list show", "bookmark list",
        "bookmark remove", "sync status", "sync conflicts", "account import", "messages outbox", "messages cancel",
    ];

    /// <summary>Every other command, with what it needs.</summary>
    private static readonly Dictionary<string, string[]> Arguments = new()
    {
        ["id register"] = [],
        ["id invite"] = [Examples.Bob.KeyDid.ToString()],
        ["id show"] = [Examples.Bob.Did.ToString()],
        ["id rotate"] = ["rotated"],
        ["id undo"] = ["undone", "--recovery", CodeFile],
        ["id recover"] = ["recovered", "--recovery", CodeFile],
        ["id history"] = [Examples.Bob.Did.ToString()],
        ["id devices"] = [],
        ["id confirm"] = [],
        ["id set-endpoints"] = ["a=b:c"],
        ["device add"] = ["phone", "--for", Examples.Bob.Did.ToString()],
        ["device approve"] = ["phone", "device:" + new string('A', 128), "--allow", "follow"],
        ["device list"] = [],
        ["device remove"] = ["phone"],
        ["follow"] = [Examples.Bob.Did.ToString()],
        ["unfollow"] = [Examples.Bob.Did.ToString()],
        ["following"] = ["Bob Marrow"],
        ["followers"] = [Examples.Bob.KeyDid.ToString()],
        ["post"] = ["hello"],
        ["edit"] = [Id, "hello"],
        ["delete"] = [Id],
        ["react"] = [Id],
        ["repost"] = [Id],
        ["replies limit"] = [Id, "nobody"],
        ["replies hide"] = [Id],
        ["replies unhide"] = [Id],
        ["feed"] = [],
        ["thread"] = [Id],
        ["search"] = ["word"],
        ["message"] = [Examples.Bob.Did.ToString(), "hello"],
        ["messages requests"] = [],
        ["messages accept"] = [Examples.Bob.Did.ToString()],
        ["messages decline"] = [Examples.Bob.Did.ToString()],
        ["messages edit"] = [Id, "hello"],
        ["messages delete"] = [Id],
        ["messages report"] = ["spam", Id, "--yes"],
        ["messages react"] = [Id],
        ["messages save"] = [Id, "-o", "unused"],
        ["messages restore"] = ["--recovery", CodeFile],
        ["messages move"] = [],
        ["bookmark add"] = [Id[..8]],
        ["unread"] = [],
        ["sync compact"] = [],
        ["takedown add"] = [Id, "--reason", "r"],
        ["takedown list"] = [],
        ["takedown lift"] = [Id],
        ["takedown purge"] = [Id],
        ["takedown reject-appeal"] = [Id, "--reason", "r"],
        ["takedown mine"] = [],
        ["takedown appeal"] = [Id, "--reason", "r"],
        ["moderation queue"] = [],
        ["moderation dismiss"] = ["ab"],
        ["account export"] = [ExportFolder],
        ["account delete"] = ["--yes"],
        ["chat ask"] = ["hello"],
        ["chat list"] = [],
        ["chat show"] = [],
        ["chat delete"] = ["last"],
        ["chat approve"] = ["--yes"],
        ["chat decline"] = [],
        ["chat poll"] = [Examples.Bob.Did.ToString(), "Tea?", "yes", "no"],
        ["chat vote"] = [Id, "1"],
        ["chat share"] = ["thread:last", "family"],
        ["chat share-call"] = [Examples.Bob.Did.ToString(), "--yes"],
        ["chat summarize"] = [Examples.Bob.Did.ToString(), "--yes"],
        ["chat answer"] = [Examples.Bob.Did.ToString(), "why?", "--yes"],
        ["chat translate"] = [Examples.Bob.Did.ToString(), "de", "--yes"],
        ["chat config"] = [],
        ["chat budget"] = [Examples.Bob.Did.ToString(), "0.50"],
        ["circle create"] = ["family"],
        ["circle invite"] = ["family", Examples.Bob.Did.ToString()],
        ["circle join"] = ["family"],
        ["circle leave"] = ["family"],
        ["circle remove"] = ["family", Examples.Bob.Did.ToString()],
        ["circle role"] = ["family", Examples.Bob.Did.ToString(), "admin"],
        ["circle rename"] = ["family", "kin"],
        ["circle move"] = ["family"],
        ["circle list"] = [],
        ["circle show"] = ["family"],
        ["people"] = ["bob"],
        ["token"] = [],
        ["resident invite"] = [],
        ["resident invitations"] = [],
        ["resident revoke"] = ["ID"],
        ["resident list"] = [],
        ["resident add"] = ["me"],
        ["resident remove"] = ["me", "--reason", "spam"],
        ["resident totals"] = [],
        ["resident terms"] = [],
        ["resident join"] = ["LINK"],
        ["resident status"] = [],
        ["operator admit"] = ["CODE"],
        ["operator list"] = [],
        ["operator revoke"] = ["CODE"],
        ["notifications"] = [],
        ["why"] = [Id],
        ["profile set"] = ["Bob"],
        ["profile show"] = [Examples.Bob.Did.ToString()],
        ["friend list"] = [Examples.Bob.Did.ToString()],
        ["friend request"] = [Examples.Bob.Did.ToString()],
        ["friend accept"] = [Examples.Bob.Did.ToString()],
        ["friend decline"] = [Examples.Bob.Did.ToString()],
        ["friend end"] = [Examples.Bob.Did.ToString()],
        ["friend show"] = [Examples.Bob.Did.ToString()],
        ["mute"] = [Examples.Bob.Did.ToString()],
        ["follow-tag"] = ["cats"],
        ["mute-word"] = ["spoiler"],
        ["preferences list"] = [],
        ["preferences notify"] = ["reply", "off"],
        ["preferences push"] = ["call", "off"],
        ["preferences label"] = ["spam", "warn"],
        ["report"] = [Id, "spam"],
        ["label"] = [Id, "spam", "--reason", "ads"],
        ["appeal"] = [Id, Examples.Bob.Did.ToString(), "spam", "--reason", "no"],
        ["anchor"] = ["files", Repository.PathOf("LICENSE")],
        ["proof post"] = [Id],
        ["proof anchor"] = [Id, Repository.PathOf("LICENSE"), "--item", Repository.PathOf("LICENSE")],
        ["content put"] = [Repository.PathOf("LICENSE")],
        ["content get"] = [Cid, "-o", Path.Combine(Path.GetTempPath(), $"vivim-{Guid.NewGuid():n}")],
        ["content verify"] = [Cid],
        ["content pin"] = [Cid],
        ["content unpin"] = [Cid],
        ["content uploads"] = [],
        ["content abort"] = ["0123"],
        ["content pins"] = ["--limit", "10"],
        ["status"] = [],
        ["events"] = ["--author", Examples.Bob.KeyDid.ToString()],
        ["tx show"] = [Id],
        ["block show"] = ["0"],
        ["pool senders"] = [],
        ["reputation show"] = [Examples.Bob.Did.ToString()],
        ["reputation explain"] = [Examples.Bob.Did.ToString()],
        ["reputation rings"] = [],
        ["pool drop"] = [Examples.Bob.Did.ToString()],
        ["peers list"] = [],
        ["peers show"] = [Peer],
        ["peers connect"] = [$"/ip4/192.0.2.1/tcp/4001/p2p/{Peer}"],
        ["peers disconnect"] = [Peer],
        ["peers ban"] = [Peer],
        ["peers unban"] = [Peer],
        ["peers why"] = [Peer],
        ["net doctor"] = [],
        ["validators list"] = [],
        ["validators propose"] = ["--validator", Examples.Bob.KeyDid.ToString(), "--power", "1"],
        ["validators approve"] = [Examples.Bob.KeyDid.ToString(), Id],
        ["validators activate-rules"] = ["2", "--height", "100"],
        ["cluster show"] = [],
        ["cluster status"] = [],
        ["cluster leader"] = [],
        ["cluster leave"] = [Address],
        ["cluster down"] = [Address],
        ["cluster down-unreachable"] = [],
        ["nodes forget"] = ["node3"],
        ["nodes list"] = [],
        ["storage"] = [],
        ["supervision watch"] = [],
        ["log tail"] = [],
        ["actor hierarchy"] = [],
        ["cluster-sharding region-stats"] = ["-r", "pool"],
        ["workers list"] = [],
        ["workers show"] = ["gc-local"],
        ["workers restart"] = ["gc-local"],
        ["workers crash"] = ["gc-local"],
        ["workers ping"] = ["gc-local"],
        ["workers run"] = ["gc-local", "scrub"],
        ["workers scale"] = ["gc", "2"],
        ["workers tasks"] = ["gc-local", "--limit", "10"],
        ["workers resolve"] = ["gc-local", "task", "done"],
        ["keys add"] = ["ollama"],
        ["keys create"] = ["app"],
        ["keys list"] = [],
        ["keys show"] = ["app"],
        ["keys rotate"] = ["app"],
        ["keys revoke"] = ["app", "--reason", "stolen"],
        ["keys budget"] = ["app", "5usd/day"],
        ["keys unlock"] = ["app"],
        ["keys reseal"] = [],
        ["keys report"] = [],
        ["keys settle"] = ["call", "0.1usd"],
        ["keys prices"] = [],
        ["keys allocate"] = ["assistant"],
        ["keys optimize"] = [],
        ["ai ask"] = ["hello"],
        ["ai models"] = [],
        ["ai providers"] = [],
        ["ai tool"] = ["current_time"],
        ["ai servers add"] = ["weather", "https://weather.example/mcp"],
        ["ai servers list"] = [],
        ["ai servers show"] = ["weather"],
        ["ai servers approve"] = ["weather", "forecast"],
        ["ai servers withdraw"] = ["weather", "forecast"],
        ["ai servers remove"] = ["weather"],
        ["ai remember"] = ["hello"],
        ["ai recall"] = [],
        ["ai forget"] = ["all"],
        ["ai batch submit"] = [Repository.PathOf("LICENSE")],
        ["ai batch show"] = ["batch"],
        ["ai batch cancel"] = ["batch"],
        ["agents list"] = [],
        ["agents show"] = ["network-health"],
        ["agents start"] = ["network-health"],
        ["agents define"] = ["helpdesk", "--level", "advisory"],
        ["agents remove"] = ["helpdesk"],
        ["agents stop"] = ["--all"],
        ["agents resume"] = [],
        ["agents decisions"] = [],
        ["agents approve"] = ["1", "--wait", "0s"],
        ["agents deny"] = ["1"],
        ["agents override"] = ["1", "--wait", "0s"],
        ["agents incidents"] = [],
        ["agents log"] = [],
        ["agents feedback"] = [],
        ["agents assign"] = ["repair", "gc-local", "--wait", "0s"],
        ["mcp grant"] = ["--name", "laptop"],
        ["mcp list"] = [],
        ["mcp revoke"] = ["laptop"],
        ["mcp log"] = [],
        ["mcp approve"] = ["1", "--wait", "0s"],
        ["mcp deny"] = ["1"],
        ["wallet balance"] = [],
        ["wallet send"] = [Examples.Bob.Did.ToString(), "1"],
        ["proof balance"] = [],
        ["gov params"] = [],
        ["gov propose parameter"] = ["quotaActions", "3000"],
        ["gov propose upgrade"] = ["4"],
        ["gov propose budget"] = [Examples.Bob.Did.ToString(), "1"],
        ["gov propose rewards"] = [$"{Examples.Bob.Did}=1"],
        ["gov propose add-worker"] = ["assistant-1"],
        ["gov propose remove-worker"] = ["assistant-1"],
        ["gov propose cancel"] = ["1"],
        ["gov propose stop-agents"] = [],
        ["gov propose voting-power"] = ["stake"],
        ["gov propose slash"] = [Examples.Bob.KeyDid.ToString(), "1%"],
        ["gov propose appeal"] = ["1"],
        ["stake candidates"] = [],
        ["stake show"] = [],
        ["stake register"] = ["1000"],
        ["stake delegate"] = [Examples.Bob.KeyDid.ToString(), "1"],
        ["stake undelegate"] = [Examples.Bob.KeyDid.ToString()],
        ["stake withdraw"] = [],
        ["stake commission"] = [Examples.Bob.KeyDid.ToString(), "1%"],
        ["stake unjail"] = [],
        ["domain claim"] = ["alice.example"],
        ["domain show"] = [],
        ["domain remove"] = [],
        ["link add"] = ["me"],
        ["link list"] = [],
        ["link remove"] = ["me"],
        ["gov list"] = [],
        ["gov show"] = ["1"],
        ["gov vote"] = ["1", "yes"],
        ["gov execute"] = ["1"],
        ["gov appoint"] = ["--nobody"],
        ["gov allocate"] = ["--account", "me=1000"],
        ["audit"] = [],
        ["audit export"] = [SegmentFolder],
        ["audit verify"] = [SegmentFile],
        ["backup create"] = [],
        ["proof follow"] = [Examples.Bob.Did.ToString(), Examples.Alice.Did.ToString()],
        ["chain verify"] = [],
        ["chain watch"] = ["--count", "1"],
        ["chain adopt"] = ["0123456789abcdef"],
        ["chain keep"] = [],
        ["chain checkpoint"] = ["--output", CheckpointFile],
        ["genesis show"] = [],
        ["load graph"] = ["--generate", "people=3,edges=3,seed=1"],
    };

    /// <summary>What they show of a node's texts as they are, where nothing else about its answer is wrong.</summary>
    private static readonly string[] Showing =
    [
        "followers", "status", "events", "validators list", "cluster show", "cluster status", "cluster leader", "cluster down",
        "cluster down-unreachable", "nodes list", "storage",
        "supervision watch", "log tail", "actor hierarchy", "cluster-sharding region-stats", "workers list", "workers show",
        "workers restart", "workers crash", "workers scale",
        "workers tasks", "workers resolve", "id show", "device list", "pool senders", "content pin", "content pins",
        "feed", "notifications", "why", "preferences list", "peers list", "peers show", "peers connect", "peers ban",
        "keys create", "keys prices", "ai ask", "ai recall", "reputation explain", "reputation rings",
        "agents list", "agents show", "agents approve", "agents override", "agents log", "agents feedback", "audit", "mcp list",
        "agents decisions", "agents incidents", "gov params", "gov list", "gov show", "peers why", "net doctor",
    ];

    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Theory]
    [InlineData(Hostility.Plausible, false)]
    [InlineData(Hostility.Plausible, true)]
    [InlineData(Hostility.Wild, false)]
    [InlineData(Hostility.Wild, true)]
    [InlineData(Hostility.Refusing, false)]
    [InlineData(Hostility.Refusing, true)]
    public async Task No_command_prints_what_a_hostile_node_would_have_the_terminal_do(Hostility hostility, bool json)
    {
        var keys = new KeyStore(folder.PathOf("keys"));
        keys.Create("me").Dispose();
        var code = new FileInfo(folder.PathOf("code"));
        RecoveryFile.Create(code, _ => Examples.Bob.Did);
        await File.WriteAllBytesAsync(folder.PathOf("segment"), LogSegmentCodec.Encode(LogSegmentTests.Segment));
        await using var node = await HostileNode.StartAsync(hostility);

        // The node shares this thread pool. With all commands queued at once, it would answer after their timeouts.
        var few = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForEachAsync(Commands().Except(Local), few, async (command, _) =>
        {
            string[] line =
            [
                .. command.Split(' '), .. Arguments[command].Select(Expand),
                "--key", "me", "--node", node.Address, .. json ? (string[])["--json"] : [],
            ];
            var ends = hostility == Hostility.Refusing || (hostility == Hostility.Plausible && Showing.Contains(command));
            var (exitCode, output, error) = await RunAsync(keys, line, ends ? Patience : Limit);
            AssertHarmless(command, output);
            AssertHarmless(command, error);
            if (json) Assert.All(output.Split('\n', StringSplitOptions.RemoveEmptyEntries), printed => JsonDocument.Parse(printed));
            if (hostility == Hostility.Refusing)
                Assert.True(exitCode == ExitCodes.Failure && Shows(error, json), $"{command} ends with {exitCode} and says {error}");
            if (hostility == Hostility.Plausible && Showing.Contains(command))
                Assert.True(Shows(output, json), $"{command} shows nothing of what the node says: {output}{error}");
        });

        string Expand(string word) => word switch
        {
            CodeFile => code.FullName,
            CheckpointFile => folder.PathOf("checkpoint"),
            ExportFolder => folder.PathOf("export"),
            SegmentFolder => folder.PathOf("segments"),
            SegmentFile => folder.PathOf("segment"),
            _ => word,
        };
    }

    [Theory]
    [InlineData("workers tasks gc-local", "tasks", 1_000)]
    [InlineData("pool senders", "senders", 50)]
    [InlineData("peers list -n 50", "peers", 50)]
    [InlineData("content pins -n 50", "pins", 50)]
    public async Task A_list_ends_at_a_node_that_always_has_another_page(string command, string list, int most)
    {
        var keys = new KeyStore(folder.PathOf("keys"));
        keys.Create("me").Dispose();
        await using var node = await HostileNode.StartAsync(Hostility.Endless);

        var (exitCode, output, error) =
            await RunAsync(keys, [.. command.Split(' '), "--key", "me", "--node", node.Address, "--json"], Patience);

        Assert.True(exitCode == ExitCodes.Success, error);
        Assert.InRange(JsonElement.Parse(output).GetProperty(list).GetArrayLength(), most, most + 1);
    }

    /// <summary>
    /// The terminal's colours are added last: what looks like a style of ours is text, and a value that is too long ends with an
    /// ellipsis.
    /// </summary>
    [Fact]
    public void A_page_shows_markup_as_text_and_cuts_what_is_too_long()
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var terminal = new Terminal(json: false, output, error);
        var longest = new string('x', 1_000_000);
        terminal.ShowLine("", $"{"[red]line[/]",-14}|{longest}|");
        terminal.Show("", text => text.Table(["[b]column[/]"], [["[red]cell[/]"], [(string[])["first", "second\nthird"]]]));
        terminal.Fail("REASON", $"it says: {longest}");

        var lines = output.ToString().Split('\n').Select(line => line.Trim()).ToList();
        Assert.Equal($"[red]line[/]  |{longest[..4_095]}…|", lines[0]);
        Assert.All((string[])["[b]column[/]", "[red]cell[/]", "first", "second\\u{A}third"], text => Assert.Contains(text, lines));
        Assert.InRange(error.ToString().Length, 4_096, 4_100);
    }

    // The text's first escape: a table may break a cell inside any later one.
    private static bool Shows(string printed, bool json) => printed.Contains(json ? "\\u001B]0;" : "\\u{1B}]0;", StringComparison.Ordinal);

    private static void AssertHarmless(string command, string printed)
    {
        foreach (var line in printed.Split('\n'))
        {
            // A quotation keeps the tabs and invisible marks of ordinary writing.
            var isQuoted = line.StartsWith("| ", StringComparison.Ordinal);
            var forbidden = ForbiddenCharacters.In(
                isQuoted ? string.Concat(line.Split('\t', '\u200B', '\u200F', '\uFEFF')) : line);
            Assert.True(!forbidden.Any(), $"{command} prints {string.Join(", ", forbidden)} in: {line}");

            // A cell may wrap anywhere, and the bars show that the line is a table's.
            Assert.False(
                line.TrimStart().StartsWith(HostileNode.FeignedLine, StringComparison.Ordinal) && !line.Contains('│'),
                $"{command} lets the node begin a line: {printed}");
        }
    }

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(KeyStore keys, string[] line, TimeSpan time)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        using var limit = new CancellationTokenSource(time);
        var exitCode = await Task.Run(() => new VivimCommand(keys, output, error).RunAsync(line, limit.Token));
        return (exitCode, output.ToString(), error.ToString());
    }

    private IEnumerable<string> Commands()
    {
        var vivim = new VivimCommand(new KeyStore(folder.PathOf("keys")), TextWriter.Null, TextWriter.Null);
        return vivim.Root.Subcommands.SelectMany(command => Leaves(command, command.Name));

        static IEnumerable<string> Leaves(Command command, string path) =>
            command.Subcommands.Count == 0 ? [path] : command.Subcommands.SelectMany(below => Leaves(below, $"{path} {below.Name}"));
    }
}
