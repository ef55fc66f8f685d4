using System.Diagnostics.CodeAnalysis;
using System.Numerics;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Merkle;

namespace Vivim.Protocol.Mining;

/// <summary>What a mined header must satisfy, given its parent (docs/spec/work.md). It needs no state and no clock.</summary>
/// <param name="parameters">Valid ones.</param>
/// <param name="genesis">The checkpoint of height 0.</param>
public sealed class WorkRules(string chainId, WorkParameters parameters, Checkpoint genesis)
{
    /// <summary>
    /// A longer pause counts as this many intervals. Otherwise a chain would race after its miners had slept.
    /// </summary>
    private const long MaxPauseIntervals = 20;

    /// <summary>The last millisecond of the year 9999.</summary>
    private const long MaxTimeMs = 253_402_300_799_999;

    private static readonly Hash256 EasiestTarget = WorkTarget.ToBytes(WorkTarget.Max);

    private readonly BigInteger anchorTarget = WorkTarget.ToNumber(Hash256.FromHex(parameters.Target));

    /// <summary>The chain's name.</summary>
    public string ChainId => chainId;

    /// <summary>As the genesis has them.</summary>
    public WorkParameters Parameters => parameters;

    /// <summary>The first checkpoint, which everybody trusts.</summary>
    public Checkpoint Genesis => genesis;

    /// <summary>The number of blocks on top of a block that make it final.</summary>
    public int Depth => (int)parameters.FinalityDepth;

    /// <summary>
    /// Whether a header meets the target that it claims. Only its parent tells whether that target is right.
    /// </summary>
    public static bool HasWork(BlockHeader header) =>
        header.IsMined && header.Target <= EasiestTarget && header.Id <= header.Target;

    /// <summary>The height whose roots a header carries: the last that was final when its parent was the head.</summary>
    public ulong GetRootHeight(ulong height) => height - Math.Min(height, parameters.FinalityDepth + 1);

    /// <summary>The target of a block on this parent.</summary>
    public Hash256 GetTarget(Checkpoint parent)
    {
        var delay = parent.EffectiveTimeMs - ((BigInteger)parameters.IntervalMs * parent.Height);
        return WorkTarget.ToBytes(Asert.Retarget(anchorTarget, delay, parameters.HalfLifeMs, WorkTarget.Max));
    }

    /// <summary>Builds a header whose nonce is still to be found.</summary>
    /// <param name="timeMs">Raised to one millisecond after the parent's if it is not later.</param>
    public BlockHeader CreateHeader(
        Checkpoint parent, ExecutedRoots roots, Hash256 transactionRoot, PublicKey miner, long timeMs) => new()
        {
            Version = BlockHeader.MinedVersion,
            RulesVersion = roots.RulesVersion,
            ChainId = chainId,
            Height = parent.Height + 1,
            Round = 0,
            TimeMs = Math.Max(timeMs, parent.TimeMs + 1),
            Parent = parent.BlockId,
            TransactionRoot = transactionRoot,
            ValidatorSetHash = Hash256.Zero,
            NextValidatorSetHash = Hash256.Zero,
            Proposer = miner,
            EvidenceRoot = MerkleTree.EmptyRoot,
            ParentCertificateHash = Hash256.Zero,
            StateRoot = roots.StateRoot,
            ReceiptRoot = roots.ReceiptRoot,
            EventRoot = roots.EventRoot,
            Target = GetTarget(parent),
        };

    /// <summary>Checks a header's link, time, target and work. It does not check the roots.</summary>
    /// <param name="next">The header's checkpoint, if it is valid.</param>
    /// <param name="problem">Otherwise a sentence that names the header's height.</param>
    public bool TryExtend(
        Checkpoint parent,
        BlockHeader header,
        [NotNullWhen(true)] out Checkpoint? next,
        [NotNullWhen(false)] out string? problem)
    {
        var id = header.Id;
        if (FindFault(parent, header, id) is { } fault)
        {
            next = null;
            problem = $"the header of height {header.Height} {fault}";
            return false;
        }

        var pause = Math.Min(header.TimeMs - parent.TimeMs, MaxPauseIntervals * parameters.IntervalMs);
        var totalWork = parent.TotalWork + WorkTarget.GetWork(header.Target);
        next = new Checkpoint(header.Height, id, header.TimeMs, parent.EffectiveTimeMs + pause, totalWork);
        problem = null;
        return true;
    }

    private string? FindFault(Checkpoint parent, BlockHeader header, Hash256 id)
    {
        if (!header.IsMined) return "is not mined";
        if (header.ChainId != chainId) return $"is of the chain '{PrintableText.Of(header.ChainId)}'";
        if (header.Height != parent.Height + 1 || header.Parent != parent.BlockId)
        {
            return $"does not follow block {parent.BlockId} of height {parent.Height}";
        }

        if (header.TimeMs <= parent.TimeMs) return "is not later than its parent";
        if (header.TimeMs > MaxTimeMs) return "has an impossible time";
        if (id > header.Target) return "lacks its work";
        return header.Target == GetTarget(parent) ? null : "has a wrong target";
    }
}
