using System.Text.Json;
using System.Text.Json.Nodes;
using Vivim.Client;
using Vivim.Devices;
using Vivim.Faults.Network;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Storage.Sqlite;
using Vivim.Tests.Gateway;
using Vivim.Tests.Gateway.Content;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Social.Messaging;

/// <summary>A lone node loses data for good, and only the devices know more. Each has its own machine.</summary>
[SoakTest(SoakPart.Nodes)]
public sealed class LostDataTests : IAsyncLifetime
{
    private readonly NodeFiles files = new();
    private readonly int port = FreePort.Next();
    private NodeProcess node = null!;

    public async ValueTask InitializeAsync() => node = await NodeProcess.StartAsync(Describe("backups"));

    public async ValueTask DisposeAsync()
    {
        await node.DisposeAsync();
        files.Dispose();
    }

    [Fact]
    [SystemTest(SystemPart.Messages)]
    public async Task After_a_restore_without_the_log_what_protected_people_holds_once_their_devices_are_online()
    {
        string[] machines = ["thief", "bruno", "cleo", "owner", "leaver", "returner"];
        var dids = await Task.WhenAll(machines.Select(RegisterAsync));
        var alma = dids[0];
        var bruno = dids[1];
        var cleo = dids[2];
        var owner = dids[3];
        using var bot = await Account.OpenAsync(new() { Node = node.Grpc, Folder = files.PathOf("bot"), OnWarning = _ => { } });
        var botPost = Hash256.FromHex((await bot.Person.PostAsync(new Draft("beep"))).TransactionId);
        await DoAsync("thief", "message", bruno, "hello");
        await DoAsync("bruno", "message", alma, "hello");
        await DoAsync("owner", "circle", "create", "choir");
        await DoAsync("owner", "circle", "invite", "choir", bruno, cleo);
        await Task.WhenAll(DoAsync("bruno", "circle", "join", "choir"), DoAsync("cleo", "circle", "join", "choir"));
        var request = await ReadAsync("phone", "request", "device", "add", "default", "--for", owner);
        await DoAsync("owner", "device", "approve", "phone", request, "--allow", "post", "--allow", "token");
        var regret = await ReadAsync("owner", "transactionId", "post", "a regret");
        await DoAsync("bruno", "messages");
        await DoAsync("operator", "backup", "create", "--key", Path.Combine(files.Data, "keys", "operator.key"));

        await Task.WhenAll(
            DoAsync("alma", "id", "recover", "default", "--recovery", files.PathOf("thief.code")),
            ProtectAsync(),
            DoAsync("leaver", "account", "delete", "--yes"),
            LeaveAndReturnAsync(),
            bot.Person.DeleteAsync(botPost));
        await DoAsync("bruno", "message", alma, "is that your new key?");
        var lostHeight = (await node.Client.GetStatusAsync()).Height;
        bot.Client.RequireHeight(lostHeight);
        await RestoreWithoutLogAsync();

        // A running program notices, although its reads require a height that is lost.
        await bot.Messages.SyncAsync();
        Assert.True((await bot.Client.PublicFeeds().FindAsync(botPost))!.IsDeleted);

        // Whoever has seen the revocation keeps it, also once the new branch is the longer one.
        await DoAsync("phone", "post", "the restore has taken the removal back");
        while ((await node.Client.GetStatusAsync()).CertifiedHeight <= lostHeight)
        {
            await DoAsync("thief", "post", "cheap watches");
        }

        await DoAsync("bruno", "message", alma, "the safe is behind the mirror");
        Assert.False(await SeesAsync("thief", "mirror"));

        await Task.WhenAll(
            DoAsync("alma", "feed"),
            DoAsync("owner", "sync"),
            SucceedsAsync("leaver", "messages"),
            SucceedsAsync("returner", "messages"));
        await DoAsync("alma", "messages");
        await DoAsync("bruno", "message", alma, "the door code is 4711");
        await DoAsync("bruno", "message", "circle:choir", "we meet at the mill");

        Assert.True(await SeesAsync("alma", "door code"));
        Assert.False(await SeesAsync("thief", "door code"));
        Assert.False(await SucceedsAsync("thief", "post", "cheap watches"));
        // Her own operation is no sign of a theft, although it has another height now.
        var posted = await new CommandLine(files.PathOf("alma")).RunAsync(node, "post", "it is me");
        Assert.Equal((0, ""), (posted.ExitCode, posted.Error));
        Assert.True(await SeesAsync("owner", "at the mill"));
        Assert.False(await SeesAsync("cleo", "at the mill"));
        Assert.False(await SucceedsAsync("phone", "post", "from the lost phone"));
        Assert.Contains(cleo, $"{await DoAsync("owner", "preferences", "list")}", StringComparison.Ordinal);
        Assert.True((await node.Client.PublicFeeds().FindAsync(Hash256.FromHex(regret)))!.IsDeleted);
        Assert.NotNull((await node.Client.GetIdentityAsync(Did.Parse(dids[4]))).Deletion);
        Assert.Null((await node.Client.GetIdentityAsync(Did.Parse(dids[5]))).Deletion);

        async Task ProtectAsync()
        {
            // It leaves a gap before the nonces of the next two transactions.
            await DoAsync("owner", "post", "lost for good");
            await DoAsync("owner", "device", "remove", "phone");
            await DoAsync("owner", "delete", regret);
            await DoAsync("owner", "circle", "remove", "choir", cleo);
            await DoAsync("owner", "block", cleo);
        }

        async Task LeaveAndReturnAsync()
        {
            await DoAsync("returner", "account", "delete", "--yes");
            await DoAsync("returner", "id", "recover", "new", "--recovery", files.PathOf("returner.code"));
        }
    }

