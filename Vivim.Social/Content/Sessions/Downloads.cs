using System.Security.Cryptography;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Content.Sources;

namespace Vivim.Social.Content.Sessions;

/// <summary>
/// The download sessions of one node. They live in memory, because a client resumes with its own bitmap in any new session.
/// For the same reason a new session is never refused: it displaces the oldest session of the caller that has the most.
/// </summary>
public sealed class Downloads
{
    /// <summary>How long a session and its reservation last.</summary>
    internal static readonly TimeSpan Duration = TimeSpan.FromHours(1);

    private const int MaxOfOwner = 16, MaxInAll = 256;

    private readonly ContentStores stores;
    private readonly ContentSources sources;
    private readonly Lock gate = new();

    /// <summary>The oldest session comes first.</summary>
    private readonly List<Session> sessions = [];

    internal Downloads(ContentStores stores, ContentSources sources) => (this.stores, this.sources) = (stores, sources);

    /// <summary>Opens a file. If other nodes must send it, it counts against the quota unless the caller has pinned it.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNKNOWN, CONTENT_UNAVAILABLE or STORAGE_QUOTA_EXCEEDED.</exception>
    public async Task<(string Id, ContentReader Reader)> Create(ContentCaller caller, Cid cid, CancellationToken cancellation)
    {
        var reader = await sources.OpenFor(caller, cid, cancellation);
        var expiresAtMs = stores.NowMs + (long)Duration.TotalMilliseconds;
        if (!reader.IsLocal && await stores.Claims(claims => claims.Find(caller.Owner, cid), cancellation) is null)
        {
            await stores.Claims(
                claims => claims.Reserve(caller.Owner, Reservation(cid), reader.Tree.Size, expiresAtMs, stores.QuotaOf(caller)),
                cancellation);
        }

        var session = new Session(RandomNumberGenerator.GetHexString(32, lowercase: true), caller, reader, stores.Clock.GetTimestamp());
        Task ending;
        lock (gate)
        {
            var older = Displaced(caller);
            sessions.Add(session);
            ending = older is null ? Task.CompletedTask : End(older.Caller, older.Id, cancellation);
        }

        await ending;
        return (session.Id, reader);
    }

    /// <summary>The reader of a session.</summary>
    /// <exception cref="CallRefusedException">SESSION_UNKNOWN.</exception>
    public ContentReader Find(ContentCaller caller, string id)
    {
        lock (gate) return Own(caller).Find(session => session.Id == id)?.Reader ?? throw ErrorReason.SessionUnknown.Because();
    }

    /// <summary>Ends a session if it still exists. The caller's last session of a file gives the file's share of the quota back.</summary>
    public Task End(ContentCaller caller, string id, CancellationToken cancellation)
    {
        lock (gate)
        {
            if (Own(caller).Find(session => session.Id == id) is not { } ended) return Task.CompletedTask;
            sessions.Remove(ended);
            return ended.Reader.IsLocal || Own(caller).Exists(session => session.File == ended.File)
                ? Task.CompletedTask
                : stores.Claims(claims => claims.Release(caller.Owner, Reservation(ended.File)), cancellation);
        }
    }

    /// <summary>The files that have a session.</summary>
    internal HashSet<Cid> Files()
    {
        lock (gate) return [.. Live().Select(session => session.File)];
    }

    /// <summary>Sessions of one file share a reservation, so a client that retries does not pay twice.</summary>
    private string Reservation(Cid cid) => $"download {sources.Local.Name} {cid}";

    private Session? Displaced(ContentCaller caller) =>
        Own(caller) is { Count: >= MaxOfOwner } own ? own[0]
        : sessions.Count < MaxInAll ? null
        : sessions.GroupBy(session => session.Caller.Origin).MaxBy(group => group.Count())!.First();

    private List<Session> Own(ContentCaller caller) => Live().FindAll(session => session.Caller.Owner == caller.Owner);

    private List<Session> Live()
    {
        sessions.RemoveAll(session => stores.Clock.GetElapsedTime(session.CreatedAt) >= Duration);
        return sessions;
    }

    private sealed record Session(string Id, ContentCaller Caller, ContentReader Reader, long CreatedAt)
    {
        public Cid File => Reader.Tree.Cid;
    }
}
