using Vivim.Protocol;
using Vivim.Protocol.Errors;
using Vivim.Protocol.State;
using Vivim.Protocol.V1;

namespace Vivim.Chain.Queries;

/// <summary>The first hexadecimal digits of an id, as a person types them.</summary>
public sealed class IdPrefix
{
    /// <summary>Enough ids to show a person that a prefix is ambiguous.</summary>
    private const int MaxMatches = 5;

    private const int MinDigits = 6;
    private const int MaxDigits = Hash256.Size * 2;

    private readonly string digits;

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public IdPrefix(string text)
    {
        if (text.Length is < MinDigits or > MaxDigits || !text.All(char.IsAsciiHexDigit))
        {
            throw ErrorReason.InvalidArgument.Because($"a prefix is {MinDigits} to {MaxDigits} hexadecimal digits");
        }

        digits = text;
    }

    /// <summary>Lists the first few ids of a kind that have this prefix, ascending.</summary>
    /// <param name="caller">Whose turn the read takes.</param>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT: the kind is unknown.</exception>
    public async Task<List<Hash256>> Complete(IChain chain, IdKind kind, string caller, CancellationToken cancellation)
    {
        var lowest = Hash256.FromHex(digits.PadRight(MaxDigits, '0'));
        var ids = kind switch
        {
            IdKind.Transaction => await chain.Blocks.ListTransactionIds(caller, lowest, MaxMatches, cancellation),
            IdKind.Post => await ListIdsInState(SocialKey.Post(lowest)),
            IdKind.Anchor => await ListIdsInState(SocialKey.Anchor(lowest)),
            IdKind.Person => await ListIdsInState(StateKey.IdentitiesPrefix(lowest.ToArray())),
            _ => throw ErrorReason.InvalidArgument.Because("name the kind of the id"),
        };
        return [.. ids.Where(id => id.ToString().StartsWith(digits, StringComparison.OrdinalIgnoreCase))];

        // The range excludes its start, so it starts at a shorter key, which sorts before all that continue it.
        async Task<IReadOnlyList<Hash256>> ListIdsInState(byte[] lowestKey)
        {
            var tag = lowestKey[..^Hash256.Size];
            var start = lowestKey[..(tag.Length + Math.Min((digits.Length + 1) / 2, Hash256.Size - 1))];
            var rows = await chain.State.Range(caller, tag, start, MaxMatches, cancellation);
            return [.. rows.Value.Select(row => new Hash256(row.Key.AsSpan(tag.Length, Hash256.Size)))];
        }
    }
}
