using Vivim.Agents.Accounts;
using Vivim.Agents.Persistence;
using Vivim.Chain.Queries;
using Vivim.Client;
using Vivim.Protocol.Errors;
using Vivim.Protocol.V1;
using ReceiptCode = Vivim.Protocol.Transactions.ReceiptCode;

namespace Vivim.Tests.Gateway.Mcp;

/// <summary>A node that keeps only its newest blocks.</summary>
[Collection(McpCollection.Name)]
[SoakTest(SoakPart.Crashes)]
public sealed class McpPruningTests : IDisposable
{
    private readonly TemporaryFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task A_post_names_its_grant_although_the_block_that_added_the_device_is_gone()
    {
        McpUser alice;
        McpSession session;
        await using (var first = await Start())
        {
            using var client = VivimClient.Connect(first.Grpc);
            alice = await McpUser.Register(client);
            session = await alice.Grant(AutonomyLevel.Autonomous);
            await AwaitPruning(first);
        }

        foreach (var file in Directory.GetFiles(folder.PathOf("data"), "feeds.db*")) File.Delete(file);
        await using var second = await Start();
        using var again = VivimClient.Connect(second.Grpc);
        await (session with { Url = new Uri(second.Http.BaseAddress!, "mcp") }).Call("create_post", new { text = "x" });

        Assert.Equal("agent", Assert.Single(await (alice with { Client = again }).ListPosts()).Through);
    }

    [Fact]
    public async Task An_act_whose_block_is_gone_is_not_signed_again()
    {
        await using var gateway = await Start();
        using var client = VivimClient.Connect(gateway.Grpc);
        var alice = await McpUser.Register(client);
        var bob = await McpUser.Register(client);
        using var file = AgentData.Tables.OpenStore(folder.PathOf("agents.db"));
        var store = new AgentStore(file, TimeProvider.System);
        var chain = gateway.Node.Offers.Require<IChain>();
        var account = new ChainAccount(chain, alice.Key, TimeProvider.System) { Did = alice.Person.Did };
        var follow = new ChainAction(new TransactionBody { Follow = new() { Followee = bob.Did } });
        var sender = new DurableSender(chain, store);
        Assert.Equal(ReceiptCode.Ok, (await sender.Send(account, "act", follow, default)).Code);
        await AwaitPruning(gateway);

        var refusal = await Assert.ThrowsAsync<CallRefusedException>(() => sender.Send(account, "act", follow, default));

        Assert.Equal(ErrorReason.OutcomeUnknown, refusal.Reason);
        Assert.Equal(1ul, (await client.GetNonceAsync(alice.Person.Did)).NextFreeNonce);
    }

    private static Task AwaitPruning(InnerGateway gateway)
    {
        var blocks = gateway.Node.Offers.Require<IChain>().Blocks;
        var height = blocks.Newest;
        return Eventually.Async(() => Task.FromResult(blocks.SizeOf(height) == 0));
    }

    private Task<InnerGateway> Start() => InnerGateway.StartAsync(
        folder.PathOf("data"),
        others: [],
        ("ledger.keep-blocks", "10"),
        ("genesis.block-interval", "250ms"),
        ("genesis.empty-block-interval", "250ms"));
}
