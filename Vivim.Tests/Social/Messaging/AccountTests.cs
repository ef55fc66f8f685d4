using Vivim.Client;
using Vivim.Devices;
using Vivim.Faults.Network;
using Vivim.Protocol;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;
using Vivim.Protocol.V1;
using Vivim.Tests.Gateway;

namespace Vivim.Tests.Social.Messaging;

/// <summary>The public surface of Vivim.Devices, on a whole node.</summary>
[SystemTest(SystemPart.Messages)]
public sealed class AccountTests(MessageNode node) : IClassFixture<MessageNode>, IDisposable
{
    private readonly TemporaryFolder folder = new();
    private readonly CancellationTokenSource timeout = new(TimeSpan.FromMinutes(2));

    public void Dispose()
    {
        timeout.Dispose();
        folder.Dispose();
    }

    [Fact]
    public async Task A_folder_keeps_its_person_and_refuses_another_genesis()
    {
        var options = CreateOptions("bot") with { Name = "Echo" };
        Did did;
        using (var first = await Account.OpenAsync(options))
        {
            did = first.Did;
        }

        var genesis = await node.Client.GetGenesisAsync();
        using var again = await Account.OpenAsync(options with { Name = "Other", GenesisHash = genesis.Hash });

        Assert.Equal(did, again.Did);
        Assert.Equal("Echo", Assert.Single(await again.Client.People().GetProfilesAsync([did])).Name);
        if (!OperatingSystem.IsWindows())
        {
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(folder.PathOf("bot/key")));
        }

