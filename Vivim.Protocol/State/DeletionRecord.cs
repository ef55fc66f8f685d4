using System.Globalization;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Keys;

namespace Vivim.Protocol.State;

/// <summary>The deletion of an account (docs/spec/keys.md). It stays in the state, unless it is undone.</summary>
/// <param name="TimeMs">Block time in milliseconds since 1970 (UTC).</param>
public sealed record DeletionRecord(ulong Height, long TimeMs)
{
    /// <summary>The last block time at which the deletion can be undone. After it, nodes erase the account's data.</summary>
    public long OpenUntilMs => TimeMs + KeyLogEntry.UndoWindowMs;

    /// <summary>Reads a state value, which is absent for an account that is not deleted.</summary>
    /// <exception cref="MalformedException">The input is not a deletion.</exception>
    public static DeletionRecord? FromState(byte[]? value)
    {
        if (value is null) return null;
        var reader = new CanonicalReader(value);
        return SocialCoding.Whole(new DeletionRecord(reader.U64(), reader.I64()), ref reader);
    }

    /// <summary>The state value under <see cref="SocialKey.Deletion"/>.</summary>
    public byte[] ToBytes() => new CanonicalWriter().U64(Height).I64(TimeMs).ToArray();

    /// <summary>The protobuf form.</summary>
    public V1.AccountDeletion ToMessage() => new() { Height = Height, TimeMs = TimeMs, OpenUntilMs = OpenUntilMs };

    /// <summary>Tells the account's owner why nothing works, and until when that can be undone.</summary>
    public string Describe(in Did account)
    {
        var end = DateTimeOffset.FromUnixTimeMilliseconds(OpenUntilMs).ToString("u", CultureInfo.InvariantCulture);
        return $"{account} was deleted at height {Height}; only its recovery code can undo that, and only until {end}";
    }
}
