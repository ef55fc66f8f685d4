using Vivim.Ledger.State;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Governance;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>A validator's key that stake can elect, and its pool.</summary>
/// <param name="OwnShares">The operator's shares, so that an election reads no delegation.</param>
/// <param name="CommissionEpoch">The epoch in which the commission was set or raised last.</param>
public sealed record Candidate(
    PublicKey Key, Did Operator, SharePool Pool, ulong OwnShares, ulong CommissionPpm, ulong CommissionEpoch)
{
    internal const ulong MaxCommissionPpm = 200_000;

    /// <summary>Whether its operator held enough shares when it last bought or sold some.</summary>
    public bool IsListed { get; init; }

    /// <summary>Returns null if the key is no candidate.</summary>
    public static Candidate? Read(IStateReader state, in PublicKey key) =>
        state.Get(StakeKey.Candidate(key)) is { } bytes ? Decode(key, bytes) : null;

    /// <summary>Decodes a state value.</summary>
    public static Candidate Decode(in PublicKey key, ReadOnlySpan<byte> value)
    {
        var reader = new CanonicalReader(value);
        return new Candidate(
            key, Did.Decode(ref reader), SharePool.Decode(ref reader), reader.U64(), reader.U64(), reader.U64())
        {
            IsListed = reader.U8() == 1,
        };
    }

    internal bool IsFunded(GovernanceParameters parameters) => IsListed && OwnShares >= parameters.MinSelfStake;

    /// <summary>A pool without shares has no tokens either, so its record goes.</summary>
    internal void Write(WriteSet state)
    {
        var writer = new CanonicalWriter();
        Operator.Encode(writer);
        Pool.Encode(writer).U64(OwnShares).U64(CommissionPpm).U64(CommissionEpoch).U8(IsListed ? (byte)1 : (byte)0);
        state.Set(StakeKey.Candidate(Key), Pool.Shares == 0 ? null : writer.ToArray());
    }
}
