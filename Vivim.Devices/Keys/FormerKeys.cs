using Vivim.Client;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Devices.Keys;

/// <summary>Proves that a key which the state no longer has was once a person's, since logs outlive keys.</summary>
internal static class FormerKeys
{
    /// <returns>Null if the node shows no such proof.</returns>
    public static async Task<KeyStanding?> ProveAsync(
        VivimClient client, GenesisFile genesis, Did person, PublicKey key, CancellationToken cancellation)
    {
        var history = await client.GetKeyHistoryAsync(person, genesis, cancellation);
        if (history?.Entries.Any(entry => entry.Keys.SigningKey == key) == true)
        {
            return new KeyStanding(IsAgent: false, IsFormer: true);
        }

        var from = default(EventCursor);
        try
        {
            return await ProveDeviceAsync();
        }
        catch (VivimException e) when (e.Reason == ErrorReason.CursorTooOld.Name && e.Metadata.OldestHeight is { } oldest)
        {
            from = new EventCursor(oldest, 0);
            return await ProveDeviceAsync() ?? await ProveByPeersAsync();
        }

        async Task<KeyStanding?> ProveByPeersAsync()
        {
            var device = await client.ProveDeviceAsync(person, key, genesis, cancellation);
            return device is null ? null : new KeyStanding(device.IsAgent, IsFormer: true);
        }

        async Task<KeyStanding?> ProveDeviceAsync()
        {
            var events = client.EventsAsync(
                from, types: ["DEVICE_ADDED"], subjects: [Did.OfKey(key)], cancellationToken: cancellation);
            await foreach (var added in events)
            {
                var block = await client.GetBlockAsync(EventCursor.Parse(added.Cursor).Height, cancellation);

                // A mined block may hold transactions that were skipped, and have no receipt to prove.
                var named = Decode(Block.FromBytes(block.Block.Span))
                    .Where(one => one.Sender == person && one.Id.ToString() == added.TransactionId);
                foreach (var transaction in named)
                {
                    if (await ProveAdditionAsync(transaction) is { } standing) return standing;
                }
            }

            return null;
        }

        // The id is the hash of the body, so the proven receipt vouches for the body too.
        async Task<KeyStanding?> ProveAdditionAsync(Transaction transaction) =>
            DeviceProof.FindAdded(transaction, person, key) is { } device
            && (await client.ProveReceiptAsync(transaction.Id, genesis, cancellation)).Receipt.Code == ReceiptCode.Ok
                ? new KeyStanding(device.IsAgent, IsFormer: true)
                : null;
    }

    private static IEnumerable<Transaction> Decode(Block block)
    {
        foreach (var envelope in block.Transactions)
        {
            if (Transaction.TryDecode(envelope, out var transaction, out _)) yield return transaction;
        }
    }
}