    [Fact]
    public async Task A_device_gives_its_texts_again_to_an_operator_that_has_lost_them()
    {
        await RegisterAsync("alma");
        await DoAsync("alma", "post", "first");
        await DoAsync("alma", "edit", await ReadAsync("alma", "transactionId", "post", "typo"), "mended");
        await DoAsync("alma", "profile", "set", "Alma");
        await node.StopAsync();
        await node.DisposeAsync();
        Directory.Delete(files.PathOf("data/content"), recursive: true);
        SqliteDatabase.Delete(files.PathOf("data/content.db"));
        SqliteDatabase.Delete(files.PathOf("data/feeds.db"));
        node = await NodeProcess.StartAsync(Describe("backups"));
        await Eventually.Async(async () => await ListPostsAsync("visitor") is [": ", ": "]);

        await Eventually.Async(async () => await ListPostsAsync("alma") is ["Alma: mended", "Alma: first"]);

        async Task<List<string>> ListPostsAsync(string machine)
        {
            var posts = JsonNode.Parse($"{await DoAsync(machine, "feed", "--public")}")!["posts"]!.AsArray();
            return [.. posts.Select(post => $"{post!["authorName"]}: {post["text"]}")];
        }
    }

    [Fact]
    public async Task A_revocation_ends_when_the_device_is_approved_again()
    {
        var alma = await RegisterAsync("alma");
        var bruno = await RegisterAsync("bruno");
        var request = await ReadAsync("phone", "request", "device", "add", "default", "--for", alma);
        await DoAsync("alma", "device", "approve", "phone", request, "--allow", "message");
        await DoAsync("phone", "message", bruno, "hello");
        await DoAsync("bruno", "message", alma, "first");
        await DoAsync("alma", "device", "remove", "phone");
        await node.Client.AwaitCertifiedAsync();
        await DoAsync("bruno", "message", alma, "second");

        await DoAsync("alma", "device", "approve", "phone", request, "--allow", "message");
        await DoAsync("phone", "messages");
        await DoAsync("bruno", "message", alma, "third");

        Assert.True(await SeesAsync("phone", "third"));
    }

