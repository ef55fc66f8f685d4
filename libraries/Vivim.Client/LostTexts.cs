using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions.Actions;

namespace Vivim.Client;

/// <summary>Uploads the texts of a journal again that the node's feeds lack, and forgets the outdated ones.</summary>
internal sealed class LostTexts(VivimClient client, SigningKey key, Did person, JournalFolder folder)
{
    /// <summary>So many posts fit into one call.</summary>
    private const int MaxEntries = 50;

    private static readonly TimeSpan Retention = TimeSpan.FromDays(30);

    /// <param name="entries">The person's entries with a document, oldest first.</param>
    public async Task ResendAsync(List<JournalEntry> entries, long nowMs, CancellationToken cancellationToken)
    {
        foreach (var entry in entries.SkipLast(MaxEntries)) folder.Remove(entry);
        var recent = entries.TakeLast(MaxEntries).ToList();

        var missing = await ListMissingAsync(recent, cancellationToken).ConfigureAwait(false);
        foreach (var entry in missing) await UploadAsync(entry, cancellationToken).ConfigureAwait(false);

        var oldestMs = nowMs - (long)Retention.TotalMilliseconds;
        foreach (var entry in recent.Where(entry => entry.TimeMs < oldestMs)) folder.Remove(entry);
    }

    /// <summary>Returns null for a profile.</summary>
    private static Hash256? GetPost(JournalEntry entry) => entry.Transaction.Action switch
    {
        PostAction => entry.Transaction.Id,
        EditPostAction edit => edit.Post,
        _ => null,
    };

    private async Task<List<JournalEntry>> ListMissingAsync(List<JournalEntry> entries, CancellationToken cancellationToken)
    {
        List<JournalEntry> missing = [];
        var byPost = entries.Where(entry => GetPost(entry) is not null).ToDictionary(entry => $"{GetPost(entry)}");
        var posts = byPost.Count > 0
            ? await client.PublicFeeds().FindAllAsync(byPost.Keys, cancellationToken).ConfigureAwait(false)
            : [];
        foreach (var post in posts)
        {
            if (!byPost.TryGetValue(post.Id, out var entry)) continue;
            if (post.IsDeleted) folder.Remove(entry);
            else if (post.Missing.Length > 0) missing.Add(entry);
        }

        if (entries.Find(entry => GetPost(entry) is null) is { } profile
            && await client.People().GetProfilesAsync([person], cancellationToken).ConfigureAwait(false) is [{ IsMissing: true }])
        {
            missing.Add(profile);
        }

        return missing;
    }

    /// <summary>Another device may have replaced the text, which must then not return.</summary>
    private async Task UploadAsync(JournalEntry entry, CancellationToken cancellationToken)
    {
        var post = GetPost(entry);
        var stateKey = post is { } id ? SocialKey.Post(id) : SocialKey.Profile(person);
        var genesis = await client.GetGenesisAsync(cancellationToken).ConfigureAwait(false);
        var facts = await client.ProveFactsAsync([stateKey], genesis, cancellationToken).ConfigureAwait(false);
        if (facts.ValueOf(stateKey) is not { } value) return;

        var record = post is null ? null : PostRecord.FromBytes(value.Span);
        var latest = record?.Latest ?? Revision.FromBytes(value.Span);
        if (record is { IsDeleted: true } || latest.Files.Document != Cid.Of(CidCodec.Raw, entry.Document.Span)) return;

        using var bytes = new MemoryStream(entry.Document.ToArray());
        var reason = post is null ? PostFiles.ProfilePinReason : PostFiles.PinReason;
        await client.Content(key).PutAsync(bytes, reason: reason, cancellationToken: cancellationToken).ConfigureAwait(false);
    }
}
