using Vivim.Protocol.Encoding;

namespace Vivim.Ledger.Execution.Staking;

/// <summary>
/// Tokens that are owned by shares. A reward or a slash changes only the tokens, so it costs the same however many hold
/// shares. Rounding always favours the pool, and the last shares take what is left.
/// </summary>
public readonly record struct SharePool(ulong Tokens, ulong Shares)
{
    /// <summary>Whether a slash has left shares without any token, so that new shares have no price.</summary>
    public bool IsWorthless => Tokens == 0 && Shares > 0;

    /// <summary>Returns what some of the shares are worth.</summary>
    public ulong GetValue(ulong shares) => shares == Shares ? Tokens : Ratio.Take(Tokens, shares, Shares);

    /// <summary>Returns the shares that an amount is worth, in a pool that is not worthless.</summary>
    internal UInt128 GetShares(ulong amount) => Shares == 0 ? amount : (UInt128)amount * Shares / Tokens;

    internal SharePool Add(ulong tokens, ulong shares = 0) => new(checked(Tokens + tokens), checked(Shares + shares));

    internal SharePool Remove(ulong tokens, ulong shares = 0) => new(checked(Tokens - tokens), checked(Shares - shares));

    internal static SharePool Decode(ref CanonicalReader reader) => new(reader.U64(), reader.U64());

    internal CanonicalWriter Encode(CanonicalWriter writer) => writer.U64(Tokens).U64(Shares);
}
