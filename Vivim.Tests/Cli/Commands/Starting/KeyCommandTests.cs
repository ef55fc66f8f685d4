using System.Text.Json;
using Vivim.Cli.Keys;
using Vivim.Client;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Cli.Commands.Starting;

/// <summary>Rotation, recovery and devices, by the command line against a real node.</summary>
[SystemTest(SystemPart.Node)]
public sealed class KeyCommandTests(NodeFixture fixture) : IClassFixture<NodeFixture>
{
    private KeyStore Keys => new(fixture.PathOf("keys"));

    [Fact]
    public async Task A_theft_is_undone_and_the_history_proves_it()
    {
        var (did, code) = await RegisterAsync("ann");
        var theft = await fixture.DoAsync($"id rotate thief --new-recovery {fixture.PathOf("thief.recovery")} --key ann");
        Assert.Equal(JsonValueKind.Number, theft.GetProperty("openUntilMs").ValueKind);
        Assert.Equal("SIGNER_NOT_AUTHORIZED", await fixture.ReasonOfAsync("follow ann --key ann"));
        Assert.Equal("UNDO_NEEDED", await fixture.ReasonOfAsync($"id recover ann2 --recovery {code}"));
        Assert.Equal("UNDO_NEEDED", await fixture.ReasonOfAsync("id rotate ann2 --key thief"));
        Assert.Equal("KEY_EXISTS", await fixture.ReasonOfAsync($"id undo ann --recovery {code}"));

        await fixture.DoAsync($"id undo ann2 --recovery {code}");

        Assert.Equal(2, (await fixture.DoAsync($"id undo ann2 --recovery {code}")).GetProperty("operation").GetInt32());
        Assert.Equal("SIGNER_NOT_AUTHORIZED", await fixture.ReasonOfAsync("follow ann --key thief"));
        Assert.Equal("NOTHING_TO_UNDO", await fixture.ReasonOfAsync($"id undo ann3 --recovery {code}"));
        await fixture.DoAsync($"genesis show -o {fixture.PathOf("genesis")}");
        var history = await fixture.DoAsync($"id history {did} --prove --genesis {fixture.PathOf("genesis")}");
        Assert.Equal(["", "2", ""], history.GetProperty("operations").EnumerateArray().Select(one => $"{one.GetProperty("undoneBy")}"));
    }

    [Fact]
    public async Task The_recovery_code_alone_replaces_a_lost_key()
    {
        var (did, code) = await RegisterAsync("bob");
        File.Delete(Path.Combine(Keys.Folder, "bob"));
        Assert.Empty(Directory.GetFiles(Keys.Folder, ".*.recovery"));
        Array.ForEach(Directory.GetFiles(Keys.Folder, ".*.did"), File.Delete);

        await fixture.DoAsync($"id recover bob2 --recovery {code}");
        await fixture.DoAsync("id set-endpoints mailbox=https://example.org/?a=b --key bob2");

        var shown = await fixture.DoAsync("id show bob2");
        Assert.Equal(
            (did, "https://example.org/?a=b"), ($"{shown.GetProperty("did")}", $"{shown.GetProperty("endpoints")[0].GetProperty("uri")}"));
    }

    [Fact]
    public async Task A_registration_whose_code_was_not_delivered_delivers_it_when_it_is_repeated()
    {
        await fixture.DoAsync("key new eve");
        Assert.Equal("IO_ERROR", await fixture.ReasonOfAsync($"id register --key eve --recovery {fixture.PathOf("absent/code")}"));

        await fixture.DoAsync($"id register --key eve --recovery {fixture.PathOf("eve.recovery")}");

        await fixture.DoAsync($"id recover eve2 --recovery {fixture.PathOf("eve.recovery")}");
    }

    [Fact]
    public async Task A_device_does_only_what_it_may_until_it_is_removed()
    {
        var (did, _) = await RegisterAsync("cem");
        var last = (await fixture.DoAsync("status")).GetProperty("height").GetUInt64() + 500;
        foreach (var (name, permission) in new[] { ("phone", "follow"), ("camera", "token") })
        {
            var request = (await fixture.DoAsync($"device add {name} --for {did}")).GetProperty("request");
            await fixture.DoAsync($"device approve {name} {request} --allow {permission} --last-height {last} --key cem");
        }

        Assert.Equal("SELF_FOLLOW", await fixture.ReasonOfAsync("follow cem --key phone"));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", await fixture.ReasonOfAsync("follow cem --key camera"));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", await fixture.ReasonOfAsync("id rotate mine --key phone"));
        Assert.Equal("NOT_A_PERSON", await fixture.ReasonOfAsync("resident status --key phone"));
        await fixture.DoAsync("resident status --key camera");

        await fixture.DoAsync("device remove camera --key cem");

        Assert.Equal("NOT_A_PERSON", await fixture.ReasonOfAsync("resident status --key camera"));
        Assert.Equal(1, (await fixture.DoAsync("device list cem")).GetProperty("devices").GetArrayLength());
    }

    [Fact]
    public async Task The_pool_drops_what_a_revoked_key_has_left_waiting()
    {
        var (did, code) = await RegisterAsync("dora");
        using var client = VivimClient.Connect(fixture.Node.Node);
        using var stolen = Keys.Open("dora");
        var chainId = (await client.GetStatusAsync()).ChainId;
        var body =
            new V1.TransactionBody { ChainId = chainId, Sender = did, Nonce = 1, ExpiryHeight = 5_000, Follow = new() { Followee = did } };
        var waiting = TransactionEnvelope.Sign(body, stolen);
        await client.SubmitAsync(waiting);

        await fixture.DoAsync($"id recover dora2 --recovery {code}");

        var dropped = await Assert.ThrowsAsync<VivimException>(
            () => client.AwaitReceiptAsync(waiting.IdOn(chainId)).WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.Equal("SIGNER_NOT_AUTHORIZED", dropped.Reason);
        for (var nonce = 0; nonce < 2; nonce++) await fixture.DoAsync("id set-endpoints --key dora2");
    }

    private async Task<(string Did, string CodeFile)> RegisterAsync(string name)
    {
        var file = fixture.PathOf($"{name}.recovery");
        await fixture.DoAsync($"key new {name}");
        return ($"{(await fixture.DoAsync($"id register --key {name} --recovery {file}")).GetProperty("did")}", file);
    }
}