        var other = Hash256.Of("other"u8);
        await AssertRefused("GENESIS_CHANGED", options with { GenesisHash = other });
        var pin = Assert.Single(Directory.GetFiles(options.Folder, "genesis", SearchOption.AllDirectories));
        await File.WriteAllTextAsync(pin, $"{other}\n");
        await AssertRefused("GENESIS_CHANGED", options);
        File.Delete(folder.PathOf("bot/key"));
        Assert.Contains("put the key back", (await Assert.ThrowsAsync<IOException>(() => Account.OpenAsync(options))).Message);
    }

    [Fact]
    public async Task A_new_account_hands_over_a_recovery_code_once_and_never_in_a_warning()
    {
        List<string> warnings = [];
        List<string> codes = [];
        var options = CreateOptions("bot") with { OnWarning = warnings.Add };
        (await Account.OpenAsync(options)).Dispose();
        var file = Assert.Single(Directory.GetFiles(options.Folder, "recovery-code", SearchOption.AllDirectories));
        var waiting = RegularFile.ReadSecret(file).Trim();
        Assert.Contains(file, Assert.Single(warnings), StringComparison.Ordinal);
        Assert.DoesNotContain(waiting, warnings[0], StringComparison.Ordinal);

        await Assert.ThrowsAsync<IOException>(
            () => Account.OpenAsync(options with { OnRecoveryCode = _ => throw new IOException("the vault is full") }));
        (await Account.OpenAsync(options with { OnRecoveryCode = code => Task.Run(() => codes.Add(code)) })).Dispose();
        using var account = await Account.OpenAsync(options with { OnRecoveryCode = code => Task.Run(() => codes.Add(code)) });

        Assert.Equal([waiting], codes);
        Assert.False(File.Exists(file));
        Assert.Equal(account.Did, await node.Client.FindAsync(RecoveryCode.Parse(waiting)));
    }

    [Fact]
    public async Task A_callback_gets_the_recovery_code_before_the_registration_and_the_folder_never_has_it()
    {
        List<string> codes = [];
        var options = CreateOptions("bot") with { OnRecoveryCode = TakeAsync };
        await Assert.ThrowsAsync<IOException>(() => Account.OpenAsync(options));
        using var account = await Account.OpenAsync(options);

        Assert.Equal(2, codes.Count);
        Assert.Null(await node.Client.FindAsync(RecoveryCode.Parse(codes[0])));
        Assert.Equal(account.Did, await node.Client.FindAsync(RecoveryCode.Parse(codes[1])));
        Assert.Empty(Directory.GetFiles(options.Folder, "recovery-code", SearchOption.AllDirectories));

        async Task TakeAsync(string code)
        {
            codes.Add(code);
            Assert.Null(await node.Client.FindAsync(RecoveryCode.Parse(code)));
            if (codes.Count == 1) throw new IOException("the vault is full");
        }
    }

    [Fact]
    public async Task Two_accounts_talk_directly_and_in_a_circle()
    {
        using var key = SigningKey.Generate();
        await node.Client.As(key).RegisterAsync();
        var opening = Account.OpenAsync(CreateOptions("bot") with { JoinsCircles = true, Ai = "echo-1" });
        using var ann = await Account.OpenAsync(CreateOptions("ann") with { Key = key });
        using var bot = await opening;
        var echo = EchoAsync(bot);
        await using var replies = ann.Messages.InboxAsync(timeout.Token).GetAsyncEnumerator();

        var sent = await ann.Messages.SendAsync(bot.Did, "hello");
        await replies.MoveNextAsync();
        Assert.Equal((bot.Did, "re hello"), (replies.Current.Sender, replies.Current.Text));
        Assert.Equal((sent.Id, "echo-1"), (replies.Current.Details.ReplyTo, replies.Current.Details.Content.Ai));

        var circle = await ann.Circles.CreateAsync("team");
        await ann.Circles.InviteAsync(circle, bot.Did);
        await ann.Messages.SendAsync(circle, "welcome");
        await replies.MoveNextAsync();
        Assert.Equal((circle, "re welcome"), (replies.Current.Conversation, replies.Current.Text));
        Assert.Equal([ann.Did, bot.Did], Assert.Single(ann.Circles.List()).Members);

        await ann.Circles.RemoveAsync(circle, bot.Did);
        Assert.Equal([ann.Did], Assert.Single(ann.Circles.List()).Members);
        Assert.False(File.Exists(folder.PathOf("ann/key")));
        await timeout.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => echo);
    }

    [Fact]
    public async Task A_registration_that_an_earlier_run_has_left_in_the_pool_is_awaited()
    {
        using var key = SigningKey.Generate();
        var earlier = new TransactionBody
        {
            ChainId = node.ChainId,
            Sender = $"{Did.OfKey(key.PublicKey)}",
            ExpiryHeight = (await node.Client.GetStatusAsync()).Height + (Vivim.Client.Person.DefaultExpiry / 2),
            RegisterIdentity = Vivim.Client.Person.Registration(key.PublicKey),
        };
        await node.Client.SubmitAsync(node.Client.As(key).Sign(earlier));

        using var account = await Account.OpenAsync(CreateOptions("bot") with { Key = key });

        Assert.Equal(Vivim.Client.Person.DidOf(key.PublicKey), account.Did);
        Assert.Empty(Directory.GetFiles(folder.PathOf("bot"), "recovery-code", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task A_device_key_opens_its_person_and_becomes_nobody_else_after_its_removal()
    {
        var owner = await node.Register();
        using var added = await owner.AddDevice();
        using var key = added.Key;
        var options = CreateOptions("bot") with { Key = key };
        using (var account = await Account.OpenAsync(options))
        {
            Assert.Equal(owner.Did, account.Did);
        }

        await (await owner.Act()).RemoveDeviceAsync(key.PublicKey);

        await AssertRefused("SIGNER_NOT_AUTHORIZED", options);
    }

    [Fact]
    public async Task An_invited_account_moves_in_and_its_inbox_outlasts_a_restart_of_the_node()
    {
        (string, string)[] settings =
            [.. MessageNode.Settings, ("residents.policy", "invitation"), ("grpc.port", $"{FreePort.Next()}")];
        var gateway = await InnerGateway.StartAsync(folder.PathOf("data"), [], settings);
        try
        {
            using var client = VivimClient.Connect(gateway.Grpc);
            var options = CreateOptions("bot") with { Node = gateway.Grpc };
            var link = (await client.Residents(gateway.OperatorKey).InviteAsync(uses: 2, TimeSpan.FromHours(1))).Link;
            await AssertRefused("INVITATION_INVALID", options with { Invitation = "wrong" });
            Assert.Contains("AccountOptions.Invitation", await AssertRefused("NOT_A_RESIDENT", options), StringComparison.Ordinal);
            options = options with { Invitation = link };
            using var ann = await Account.OpenAsync(options with { Folder = folder.PathOf("ann") });
            (await Account.OpenAsync(options)).Dispose();
            using var bot = await Account.OpenAsync(options);
            await using var inbox = bot.Messages.InboxAsync(timeout.Token).GetAsyncEnumerator();
            await ann.Messages.SendAsync(bot.Did, "before");
            await inbox.MoveNextAsync();

            await gateway.DisposeAsync();
            var reply = bot.Messages.ReplyAsync(inbox.Current, "late", timeout.Token);
            gateway = await InnerGateway.StartAsync(folder.PathOf("data"), [], settings);

            Assert.Equal(DeliveryState.Sent, (await reply).State);
            await using var replies = ann.Messages.InboxAsync(timeout.Token).GetAsyncEnumerator();
            await replies.MoveNextAsync();
            await ann.Messages.ReplyAsync(replies.Current, "after", timeout.Token);
            await inbox.MoveNextAsync();
            Assert.Equal(["after", "late", "before"], bot.Messages.List().Select(message => message.Text));
        }
        finally
        {
            await gateway.DisposeAsync();
        }
    }

    [Theory]
    [InlineData(" ", "http://127.0.0.1:1", "Folder is empty")]
    [InlineData("bot", "localhost:8081", "must be an address such as")]
    public async Task A_bad_option_is_named(string path, string address, string problem)
    {
        var refused = await Assert.ThrowsAsync<ArgumentException>(
            () => Account.OpenAsync(new() { Folder = path, Node = new Uri(address) }));

        Assert.Contains(problem, refused.Message, StringComparison.Ordinal);
    }

    private static async Task<string> AssertRefused(string reason, AccountOptions options)
    {
        var refused = await Assert.ThrowsAsync<VivimException>(() => Account.OpenAsync(options));
        Assert.Equal(reason, refused.Reason);
        return refused.Message;
    }

    private AccountOptions CreateOptions(string name) => new() { Node = node.Gateway.Grpc, Folder = folder.PathOf(name) };

    private async Task EchoAsync(Account bot)
    {
        await foreach (var message in bot.Messages.InboxAsync(timeout.Token))
        {
            await bot.Messages.ReplyAsync(message, $"re {message.Text}", timeout.Token);
        }
    }
}
