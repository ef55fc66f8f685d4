using System.Text.Json;
using Vivim.Ledger.Caching;
using Vivim.Protocol.Content;
using Vivim.Protocol.Feeds;
using Vivim.Protocol.Keys;
using Vivim.Social.Takedowns;

namespace Vivim.Social.Tables;

/// <summary>What a post's view depends on beside the tables. A reader's mutes and blocks are applied later.</summary>
/// <param name="Labelers">As the statements take them, like <paramref name="Passed"/>.</param>
internal sealed record ViewContext(TakedownList Takedowns, string Labelers, string Passed);

/// <summary>A post's view without the reader's own reaction.</summary>
/// <param name="Row">The post's number in the table of names.</param>
/// <param name="OriginalCursor">For a repost, the number of its original's cursor. Otherwise 0.</param>
internal sealed record StoredView(PostView View, long Row, long OriginalCursor)
{
    /// <summary>How many replies, quotes, reposts and reactions it has, even if the view hides them.</summary>
    public int Responses { get; init; }
}

/// <summary>
/// Keeps the views of posts and profiles that readers have built. The writer removes what a transaction changes before it
/// commits, and a read that overlaps such a commit adds nothing. So no read gets a view that is older than the file.
/// Thread-safe.
/// </summary>
internal sealed class ViewCache
{
    private const long PostBytes = 48 << 20;
    private const long ProfileBytes = 16 << 20;

    /// <summary>About what a view occupies beside its texts.</summary>
    private const int OverheadBytes = 1_024;

    private readonly Lock gate = new();
    private readonly BoundedCache<long, CachedPost> posts =
        new(PostBytes, weigh: post => Weigh(post.Stored.View.Document) + post.Stored.View.DocumentBytes.Length);
    private readonly BoundedCache<Did, ProfileView> profiles = new(ProfileBytes, weigh: profile => Weigh(profile.Document));

    /// <summary>The labelers that any view has heeded. Anybody may label, and the others must not empty the cache.</summary>
    private readonly HashSet<long> labelers = [];

    private string lastLabelers = "[]";

    /// <summary>Rises before and after each commit that changes a view, so it is odd during one.</summary>
    private long version;

    /// <summary>A read takes this before it begins its transaction, and passes it to the other methods.</summary>
    public long Version
    {
        get
        {
            lock (gate) return version;
        }
    }

    /// <summary>Finds a post's view. One that a later read has added may not fit this read's page, so it does not count.</summary>
    public StoredView? FindPost(long cursor, ViewContext context, long readVersion)
    {
        lock (gate)
        {
            return posts.TryGet(cursor, out var post) && post.Version <= readVersion && post.Context == context ? post.Stored : null;
        }
    }

    public void AddPost(long cursor, ViewContext context, StoredView stored, long readVersion)
    {
        lock (gate)
        {
            if (!IsCurrent(readVersion)) return;
            if (context.Labelers != lastLabelers) labelers.UnionWith(JsonSerializer.Deserialize<long[]>(context.Labelers)!);
            lastLabelers = context.Labelers;
            posts.Add(cursor, new CachedPost(stored, context, readVersion));
        }
    }

    /// <summary>Finds a profile as it is stored, even if it is taken down. This needs no transaction.</summary>
    public ProfileView? FindProfile(Did person)
    {
        lock (gate) return profiles.TryGet(person, out var profile) ? profile : null;
    }

    public void AddProfile(ProfileView profile, long readVersion)
    {
        lock (gate)
        {
            if (IsCurrent(readVersion)) profiles.Add(profile.Person, profile);
        }
    }

    /// <summary>Removes views, and takes no new ones until <see cref="EndCommit"/>.</summary>
    /// <param name="stale">Null for all.</param>
    public void BeginCommit(StaleViews? stale)
    {
        lock (gate)
        {
            version++;
            if (stale is null || labelers.Overlaps(stale.Labelers))
            {
                posts.Clear();
                profiles.Clear();
                return;
            }

            foreach (var cursor in stale.Posts) posts.Remove(cursor);
            foreach (var person in stale.Profiles) profiles.Remove(person);
        }
    }

    /// <summary>The transaction has ended, whether it was committed or not.</summary>
    public void EndCommit()
    {
        lock (gate) version++;
    }

    private static int Weigh(Document? document) =>
        OverheadBytes + (sizeof(char) * (document?.ListTextsWithAlts().Sum(text => text.Length) ?? 0));

    private bool IsCurrent(long readVersion) => readVersion == version && long.IsEvenInteger(version);

    private sealed record CachedPost(StoredView Stored, ViewContext Context, long Version);
}
