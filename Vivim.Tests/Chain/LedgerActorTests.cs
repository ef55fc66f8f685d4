using Vivim.Chain.Ledger;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Tests.Actors;

namespace Vivim.Tests.Chain;

[Collection(Collection)]
public sealed class LedgerActorTests : ActorTests
{
    [Fact]
    public async Task A_large_block_is_valid_only_if_all_its_signatures_are()
    {
        var envelopes = Enumerable.Range(0, 100).Select(_ =>
        {
            using var key = SigningKey.Generate();
            return Registration(key, 0);
        }).ToList();
        Assert.Null(await Judge(envelopes));
        envelopes[70] = envelopes[70] with { Signature = envelopes[0].Signature };
        Assert.Equal("transaction 70 has a signature that does not verify", await Judge(envelopes));
    }

    private async Task<string?> Judge(List<TransactionEnvelope> envelopes)
    {
        var candidates = envelopes.ConvertAll(envelope => Transaction.TryDecode(envelope, out var one, out _) ? one : null!);
        return await Ledger.Judge(await Ledger.Read(l => l.Assemble(candidates, [], 0, l.Tip.TimeMs + 1, ValidatorKey.PublicKey)));
    }
}
