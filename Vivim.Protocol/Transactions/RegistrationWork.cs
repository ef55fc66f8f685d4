using System.Buffers.Binary;
using System.Numerics;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.Transactions;

/// <summary>
/// A proof of work for one registration (docs/spec/rules.md). The work covers the transaction's nonce, so it cannot be reused.
/// </summary>
/// <param name="Anchor">The id of a recent block, which prevents computing the work in advance.</param>
public sealed record RegistrationWork(Hash256 Anchor, ulong Counter)
{
    /// <summary>The value of the work: the number of leading zero bits in its hash, up to 64.</summary>
    public int Bits(in Did identity, ulong nonce) => Bits(Puzzle(Anchor, identity, nonce), Counter);

    /// <summary>Increments the counter until the work reaches the required bits. That takes 2^bits hashes on average.</summary>
    /// <returns>Null if the search is cancelled first.</returns>
    public RegistrationWork? CountOn(in Did identity, ulong nonce, uint bits, CancellationToken stop)
    {
        var puzzle = Puzzle(Anchor, identity, nonce);
        for (var counter = Counter; !stop.IsCancellationRequested; counter++)
        {
            if (Bits(puzzle, counter) >= bits) return this with { Counter = counter };
        }

        return null;
    }

    private static Hash256 Puzzle(in Hash256 anchor, in Did identity, ulong nonce) =>
        Hash256.Of(new CanonicalWriter(128).Text("vivim/registration-work/v1").Hash(anchor).Hash(identity.Identifier).U64(nonce).Written);

    private static int Bits(in Hash256 puzzle, ulong counter)
    {
        Span<byte> attempt = stackalloc byte[Hash256.Size + sizeof(ulong)];
        puzzle.Bytes.CopyTo(attempt);
        BinaryPrimitives.WriteUInt64BigEndian(attempt[Hash256.Size..], counter);
        return BitOperations.LeadingZeroCount(BinaryPrimitives.ReadUInt64BigEndian(Hash256.Of(attempt).Bytes));
    }
}