    [Fact]
    public async Task A_node_that_does_not_know_a_removal_or_a_deletion_gets_no_second_one_after_it_was_undone()
    {
        using var key = SigningKey.Generate();
        using var phone = SigningKey.Generate();
        var owner = node.Client.As(key);
        await owner.RegisterAsync();
        var genesis = await node.Client.GetGenesisAsync();
        List<string> warnings = [];
        var journal = new ActionJournal(files.PathOf("journal"), warnings.Add);
        // These two are never sent, so the node answers as one that has pruned them.
        var unknown = await owner.PrepareAsync(
        [
            new V1.TransactionBody { DeleteAccount = new() },
            new V1.TransactionBody { RemoveDevice = new() { Key = $"{Did.OfKey(phone.PublicKey)}" } },
        ]);
        foreach (var transaction in unknown) journal.Keep($"{genesis.Hash}", transaction, nowMs: 1, signer: null, document: null);
        var device = new Device(phone.PublicKey, "phone", "app", [Permission.Post], 0);
        await owner.AddDeviceAsync(device, KeyConsent.Sign(phone, owner.Did, genesis.ChainId));
        await node.Client.AwaitCertifiedAsync();

        node.Client.Journal = journal;
        await node.Client.ResendLostAsync(key);

        var identity = await node.Client.GetIdentityAsync(owner.Did);
        Assert.Null(identity.Deletion);
        Assert.Single(identity.Devices);
        Assert.Contains("no longer deleted", Assert.Single(warnings), StringComparison.Ordinal);
        Assert.Empty(journal.Open($"{genesis.Hash}").List(owner.Did));
    }

    private NodeStart Describe(string backups) => new(files)
    {
        Settings = $"""
            genesis.block-interval = 250ms
            limits.calls-per-second = 10000
            workers.backup.directory = "{files.PathOf(backups)}"
            """,
        Arguments = ["--http-port", "0", "--grpc-port", $"{port}"],
    };

    /// <summary>Restores a copy of the backup's own folder, which has nothing beside it.</summary>
    private async Task RestoreWithoutLogAsync()
    {
        await node.DisposeAsync();
        var listed = await new CommandLine(files.PathOf("operator")).DoAsync(null, "backup", "list", files.PathOf("backups"));
        var backup = listed.GetProperty("backups").EnumerateArray().MaxBy(one => one.GetProperty("height").GetUInt64())
            .GetProperty("path").GetString()!;
        var copy = Path.Combine(Directory.CreateDirectory(files.PathOf("elsewhere")).FullName, Path.GetFileName(backup));
        Directory.Move(backup, copy);
        Directory.Delete(files.PathOf("backups"), recursive: true);
        Directory.Move(files.Data, files.PathOf("lost"));

        await new CommandLine(files.PathOf("operator")).DoAsync(null, "backup", "restore", copy, "--to", files.Data);
        Directory.Move(files.PathOf("lost/keys"), Path.Combine(files.Data, "keys"));
        var recovered = await NodeProcess.RecoverAsync(Describe("later-backups"), "--accept-risk");
        Assert.True(recovered.Code == 0, recovered.Output + recovered.Error);
        node = await NodeProcess.StartAsync(Describe("later-backups"));
    }

    private async Task<string> RegisterAsync(string machine)
    {
        await DoAsync(machine, "key", "new", "default");
        var did = await ReadAsync(machine, "did", "id", "register", "--recovery", files.PathOf($"{machine}.code"));
        await DoAsync(machine, "messages");
        return did;
    }

    private Task<JsonElement> DoAsync(string machine, params string[] command) =>
        new CommandLine(files.PathOf(machine)).DoAsync(node, command);

    private async Task<string> ReadAsync(string machine, string field, params string[] command) =>
        (await DoAsync(machine, command)).GetProperty(field).GetString()!;

    private async Task<bool> SucceedsAsync(string machine, params string[] command) =>
        (await new CommandLine(files.PathOf(machine)).RunAsync(node, command)).ExitCode == 0;

    private async Task<bool> SeesAsync(string machine, string text) =>
        (await new CommandLine(files.PathOf(machine)).RunAsync(node, "messages", "--json")).Output
            .Contains(text, StringComparison.Ordinal);
}
