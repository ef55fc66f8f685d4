using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Projections;
using Vivim.Storage.Content;

namespace Vivim.Social.Feeds;

/// <summary>
/// The preferences of all persons at this cluster. Every node gives the same answers. Callers take turns by their addresses.
/// </summary>
public sealed class Preferences : IDisposable
{
    /// <summary>The most muted words, and the most followed tags. Each adds to the cost of a page.</summary>
    private const int MaxTerms = 200;

    private readonly ContentStores stores;
    private readonly FeedSettings settings;
    private readonly FollowedLabelers labelers;
    private readonly KeyedLimiter turns = KeyedLimiter.CreateOnePerKey();

    internal Preferences(ContentStores stores, FeedSettings settings, FollowedLabelers labelers)
    {
        this.stores = stores;
        this.settings = settings;
        this.labelers = labelers;
    }

    /// <summary>Null where the table is the node's own.</summary>
    internal PreferenceCache? Cache { get; init; }

    /// <inheritdoc cref="Cache"/>
    internal PreferenceNotices? Notices { get; init; }

    /// <summary>Null where no feeds follow the blocks.</summary>
    internal PrivateBlocks? Blocks { get; init; }

    public Task<List<Preference>> List(Did person, string origin, CancellationToken cancellation) =>
        UseTable(origin, table => table.List($"{person}"), cancellation);

    /// <inheritdoc cref="PreferenceTable.ListChanges"/>
    public Task<List<Preference>> ListChanges(Did person, string origin, CancellationToken cancellation) =>
        UseTable(origin, table => table.ListChanges($"{person}"), cancellation);

    /// <summary>How a person wants to see things now. A visitor, who is null, has no preferences.</summary>
    public async Task<Viewer> ViewerOf(Did? person, string origin, CancellationToken cancellation)
    {
        var preferences = person is { } known ? await ListOrRecall(known, origin, cancellation) : [];
        return new(person, preferences, settings with { Labelers = labelers.All }) { Origin = origin };
    }

    /// <summary>Sets a preference, or removes it if its value is empty. A read mark only moves on, whichever device is late.</summary>
    /// <exception cref="CallRefusedException">INVALID_ARGUMENT or PREFERENCES_LIMITED.</exception>
    public async Task Set(Did person, string origin, Preference preference, CancellationToken cancellation)
    {
        Viewer.Require(preference);
        if (preference is { Kind: PreferenceKind.Mute or PreferenceKind.Block, Value.Length: > 0 }
            && Did.Parse(preference.Name) == person)
        {
            throw ErrorReason.InvalidArgument.Because("you cannot mute or block yourself");
        }

        if (preference.ChangedMs < 0 || preference.ChangedMs > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        {
            throw ErrorReason.InvalidArgument.Because("changed_ms is 0, or a time in milliseconds since 1970");
        }

        try
        {
            await UseTable(origin, Write, cancellation);
        }
        finally
        {
            // A write that has failed for its caller may still have been committed.
            Cache?.Invalidate($"{person}");
            if (preference.Kind == PreferenceKind.Block) Blocks?.Invalidate($"{person}");
            if (Notices is not null) await Notices.Tell($"{person}", preference.Kind);
        }

        // The loop copies a block in any case. This copy is for the caller, whose next read must show it.
        if (preference.Kind == PreferenceKind.Block && Blocks is not null) await Blocks.Copy(person, cancellation);

        // This node's copy then holds the change, even if the database goes away before the next page.
        if (Cache is not null) await ListOrRecall(person, origin, cancellation);

        bool Write(PreferenceTable table)
        {
            if (preference is { Kind: PreferenceKind.MuteWord or PreferenceKind.FollowTag, Value.Length: > 0 })
            {
                RequireRoom(table, person, preference);
            }

            if (preference.Kind == PreferenceKind.Read) table.Change($"{person}", preference.Kind, preference.Name, MoveOn);
            else table.Set($"{person}", preference, stores.NowMs);
            return true;
        }

        string MoveOn(string present) => preference.Value.Length == 0
            ? preference.Value
            : $"{new[] { present, preference.Value }.Where(mark => mark.Length > 0).Max(EventCursor.Parse)}";
    }

    public void Dispose() => turns.Dispose();

    private async Task<T> UseTable<T>(string origin, Func<PreferenceTable, T> work, CancellationToken cancellation)
    {
        using var turn = await turns.Take(origin, cancellation);
        return await stores.Preferences(work, cancellation);
    }

    private static void RequireRoom(PreferenceTable table, Did person, Preference added)
    {
        if (table.ListNames($"{person}", added.Kind).Count(other => other != added.Name) < MaxTerms) return;
        var unit = added.Kind == PreferenceKind.MuteWord ? "muted words" : "followed tags";
        throw ErrorReason.PreferencesLimited.Because(
            $"a person has at most {MaxTerms} {unit}: remove one", ErrorMetadata.OfLimit(MaxTerms, unit));
    }

    private Task<List<Preference>> ListOrRecall(Did person, string origin, CancellationToken cancellation) =>
        Cache?.Read($"{person}", token => List(person, origin, token), cancellation) ?? List(person, origin, cancellation);
}
