using System.Text.Json.Nodes;
using Vivim.Cli;
using Vivim.Cli.Keys;
using Vivim.Gateway.Callers;
using Vivim.Storage.Backups;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;
using Vivim.Tests.Social.Messaging;

namespace Vivim.Tests.Social.Residents;

/// <summary>Residents by the command line, against a whole node.</summary>
[SoakTest(SoakPart.Clusters)]
public sealed class ResidentCommandTests : IAsyncLifetime
{
    private const string AsOperator = "--key @data/keys/operator.key";

    private static readonly string[] Writes = ["post hello", "message ann hello", "chat ask hello"];

    private readonly TemporaryFolder folder = new();
    private InnerGateway gateway = null!;

    public async ValueTask InitializeAsync() => await StartAsync(("residents.policy", "invitation"), ("operator.contact", "op@example.org"));

    public async ValueTask DisposeAsync()
    {
        await gateway.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task Invited_people_live_here_until_they_are_removed_and_within_the_totals()
    {
        AssertOnlyReadsAreOpen();
        var link = (await RunAsync($"resident invite --uses 3 {AsOperator}"))["link"];
        foreach (var name in (string[])["ann", "bob", "eve"]) await RunAsync($"key new {name}");
        await AssertRefused("INVITATION_INVALID", $"id register --invitation {link}0 --key ann");
        await RunAsync($"id register --invitation {link} --key ann");
        Assert.Contains("op@example.org", (await InvokeAsync("id register --key bob")).Error);
        await RunAsync("id register --key eve");

        await RunAsync("follow ann --key bob");
        await RunAsync("feed --key bob");
        foreach (var write in Writes.Append("ai remember tea")) await AssertRefused("NOT_A_RESIDENT", $"{write} --key bob");
        await RunAsync($"resident join {link} --key bob");
        foreach (var write in Writes.Append("draft set one hello")) await RunAsync($"{write} --key bob");
        await RunAsync("sync --key bob");

        await RunAsync($"resident remove bob --reason spam {AsOperator}");
        await AssertRefused("removed you (spam)", "post again --key bob");
        Assert.Equal(1, (int)(await RunAsync("account export @export --key bob"))["files"]!);
        await RunAsync($"backup create {AsOperator}");
        // The node also makes backups by itself.
        var backup = BackupFolder.List(folder.PathOf("backups"))[0].Path;

        await AssertAdoptsAndCounts();
        await AssertRestores($"{link}", backup);
    }

    /// <summary>Without its table, the node is as after an upgrade.</summary>
    private async Task AssertAdoptsAndCounts()
    {
        string[] totals = ["storage.total-bytes", "messages.total-bytes", "chat.total-bytes", "sync.total-bytes"];
        await LoseTableAsync();
        await StartAsync([("residents.policy", "closed"), .. totals.Select(total => (total, "10"))]);
        await Eventually.Async(() => Task.FromResult(gateway.Node.Health.Read().Warnings.Count(IsOfTotal) == totals.Length));

        await AssertRefused("takes no new people", "post hello --key eve");
        await InvokeAsync("draft set two more --key bob");
        foreach (var (write, total) in Writes.Append("sync").Zip(totals)) await AssertRefused(total, $"{write} --key bob");

        static bool IsOfTotal(string warning) => warning.Contains(".total-bytes", StringComparison.Ordinal);
    }

    private async Task AssertRestores(string link, string backup)
    {
        const string Export = "residents.export.db";
        await LoseTableAsync();
        File.Copy(Path.Combine(backup, Export), folder.PathOf($"data/{Export}"));
        await InitializeAsync();

        Assert.Equal("resident", $"{(await RunAsync("resident status --key ann"))["state"]}");
        Assert.Equal("removed", $"{(await RunAsync("resident status --key bob"))["state"]}");
        await AssertRefused("revoked", $"resident join {link} --key eve");
        await RunAsync($"resident remove bob --reason spam --unpin {AsOperator}");
        Assert.Empty((await RunAsync("content pins --key bob"))["pins"]!.AsArray());
    }

    /// <summary>A new method for persons needs residence, unless it stores nothing.</summary>
    private static void AssertOnlyReadsAreOpen()
    {
        const string Reads = "Get|BatchGet|List|Read|Watch|Search|Explain|Feed|Recall|Prove|Verify|(Create)?Download";
        const string Ends = "Abort|Close|Remove|Forget|Stop|Delete|Revoke|Deny";
        const string CheckedElsewhere = @"UploadChunk|tus/|RestoreEntries|vivim\.v1\.(Sync|Residents|Moderation)";
        var open = CallRights.All.Where(call => call.Value is { Audience: Audience.Persons, Residence: ResidenceNeed.None });

        Assert.All(open, call => Assert.Matches($"/({Reads}|{Ends}|{CheckedElsewhere})", call.Key));
    }

    private async Task LoseTableAsync()
    {
        await gateway.DisposeAsync();
        SqliteDatabase.Delete(folder.PathOf("data/residents.db"));
    }

    private async Task StartAsync(params (string, string)[] settings) => gateway = await InnerGateway.StartAsync(
        folder.PathOf("data"),
        [],
        [.. MessageNode.Settings, ("workers.backup.directory", folder.PathOf("backups")), .. settings]);

    private async Task<(int ExitCode, string Output, string Error)> InvokeAsync(string command)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var words = command.Split(' ').Select(word => word.StartsWith('@') ? folder.PathOf(word[1..]) : word);
        var vivim = new VivimCommand(new KeyStore(folder.PathOf("keys")), output, error);
        var exitCode = await vivim.RunAsync([.. words, "--json", "--node", gateway.Grpc.OriginalString]);
        return (exitCode, output.ToString(), error.ToString());
    }

    private async Task<JsonNode> RunAsync(string command)
    {
        var (exitCode, output, error) = await InvokeAsync(command);
        Assert.True(exitCode == 0, $"{command}: {error}");
        return JsonNode.Parse(output)!;
    }

    private async Task AssertRefused(string cause, string command)
    {
        var (exitCode, output, error) = await InvokeAsync(command);
        Assert.True(exitCode != 0 && error.Contains(cause, StringComparison.Ordinal), $"{command}: {output}{error}");
    }
}
