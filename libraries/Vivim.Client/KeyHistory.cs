using Vivim.Protocol.Keys;
using Vivim.Protocol.State;

namespace Vivim.Client;

/// <summary>All key operations of an identity in order, with the registration first (docs/spec/keys.md).</summary>
/// <param name="TimeMs">The block time of the answer, in milliseconds since 1970 (UTC).</param>
public sealed record KeyHistory(Did Did, IReadOnlyList<KeyLogEntry> Entries, ulong Height, long TimeMs)
{
    /// <summary>The operation that set the present keys.</summary>
    public KeyLogEntry Latest => Entries[^1];

    /// <summary>The operations that a rotation key can still undo, oldest first.</summary>
    public IEnumerable<KeyLogEntry> UndoableBy(PublicKey key) =>
        Entries.Where(entry => entry.IsOpen(TimeMs) && PreviousOf(entry).Keys.RankOf(key) < entry.SignerRank);

    /// <summary>Whether a weaker key has put another key first among the rotation keys. A thief does that to lock the owner out.</summary>
    public bool ReplacesRecoveryKey(KeyLogEntry entry) =>
        entry.SignerRank > 0 && entry.Keys.RotationKeys[0] != PreviousOf(entry).Keys.RotationKeys[0];

    /// <summary>The operation that an entry follows.</summary>
    public KeyLogEntry PreviousOf(KeyLogEntry entry) => Entries[(int)entry.Previous];

    /// <summary>
    /// Whether a rotation key's next operation would be final. It is not while some other key can still undo it, or an operation before it.
    /// </summary>
    public bool IsInControl(PublicKey key) =>
        Entries.Where(entry => entry.IsOpen(TimeMs)).Select(PreviousOf).Append(Latest).All(entry => entry.Keys.RankOf(key) == 0);
}
