using System.Text.RegularExpressions;
using Vivim.Chain.Branches;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using Vivim.Tests.Chain.Branches;
using Vivim.Tests.Ledger;

namespace Vivim.Tests.Protocol.Mining;

public sealed partial class WorkFuzzTests(ITestOutputHelper output)
{
    [Fact]
    public Task No_message_or_proof_fails_in_another_way_than_is_documented()
    {
        var chain = new MinedChain();
        var block = chain.Mine(new Person("ann").Register());
        chain.MineEmpty(8);
        BlockLocation[] locations = [new(1, block.Id), new(0, MinedChain.Genesis.Hash)];
        WorkMessage[] messages =
        [
            new WorkMessage.Head(256, block.Header), new WorkMessage.GetHeaders(locations), new WorkMessage.GetBodies(locations),
            new WorkMessage.Headers([.. chain.Blocks.Select(one => one.Header)]), new WorkMessage.Bodies([block]),
        ];
        var proof = chain.Ledger.Prove([StateKey.RulesVersion])!.ToBytes();

        return new Fuzzer(output, RefusalOf) { FixedMutations = 400 }.Run(new()
        {
            ["work-message"] = ([.. messages.Select(message => message.ToBytes())], bytes => Receive(chain, bytes)),
            ["work-proof"] = ([proof[..^Hash256.Size], proof[..100]], Verify),
        });
    }

    /// <summary>The node has a request for headers open, so that an answer is verified too.</summary>
    private static string Receive(MinedChain claimed, byte[] bytes)
    {
        var message = WorkMessage.FromBytes(bytes);
        Assert.Equal(bytes, message.ToBytes());
        var node = new BranchRig();
        node.Receive(claimed.Announcement);
        foreach (var serve in node.Receive(message).OfType<BranchOutput.Serve>().Where(serve => serve.Answer is null))
        {
            BranchServer.Answer(serve.Request, node.Core.View, node.Chain.Store);
        }

        return message.GetType().Name;
    }

    /// <summary>Adds the digest, which would otherwise refuse every mutation.</summary>
    private static string Verify(byte[] bytes)
    {
        var file = ProofFile.FromBytes([.. bytes, .. Hash256.Of(bytes).Bytes]);
        return $"{file.Verify(MinedChain.Genesis, file.Work?.Base).Height}";
    }

    private static string? RefusalOf(Exception e) =>
        e is MalformedException or ProofException ? Variable().Replace(e.Message, "#") : null;

    [GeneratedRegex("[0-9a-f]{64}|[0-9]+|'.*'", RegexOptions.None, 10_000)]
    private static partial Regex Variable();
}
