using Vivim.Protocol.Genesis;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Proofs;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions.Actions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>
/// Finds the key operations, removals and deletions of a journal that the chain lacks, and sends them again.
/// <para>
/// It looks for their effects in the state, because a node may have pruned their blocks. It needs no token, since the chain
/// may not know the device's key. The node's word can only keep it from signing.
/// </para>
/// </summary>
/// <param name="genesisHash">That of the folder's chain.</param>
internal sealed class LostActions(
    VivimClient client, SigningKey key, Did person, string genesisHash, JournalFolder folder, Action<string> warn)
{
    private const int MaxEntries = 1_000;
    private const int KeysPerProof = 100;

    private static readonly TimeSpan Retention = TimeSpan.FromDays(90);

    private readonly string ownKey = $"{Did.OfKey(key.PublicKey)}";

    private GenesisFile? offeredGenesis;

    /// <param name="entries">The person's entries without a document, oldest first.</param>
    public async Task ResendAsync(
        List<JournalEntry> entries, Protocol.V1.GetStatusResponse chain, long nowMs, CancellationToken cancellationToken)
    {
        var history = await client.GetKeyHistoryAsync(person, genesis: null, cancellationToken).ConfigureAwait(false);
        if (history is null) return;

        var operations = entries.FindAll(entry => entry.Transaction.Action is KeyOperationAction operation
            && !history.Entries.Skip(1).Any(made => made.Keys.Hash == operation.Keys.Hash));
        foreach (var entry in operations) await ResendOperationAsync(entry, chain, cancellationToken).ConfigureAwait(false);

        var undone = await ListUndoneAsync(entries, history, cancellationToken).ConfigureAwait(false);
        await SignAgainAsync(undone, cancellationToken).ConfigureAwait(false);

        // Only what holds may go, or a device that was away for long would forget what the chain has lost meanwhile.
        var oldestMs = nowMs - (long)Retention.TotalMilliseconds;
        var surplus = entries.Where(entry => entry.Transaction.Action is DeletePostAction).SkipLast(MaxEntries);
        var outdated = entries.Where(entry => entry.TimeMs < oldestMs).Union(surplus);
        foreach (var entry in outdated.Except(operations).Except(undone)) folder.Remove(entry);
    }

    private static string Describe(JournalEntry entry) => entry.Transaction.Action switch
    {
        RemoveDeviceAction removal => $"the removal of the device {Did.OfKey(removal.Key)}",
        DeletePostAction deletion => $"the deletion of the post {deletion.Post}",
        _ => "the deletion of your account",
    };

    /// <summary>The sender is a rotation key with its own nonces, so lost posts leave no gap before this one.</summary>
    private async Task ResendOperationAsync(JournalEntry entry, Protocol.V1.GetStatusResponse chain, CancellationToken cancellationToken)
    {
        var envelope = SpareSignature.Choose(entry.Transaction, entry.Spares, chain);
        try
        {
            await client.SubmitAsync(envelope, TimeSpan.Zero, cancellationToken).ConfigureAwait(false);
            warn("the chain has gone back, and lost your change of keys; it is sent again");
            await client.AwaitReceiptAsync(envelope.IdOn(entry.Transaction.ChainId), cancellationToken).ConfigureAwait(false);
        }
        catch (VivimException e) when (!e.IsTransient)
        {
            // With any other key, the person has moved on from this operation.
            if (((KeyOperationAction)entry.Transaction.Action).Keys.SigningKey != key.PublicKey) return;
            warn($"the chain has lost your change of keys, and refuses it now ({e.Reason}). "
                + "Your former key works again: replace it with your recovery code");
        }
    }

    /// <summary>Lists the removals and deletions whose effect the state lacks, in the order in which to send them.</summary>
    private async Task<List<JournalEntry>> ListUndoneAsync(
        List<JournalEntry> entries, KeyHistory history, CancellationToken cancellationToken)
    {
        if (entries.TrueForAll(entry => entry.Transaction.Action is KeyOperationAction)) return [];
        var identity = await client.GetIdentityAsync(person, cancellationToken).ConfigureAwait(false);
        if (identity.Deletion is not null) return [];

        List<JournalEntry> undone = [];
        foreach (var entry in entries)
        {
            if (entry.Transaction.Action is RemoveDeviceAction removal
                && identity.Devices.Any(device => device.Key == $"{Did.OfKey(removal.Key)}")
                && await IsRemovalLostAsync(entry, removal.Key, cancellationToken).ConfigureAwait(false))
            {
                undone.Add(entry);
            }
        }

        foreach (var batch in entries.Where(entry => entry.Transaction.Action is DeletePostAction).Chunk(KeysPerProof))
        {
            var posts = Array.ConvertAll(batch, entry => ((DeletePostAction)entry.Transaction.Action).Post);
            var genesis = await GetGenesisAsync(cancellationToken).ConfigureAwait(false);
            var facts = await client.ProveFactsAsync(posts.Select(post => SocialKey.Post(post)), genesis, cancellationToken)
                .ConfigureAwait(false);
            undone.AddRange(batch.Where((_, index) => facts.PostOf(posts[index]) is { IsDeleted: false }));
        }

        foreach (var entry in entries.Where(entry => entry.Transaction.Action is DeleteAccountAction))
        {
            // A key operation undoes a deletion on purpose, so one that follows it ends the entry.
            var signer = entry.Transaction.Envelope.Signer;
            var isRestored = history.Entries.SkipLast(1).Any(made => made.Keys.SigningKey == signer)
                || entries.Exists(later => later.Transaction.Action is KeyOperationAction && later.TimeMs > entry.TimeMs);
            if (isRestored)
            {
                folder.Remove(entry);
            }
            else if (signer == key.PublicKey && await IsDeletionLostAsync(entry, cancellationToken).ConfigureAwait(false))
            {
                undone.Add(entry);
            }
        }

        var isSigningKey = identity.SigningKey == ownKey;
        var isDevice = identity.Devices.Any(device => device.Key == ownKey);
        return undone.FindAll(entry => isSigningKey || (isDevice && entry.Transaction.Envelope.Signer == key.PublicKey));
    }

    /// <summary>Ends the entry if the person has approved the device again, perhaps on another machine.</summary>
    private async Task<bool> IsRemovalLostAsync(JournalEntry entry, PublicKey removed, CancellationToken cancellationToken)
    {
        var genesis = await GetGenesisAsync(cancellationToken).ConfigureAwait(false);
        var proven = await client.ProveIdentityAsync(person, genesis, cancellationToken).ConfigureAwait(false);
        if (!proven.Devices.Any(device => device.Key == removed)) return false;

        var isApproved = await client.ProveAddedSinceAsync(person, removed, entry.TimeMs, genesis, cancellationToken)
            .ConfigureAwait(false);
        if (isApproved) folder.Remove(entry);
        return !isApproved;
    }

    /// <summary>Ends the entry if the account lives on beyond the deletion's nonce, as it does after an undo.</summary>
    private async Task<bool> IsDeletionLostAsync(JournalEntry entry, CancellationToken cancellationToken)
    {
        var genesis = await GetGenesisAsync(cancellationToken).ConfigureAwait(false);
        var facts = await client.ProveFactsAsync([StateKey.Account(person), SocialKey.Deletion(person)], genesis, cancellationToken)
            .ConfigureAwait(false);
        if (facts.ValueOf(SocialKey.Deletion(person)) is not null) return false;

        var nonce = facts.ValueOf(StateKey.Account(person)) is { } account ? AccountRecord.FromBytes(account.Span).Nonce : 0;
        if (nonce <= entry.Transaction.Nonce) return true;
        warn("your account is no longer deleted. If you have not restored it, delete it again");
        folder.Remove(entry);
        return false;
    }

    /// <summary>With a genesis of its own, a node could prove anything.</summary>
    private async Task<GenesisFile> GetGenesisAsync(CancellationToken cancellationToken)
    {
        offeredGenesis ??= await client.GetGenesisAsync(cancellationToken).ConfigureAwait(false);
        return $"{offeredGenesis.Hash}" == genesisHash
            ? offeredGenesis
            : throw new ProofException("the node's genesis is not that of the journal's chain");
    }

    /// <summary>
    /// The first bytes would not do: they share their nonces with posts and follows that are lost too, and so would wait
    /// behind a gap.
    /// </summary>
    private async Task SignAgainAsync(List<JournalEntry> undone, CancellationToken cancellationToken)
    {
        List<JournalEntry> lost = [];
        foreach (var entry in undone)
        {
            // The chain may have taken it after the state that was read, or the person has added the device again since.
            var known = await client.GetTransactionAsync(entry.Transaction.Id, cancellationToken).ConfigureAwait(false);
            if (known is not ({ Receipt.Code: Person.Succeeded } or { Pending.Reason: "" })) lost.Add(entry);
        }

        if (lost.Count == 0) return;
        var signer = await client.AsAsync(key, person, cancellationToken).ConfigureAwait(false);
        var actions = lost.Select(entry => V1.TransactionBody.Parser.ParseFrom(entry.Transaction.Envelope.Body.Span));
        var transactions = await signer.PrepareAsync(actions, cancellationToken).ConfigureAwait(false);

        // An old proof looks like a loss. So an account's deletion, which comes last, leaves the device only with a nonce
        // that is stale on any chain that has executed the first one.
        if (lost[^1].Transaction is { Action: DeleteAccountAction } first && transactions[^1].Nonce > first.Nonce)
        {
            lost.RemoveAt(lost.Count - 1);
            transactions = [.. transactions.SkipLast(1)];
            if (lost.Count == 0) return;
        }

        var more = lost.Count > 1 ? $" and {lost.Count - 1} more" : "";
        warn($"the chain has gone back, and lost {Describe(lost[0])}{more}; it is sent again");

        // The next look then finds these pending, and signs no third time.
        foreach (var (entry, transaction) in lost.Zip(transactions)) folder.Write(entry with { Transaction = transaction });
        await client.CommitAsync(transactions, cancellationToken).ConfigureAwait(false);
    }
}
