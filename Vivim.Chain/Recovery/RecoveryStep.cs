using Vivim.Protocol.Blocks;
using Vivim.Protocol.Consensus;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Peers;

namespace Vivim.Chain.Recovery;

/// <summary>What <see cref="RecoveryCore"/> wants done after a tick.</summary>
public abstract record RecoveryStep
{
    private RecoveryStep()
    {
    }

    /// <summary>Send the query to all peers, and tick again.</summary>
    /// <param name="Reason">What the recovery waits for.</param>
    public sealed record Ask(SignerQuery Query, string Reason) : RecoveryStep;

    /// <summary>End without a row.</summary>
    public sealed record Refuse(string Reason) : RecoveryStep;

    /// <summary>End without a row, because the operator has not accepted these risks.</summary>
    public sealed record Warn(string Risks) : RecoveryStep;

    /// <summary>Store the locked block for each key, then the rows, and end.</summary>
    /// <param name="Height">The first height at which the keys sign again.</param>
    /// <param name="Risks">What the operator has accepted, or null if the recovery is safe.</param>
    public sealed record Write(
        IReadOnlyDictionary<PublicKey, SignerRow> Rows, Block? Locked, ulong Height, string? Risks) : RecoveryStep;
}
