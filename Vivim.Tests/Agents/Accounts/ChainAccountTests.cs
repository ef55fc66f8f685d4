using Google.Protobuf;
using Vivim.Agents.Accounts;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Tests.Agents.Accounts;

[SystemTest(SystemPart.Node)]
public sealed class ChainAccountTests
{
    [Fact]
    public async Task Rivals_with_one_key_pay_for_one_identity_and_each_action_takes_effect_once()
    {
        using var folder = new TemporaryFolder();
        await using var node = await CommunityNode.StartAsync(folder, ("genesis.registration-work-bits", "8"));
        var key = node.CreateKey();
        var one = new ChainAccount(node.Chain, key, TimeProvider.System);
        var rival = new ChainAccount(node.Chain, key, TimeProvider.System);

        await Task.WhenAll(one.EnsureRegistered(default), rival.EnsureRegistered(default));
        var batch = one.ExecuteAll([Label("a"), Label("b"), Label("c")], default);
        Assert.Equal(ReceiptCode.Ok, await rival.Execute(Label("d"), default));
        Assert.Equal([ReceiptCode.Ok, ReceiptCode.Ok, ReceiptCode.Ok], await batch);

        var envelope = one.Sign(Label("e"), await one.ReadPosition(default));
        Assert.Equal(ReceiptCode.Ok, await one.Submit(envelope, default));
        Assert.Equal(ReceiptCode.Ok, await rival.Submit(envelope, default));
        Assert.Equal(5UL, (await one.ReadPosition(default)).Nonce);
        Assert.Equal(ReceiptCode.AlreadyLabeled, await one.Execute(Label("e"), default));
        Assert.Equal(Vivim.Client.Person.DidOf(key.PublicKey), one.Did);

        V1.TransactionBody Label(string value) =>
            new()
            {
                Label = new() { Target = ByteString.CopyFrom(one.Did.Identifier.Bytes), Value = value, Reason = "test" },
            };
    }
}
