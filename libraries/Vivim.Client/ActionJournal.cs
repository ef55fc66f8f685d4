using Vivim.Protocol;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Client;

/// <summary>
/// A device's copies of what an operator must not lose: its key operations, removals of devices, deletions and recent
/// texts (docs/spec/healing.md). It holds no key. Several programs may share the folder.
/// </summary>
/// <param name="folder">It is created when there is something to keep.</param>
/// <param name="onWarning">Learns what the chain has lost, and what cannot be kept or sent again.</param>
public sealed class ActionJournal(string folder, Action<string> onWarning)
{
    internal bool IsEmpty => !Directory.Exists(folder);

    /// <exception cref="FormatException">The hash, which a node has named, is none.</exception>
    internal JournalFolder Open(string genesisHash) => new(Path.Combine(folder, $"{Hash256.FromHex(genesisHash)}"), onWarning);

    internal void Warn(string warning) => onWarning(warning);

    /// <summary>Notes a transaction that has succeeded. A failure only warns, since the action has taken effect.</summary>
    /// <param name="signer">Signs the spares of a key operation. Null keeps none.</param>
    /// <param name="document">That of a post, an edit or a profile. Null keeps none.</param>
    internal void Keep(string genesisHash, Transaction transaction, long nowMs, SigningKey? signer, byte[]? document)
    {
        try
        {
            if (transaction.Action is AddDeviceAction added)
            {
                Open(genesisHash).Remove(transaction.Sender, JournalEntry.NameDevice(added.Device.Key));
            }
            else if (JournalEntry.Create(transaction, nowMs, signer, document) is { } entry)
            {
                Open(genesisHash).Write(entry);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            onWarning($"it is done, but this device cannot send it again if the chain loses it: {e.Message}");
        }
    }
}
