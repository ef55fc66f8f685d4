using Vivim.Agents.Accounts;
using Vivim.Chain.Queries;
using Vivim.Extensions;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;

namespace Vivim.Tests.Gateway.Mcp;

[Collection(McpCollection.Name)]
[SystemTest(SystemPart.Mcp)]
public sealed class DurableSenderTests(McpNode node)
{
    private readonly string key = $"{Guid.NewGuid()}";
    private readonly List<ulong> created = [];
    private readonly List<TransactionBody> discarded = [];

    private IChain Chain => node.Gateway.Node.Offers.Require<IChain>();

    [Fact]
    public async Task A_key_that_has_sent_gets_the_same_receipt_again()
    {
        var (alice, bob) = await node.RegisterTwo();

        var first = await Follow(alice, alice.Key, bob);
        await alice.Post("the nonce moves on");
        var second = await Follow(alice, alice.Key, bob);

        Assert.Equal(new SentAction(first.Id, ReceiptCode.Ok), second);
        Assert.Single(created);
        Assert.Empty(discarded);
    }

    [Fact]
    public async Task A_transaction_whose_nonce_the_person_has_taken_is_signed_anew()
    {
        var (alice, bob) = await node.RegisterTwo();

        var sent = await Follow(alice, alice.Key, bob, beforeFirstSend: () => alice.Post("faster"));

        Assert.Equal(ReceiptCode.Ok, sent.Code);
        Assert.Equal([0UL, 1UL], created);
        Assert.Single(discarded);
    }

    [Fact]
    public async Task A_key_that_the_chain_refuses_has_done_nothing()
    {
        var (alice, bob) = await node.RegisterTwo();
        using var stranger = SigningKey.Generate();

        await Assert.ThrowsAsync<NothingDoneException>(() => Follow(alice, stranger, bob));

        Assert.Single(discarded);
    }

    private Task<SentAction> Follow(McpUser user, SigningKey signer, McpUser other, Func<Task>? beforeFirstSend = null)
    {
        var account = new ChainAccount(Chain, signer, TimeProvider.System) { Did = user.Person.Did };
        var action = new ChainAction(Create) { Discard = body => Task.Run(() => discarded.Add(body)) };
        return new DurableSender(Chain, node.Runtime.Store).Send(account, key, action, default);

        async Task<TransactionBody> Create(ulong nonce)
        {
            created.Add(nonce);
            if (created.Count == 1 && beforeFirstSend is not null) await beforeFirstSend();
            return new TransactionBody { Follow = new() { Followee = other.Did } };
        }
    }
}
