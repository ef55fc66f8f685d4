using Vivim.Ledger.Execution;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;
using Vivim.Protocol.Proofs;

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

    /// <summary>The same where blocks come on demand: 100 s at their fastest.</summary>
    private const ulong OnDemandLagHeights = 100_000 / ChainTip.BlockFloorMs;

    /// <summary>Bounds the signatures that one answer can make this node verify.</summary>
    private const int MaxPathSteps = 64;

    private readonly Dictionary<PeerId, Question> asked = [];
    private int ticks;

    /// <param name="Claim">The height to prove, or null once the peer has answered.</param>
    private sealed record Question(ulong? Claim, int FirstTick, int LastTick);

    /// <summary>The highest height that a certificate has proven.</summary>
    public ulong Proven { get; private set; }

    /// <summary>Encodes the last set changes of a path, for <see cref="SyncMessage.Proof.Path"/>.</summary>
    public static byte[] EncodePath(IEnumerable<ValidatorSetChange> path)
    {
        var writer = new CanonicalWriter();
        foreach (var change in path.TakeLast(MaxPathSteps)) change.Encode(writer);
        return writer.ToArray();
    }

    /// <summary>Takes the height that an outsider has told.</summary>
    /// <returns>Whether to send it <see cref="SyncMessage.GetProof"/>.</returns>
    public bool Doubts(PeerId peer, ulong claim, ChainTip tip)
    {
        var before = asked.GetValueOrDefault(peer);
        if (claim <= Math.Max(Proven, tip.Height + 1) || ticks - before?.LastTick < AskTicks) return false;
        asked[peer] = before is { Claim: not null } ? before with { LastTick = ticks } : new Question(claim, ticks, ticks);
        return true;
    }

    /// <param name="isStranger">A stranger's claim stays open if this node does not know the signers. Others are excused.</param>
    /// <returns>How the peer has lied, or null.</returns>
    public string? Take(PeerId peer, SyncMessage.Proof proof, ChainTip tip, bool isStranger)
    {
        if (asked.GetValueOrDefault(peer) is not { Claim: { } claim } question) return null;
        var height = proof.Certificate.Height;
        asked[peer] = question with { Claim = null };
        var maxLag = tip.HasBlocksOnDemand ? OnDemandLagHeights : LagHeights;
        if (height < claim && claim - height > maxLag) return $"claimed the height {claim}, and proved only {height}";
        if (height <= Proven) return null;
        if (DecodePath(proof.Path.Span) is not { } path) return "sent a malformed path of set changes";
        var known = Follow(path, tip);
        if (KnownPower(proof.Certificate, proof.Validators, known, tip.ChainId) is not { } power)
            return $"sent a false proof of the height {height}";
        if (known.IsOneCorrect(power)) Proven = height;
        else if (isStranger) asked[peer] = question;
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

    /// <summary>Whether a correct validator that this node knows has signed a certificate. It changes nothing.</summary>
    /// <returns>Null if a known validator's signature is wrong.</returns>
    public bool? IsVouchedFor(SyncMessage.Proof proof, ChainTip tip) =>
        KnownPower(proof.Certificate, proof.Validators, tip.Validators, tip.ChainId) is { } power
            ? tip.Validators.IsOneCorrect(power)
            : null;

    private static List<ValidatorSetChange>? DecodePath(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var path = new List<ValidatorSetChange>();
        try
        {
            while (reader.Remaining > 0 && path.Count < MaxPathSteps) path.Add(ValidatorSetChange.Decode(ref reader));
            return reader.Remaining == 0 ? path : null;
        }
        catch (MalformedException)
        {
            return null;
        }
    }

    /// <summary>Follows the set changes beyond the tip, while a correct known validator has signed the next.</summary>
    /// <returns>The last set that is known so.</returns>
    private ValidatorSet Follow(IReadOnlyList<ValidatorSetChange> path, ChainTip tip)
    {
        var known = tip.Validators;
        foreach (var step in path.Where(step => step.Header.Height > tip.Height))
        {
            if (step.Certificate.BlockId != step.Header.Id || step.Header.NextValidatorSetHash != step.Next.Hash) break;
            var power = KnownPower(step.Certificate, step.Skip?.Validators ?? known, known, tip.ChainId);
            if (!known.IsOneCorrect(power ?? 0)) break;
            known = step.Next;
        }

        return known;
    }

    /// <summary>Verifies only the signatures of known validators, and only as many as needed. Made-up validators cost nothing.</summary>
    /// <returns>Their power, or null if a signature is wrong.</returns>
    private ulong? KnownPower(CommitCertificate certificate, ValidatorSet signers, ValidatorSet known, string chainId)
    {
        var (height, round, blockId, signatures) = certificate;
        var power = 0UL;
        var signed = Vote.SignedBytes(VoteType.Precommit, height, round, blockId, chainId);
        foreach (var (index, signature) in signatures.DistinctBy(one => one.ValidatorIndex))
        {
            if (index >= signers.Count) return null;
            if (known.IndexOf(signers[index].Key) is not (>= 0 and var own) || known.IsOneCorrect(power)) continue;
            if (!scheme.Verifies(known[own].Key, signed, signature)) return null;
            power += known[own].Power;
        }

        return power;
    }
}
