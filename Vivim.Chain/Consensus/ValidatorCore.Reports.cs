using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Consensus;

// Tells an operator who has lost signer rows what those keys have signed (docs/spec/signer-recovery.md).
public sealed partial class ValidatorCore
{
    /// <summary>The ticks of silence after which a key counts as stopped. A running validator speaks at every tick.</summary>
    public const int QuietTicks = 10;

    // Only validators have speakers, so this table grows with the set and no faster.
    private readonly Dictionary<PublicKey, int> heardAtTick = [];

    /// <summary>Says where this validator stands, for its health.</summary>
    public ValidatorPosition GetPosition()
    {
        var unheard = Tip.Validators.Keys.Where(key =>
            key != signer.PublicKey && ticks - heardAtTick.GetValueOrDefault(key) >= QuietTicks);
        return new ValidatorPosition(Row, engine is { HasDecided: true }, [.. unheard]);
    }

    /// <summary>Answers a query. The caller checks that <see cref="Row"/> is the stored one, or votes would be missing.</summary>
    /// <returns>Null until this validator has listened for long enough to know whether the keys are silent.</returns>
    public SignerReport? Report(SignerQuery query)
    {
        if (ticks < QuietTicks) return null;
        var silentTicks = ticks - query.Keys.Select(key => heardAtTick.GetValueOrDefault(key)).DefaultIfEmpty().Max();
        var report = new SignerReport(query.Id, signer.PublicKey, Row.Height, (uint)silentTicks);
        if (!TakesPart || silentTicks < QuietTicks) return report;

        var keys = query.Keys.Intersect(Tip.Validators.Keys).ToHashSet();
        if (keys.Count == 0) return report;

        var stored = Row.Height == Height ? Row.Votes.Concat(Row.Standing.Grounds) : [];
        var votes = Engine.Votes.ListAll().Where(vote => keys.Contains(vote.Validator));
        var proposals = judgedProposals.Values.Concat(waiting.Values.Select(item => item.Proposal));
        return report with
        {
            Height = Height,
            Votes = [.. votes.Union(stored).Union(Engine.Standing.Grounds)],
            Proposals = [.. proposals.Where(proposal => keys.Contains(proposal.Proposer))],
            Block = blocks.GetValueOrDefault(query.Wanted)?.Block,
        };
    }
}
