using Vivim.Client;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Devices.Keys;

/// <summary>Proves that a person has had a key, which the state does not tell.</summary>
internal static class FormerKeys
{
    /// <summary>Proves that a key which the state no longer has was once a person's, since logs outlive keys.</summary>
    /// <returns>Null if the node shows no such proof.</returns>
    public static async Task<KeyStanding?> ProveAsync(
        VivimClient client, GenesisFile genesis, Did person, PublicKey key, CancellationToken cancellation)
    {
        var history = await client.GetKeyHistoryAsync(person, genesis, cancellation);
        if (history?.Entries.Any(entry => entry.Keys.SigningKey == key) == true)
        {
            return new KeyStanding(IsAgent: false, IsFormer: true);
        }

        try
        {
            return await ProveDeviceAsync(client, genesis, person, key, fromHeight: 0, cancellation);
        }
        catch (VivimException e) when (FindOldestHeight(e) is { } oldest)
        {
            var standing = await ProveDeviceAsync(client, genesis, person, key, oldest, cancellation);
            if (standing is not null) return standing;

            var device = await client.ProveDeviceAsync(person, key, genesis, cancellation);
            return device is null ? null : new KeyStanding(device.IsAgent, IsFormer: true);
        }
    }

    private static ulong? FindOldestHeight(VivimException failure) =>
        failure.Reason == ErrorReason.CursorTooOld.Name ? failure.Metadata.OldestHeight : null;

    private static async Task<KeyStanding?> ProveDeviceAsync(
        VivimClient client, GenesisFile genesis, Did person, PublicKey key, ulong fromHeight, CancellationToken cancellation)
    {
        var from = new EventCursor(fromHeight, 0);
        var events = client.EventsAsync(from, types: ["DEVICE_ADDED"], subjects: [Did.OfKey(key)], cancellationToken: cancellation);
        await foreach (var added in events)
        {
            var answer = await client.GetBlockAsync(EventCursor.Parse(added.Cursor).Height, cancellation);
            // A mined block may hold transactions that were skipped, and have no receipt to prove.
            var named = Decode(Block.FromBytes(answer.Block.Span))
                .Where(one => one.Sender == person && one.Id.ToString() == added.TransactionId);
            foreach (var transaction in named)
            {
                if (DeviceProof.FindAdded(transaction, person, key) is not { } device) continue;

                // The id is the hash of the body, so the proven receipt vouches for the body too.
                var proven = await client.ProveReceiptAsync(transaction.Id, genesis, cancellation);
                if (proven.Receipt.Code == ReceiptCode.Ok) return new KeyStanding(device.IsAgent, IsFormer: true);
            }
        }

        return null;
    }

    private static IEnumerable<Transaction> Decode(Block block)
    {
        foreach (var envelope in block.Transactions)
        {
            if (Transaction.TryDecode(envelope, out var transaction, out _)) yield return transaction;
        }
    }
}
