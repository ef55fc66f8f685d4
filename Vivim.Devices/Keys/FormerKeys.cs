using Vivim.Client;
using Vivim.Protocol.Blocks;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.Transactions;

namespace Vivim.Devices.Keys;

/// <summary>Proves when a person was given a key, which the state does not tell.</summary>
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
            return await ProveDeviceAsync(client, genesis, person, key, new Search(), cancellation);
        }
        catch (VivimException e) when (FindOldestHeight(e) is { } oldest)
        {
            var standing = await ProveDeviceAsync(client, genesis, person, key, new Search(oldest), cancellation);
            if (standing is not null) return standing;

            var device = await client.ProveDeviceAsync(person, key, genesis, cancellation);
            return device is null ? null : new KeyStanding(device.IsAgent, IsFormer: true);
        }
    }

    /// <summary>Whether a key operation or an <c>add_device</c> has given a person the key, at a block time or later.</summary>
    public static async Task<bool> ProveAddedSinceAsync(
        VivimClient client, GenesisFile genesis, Did person, PublicKey key, long sinceMs, CancellationToken cancellation)
    {
        var history = await client.GetKeyHistoryAsync(person, genesis, cancellation);
        if (history?.Latest is { } latest && latest.Keys.SigningKey == key) return latest.TimeMs >= sinceMs;

        try
        {
            return await ProveDeviceAsync(client, genesis, person, key, new Search(0, sinceMs), cancellation) is not null;
        }
        catch (VivimException e) when (FindOldestHeight(e) is { } oldest)
        {
            // The addition may be in a block that the node lacks, and the device must not be shut out for ever.
            return (await client.GetBlockAsync(oldest, cancellation)).TimeMs > sinceMs
                || await ProveDeviceAsync(client, genesis, person, key, new Search(oldest, sinceMs), cancellation) is not null;
        }
    }

    private static ulong? FindOldestHeight(VivimException failure) =>
        failure.Reason == ErrorReason.CursorTooOld.Name ? failure.Metadata.OldestHeight : null;

    private static async Task<KeyStanding?> ProveDeviceAsync(
        VivimClient client, GenesisFile genesis, Did person, PublicKey key, Search search, CancellationToken cancellation)
    {
        var from = new EventCursor(search.FromHeight, 0);
        var events = client.EventsAsync(from, types: ["DEVICE_ADDED"], subjects: [Did.OfKey(key)], cancellationToken: cancellation);
        await foreach (var added in events)
        {
            var answer = await client.GetBlockAsync(EventCursor.Parse(added.Cursor).Height, cancellation);
            if (answer.TimeMs < search.SinceMs) continue;

            // A mined block may hold transactions that were skipped, and have no receipt to prove.
            var named = Decode(Block.FromBytes(answer.Block.Span))
                .Where(one => one.Sender == person && one.Id.ToString() == added.TransactionId);
            foreach (var transaction in named)
            {
                if (DeviceProof.FindAdded(transaction, person, key) is not { } device) continue;

                // The id is the hash of the body, so the proven receipt vouches for the body too.
                var proven = await client.ProveReceiptAsync(transaction.Id, genesis, cancellation);
                if (proven.Receipt.Code == ReceiptCode.Ok && proven.TimeMs >= search.SinceMs)
                {
                    return new KeyStanding(device.IsAgent, IsFormer: true);
                }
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

    /// <summary>Where to look for an addition, and the earliest block time that counts.</summary>
    private readonly record struct Search(ulong FromHeight = 0, long SinceMs = 0);
}
