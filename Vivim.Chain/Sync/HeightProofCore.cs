using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Sync;

/// <summary>
/// Finds out how long the chain provably is, because an outsider can claim any height. A deterministic core.
/// A certificate counts if more than a third of the power that this node knows has signed it, so one correct validator was at that height.
/// This is the skipping verification of Tendermint's light client (arXiv 2010.07031, §4).
/// </summary>
public sealed class HeightProofCore(ISignatureScheme scheme)
{
    /// <summary>Ticks between two questions to one peer.</summary>
    private const int AskTicks = 2;

    /// <summary>Ticks that a peer has for its proof.</summary>
    private const int AnswerTicks = 20;

    /// <summary>A late answer to an earlier question may prove this much less than the claim.</summary>
    private const ulong LagHeights = 100;

    private readonly Dictionary<PeerId, Question> asked = [];
    private int ticks;

    /// <param name="Claim">The height to prove, or null once the peer has answered.</param>
    private sealed record Question(ulong? Claim, int FirstTick, int LastTick);

    /// <summary>The highest height that a certificate has proven.</summary>
    public ulong Proven { get; private set; }

    /// <summary>Takes the height that an outsider has told.</summary>
    /// <returns>Whether to send it <see cref="SyncMessage.GetProof"/>.</returns>
    public bool Doubts(PeerId peer, ulong claim, ChainTip tip)
    {
        var before = asked.GetValueOrDefault(peer);
        if (claim <= Math.Max(Proven, tip.Height + 1) || ticks - before?.LastTick < AskTicks) return false;
        asked[peer] = before is { Claim: not null } ? before with { LastTick = ticks } : new Question(claim, ticks, ticks);
        return true;
    }

    /// <returns>How the peer has lied, or null. A proof by validators that this node does not know yet is no lie.</returns>
    public string? Take(PeerId peer, SyncMessage.Proof proof, ChainTip tip)
    {
        if (asked.GetValueOrDefault(peer) is not { Claim: { } claim } question) return null;
        asked[peer] = question with { Claim = null };
        var (certificate, signers) = proof;
        if (certificate.Height < claim && claim - certificate.Height > LagHeights)
            return $"claimed the height {claim}, and proved only {certificate.Height}";
        if (certificate.Height <= Proven) return null;
        // Power first: a stranger could otherwise make this node verify a thousand signatures of made-up validators.
        if (!tip.Validators.IsOneCorrect(KnownPower(certificate, signers, tip.Validators))) return null;
        if (certificate.Verify(tip.ChainId, signers, scheme) is { } problem) return $"sent a false proof of its height: {problem}";
        Proven = certificate.Height;
        return null;
    }

    /// <summary>To be called every <see cref="SyncCore.TickInterval"/>.</summary>
    /// <returns>The peers whose claims nobody has proven in time. While this node catches up, a proof may wait behind blocks.</returns>
    public IReadOnlyList<PeerId> Tick(ChainTip tip)
    {
        ticks++;
        var over = asked.Where(one => ticks - one.Value.FirstTick >= AnswerTicks).ToList();
        foreach (var (peer, _) in over) asked.Remove(peer);
        return Proven > tip.Height + 1 ? [] : [.. over.Where(one => one.Value.Claim > tip.Height + 1).Select(one => one.Key)];
    }

    private static ulong KnownPower(CommitCertificate certificate, ValidatorSet signers, ValidatorSet known) =>
        certificate.Signatures.Select(signature => signature.ValidatorIndex).Distinct().Where(index => index < signers.Count)
            .Select(index => known.IndexOf(signers[index].Key)).Where(index => index >= 0)
            .Aggregate(0UL, (power, index) => power + known[index].Power);
}
