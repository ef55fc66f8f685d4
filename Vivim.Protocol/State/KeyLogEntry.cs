using Vivim.Protocol.Encoding;
using Vivim.Protocol.Identities;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.State;

/// <summary>One key operation of an identity, as the state keeps it for ever (docs/spec/keys.md).</summary>
/// <param name="Number">Counts all operations of the identity, also undone ones. The registration is 0.</param>
/// <param name="Previous">The operation that this one follows.</param>
/// <param name="SignerRank">The signer's position among the previous operation's rotation keys. 0 is the strongest.</param>
/// <param name="TimeMs">Block time in milliseconds since 1970 (UTC). It is 0 for the registration.</param>
public sealed record KeyLogEntry(uint Number, uint Previous, byte SignerRank, IdentityKeys Keys, ulong Height, long TimeMs)
{
    /// <summary>How long a stronger key can undo an operation: 72 hours, as in did:plc.</summary>
    public const long UndoWindowMs = 72 * 3_600_000L;

    /// <summary>The operation in force that follows this one, or 0.</summary>
    public uint Next { get; init; }

    /// <summary>The operation that undid this one, or 0.</summary>
    public uint UndoneBy { get; init; }

    /// <summary>The last block time at which a stronger key can undo this operation.</summary>
    public long OpenUntilMs => TimeMs + UndoWindowMs;

    /// <summary>Whether some rotation key can undo this operation at a block time.</summary>
    public bool IsOpen(long timeMs) => UndoneBy == 0 && SignerRank > 0 && timeMs <= OpenUntilMs;

    /// <summary>Reads an operation from a state. Until the first operation, the identity's record stands in for entry 0.</summary>
    /// <param name="state">Gives the value of a state key, or null.</param>
    /// <returns>Null if the identity has no such operation.</returns>
    /// <exception cref="MalformedException">The state holds something else.</exception>
    public static KeyLogEntry? Read(Func<byte[], byte[]?> state, Did identity, uint number)
    {
        if (state(StateKey.KeyLog(identity, number)) is { } entry) return FromBytes(entry);
        if (number > 0 || state(StateKey.Identity(identity)) is not { } bytes) return null;
        var (signingKey, rotationKeys, height) = IdentityRecord.FromBytes(bytes);
        return new KeyLogEntry(0, 0, 0, new IdentityKeys(signingKey, rotationKeys), height, 0);
    }

    /// <summary>The state value under <see cref="StateKey.KeyLog"/>.</summary>
    public byte[] ToBytes() =>
        Keys.Encode(new CanonicalWriter().U32(Number).U32(Previous).U8(SignerRank))
            .U64(Height).I64(TimeMs).U32(Next).U32(UndoneBy).ToArray();

    /// <summary>Reads the state value that <see cref="ToBytes"/> wrote.</summary>
    /// <exception cref="MalformedException">The input is not an entry.</exception>
    public static KeyLogEntry FromBytes(ReadOnlySpan<byte> bytes)
    {
        var reader = new CanonicalReader(bytes);
        var entry = new KeyLogEntry(reader.U32(), reader.U32(), reader.U8(), IdentityKeys.Decode(ref reader), reader.U64(), reader.I64())
        {
            Next = reader.U32(),
            UndoneBy = reader.U32(),
        };
        reader.End();
        return entry;
    }

    /// <summary>The protobuf form, which <see cref="FromMessage"/> reads.</summary>
    public V1.KeyOperationEntry ToMessage() => new()
    {
        Number = Number,
        Previous = Previous,
        SignerRank = SignerRank,
        SigningKey = Did.OfKey(Keys.SigningKey).ToString(),
        RotationKeys = { Keys.RotationKeys.Select(key => Did.OfKey(key).ToString()) },
        Height = Height,
        TimeMs = TimeMs,
        Next = Next,
        UndoneBy = UndoneBy,
    };

    /// <summary>Reads an entry from a node's answer. The answer alone proves nothing.</summary>
    /// <exception cref="MalformedException">The message does not hold an identity's keys.</exception>
    public static KeyLogEntry FromMessage(V1.KeyOperationEntry message) =>
        IdentityKeys.TryParse(message.SigningKey, message.RotationKeys, out var keys, out var problem)
            ? new KeyLogEntry(message.Number, message.Previous, (byte)message.SignerRank, keys, message.Height, message.TimeMs)
            {
                Next = message.Next,
                UndoneBy = message.UndoneBy,
            }
            : throw new MalformedException(problem);
}
