using Microsoft.Extensions.Logging;
using Vivim.Protocol.Content;
using Vivim.Social.Content.Cache;
using Vivim.Social.Content.Documents;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Content.Sessions;
using Vivim.Social.Content.Sources;
using Vivim.Social.Content.Workers;

namespace Vivim.Social.Content;

/// <summary>What anybody may know about a node's content.</summary>
/// <param name="Files">The files on this node.</param>
/// <param name="Bytes">The sum of their sizes.</param>
/// <param name="Missing">The files of the cluster that had a pin and too few replicas when this node last looked.</param>
public sealed record ContentSummary(long Files, long Bytes, int Missing);

/// <summary>The content of one node, for the gateway. Every method refuses a call by throwing CallRefusedException. Thread-safe.</summary>
public sealed class NodeContent : IDisposable
{
    private readonly LocalSource local;
    private readonly ContentPeers peers;
    private readonly ContentStores stores;
    private readonly ContentSources sources;
    private readonly OutsiderServer server;

    internal NodeContent(string name, ContentStores stores, ContentPeers peers)
    {
        (local, this.peers) = (new LocalSource(name, stores), peers);
        this.stores = stores;
        Deleted = new DeletedFiles(stores);
        var outsiders = new OutsiderClient(peers, peers.Clock);
        sources = new ContentSources(local, peers, Deleted, outsiders, new PublicFiles(stores, outsiders), stores.Takedowns);
        Replication = new Replication(stores, sources);
        var secondHolder = new SecondHolder(stores, sources, peers.Loggers.CreateLogger<SecondHolder>());
        Pins = new Pins(stores, sources, Replication, secondHolder);
        Uploads = new Uploads(stores, local, Pins);
        var spread = new DocumentSpread(stores, local, peers);
        Arrived = spread.Arrived;
        Publisher = new Publisher(stores, local, Pins, spread);
        Downloads = new Downloads(stores, sources);
        Posts = new PostContent(stores, sources);
        Scrub = new ContentScrub(stores, local);
        Sweep = new ContentSweep(stores, sources, Uploads, Downloads, Replication);
        server = new OutsiderServer(sources, Posts, peers.Clock);
        peers.Serve(local, Replication, sources.Outsiders, server, spread);
    }

    public Uploads Uploads { get; }

    public Publisher Publisher { get; }

    public Downloads Downloads { get; }

    public Pins Pins { get; }

    public ContentSummary Summary => new(local.Total.Files, local.Total.Bytes, Replication.Missing.Count);

    internal IPostContent Posts { get; }

    internal ArrivedDocuments Arrived { get; }

    internal DeletedFiles Deleted { get; }

    internal ContentSources Sources => sources;

    internal FeedTexts Texts => sources.Texts;

    internal PublicFiles Public => sources.Public;

    internal OutsiderClient Outsiders => sources.Outsiders;

    internal Replication Replication { get; }

    internal ContentScrub Scrub { get; }

    internal ContentSweep Sweep { get; }

    /// <summary>Opens a file of this node that contains a block.</summary>
    /// <param name="asksOthers">Whether other nodes may supply the leaves that are damaged here.</param>
    /// <returns>Null if this node has no such file, or only that of a deleted post.</returns>
    public async Task<ContentReader?> OpenFileWith(Cid block, bool asksOthers, CancellationToken cancellation)
    {
        stores.Takedowns.RequireReadable(block);
        await foreach (var own in local.ListIndexesWith(block, cancellation))
        {
            if (!stores.Takedowns.Allows(own.Tree.Cid)) continue;
            var reader = new ContentReader(own, local, asksOthers ? peers.Sources : []).Obey(stores.Takedowns);
            if (!await Deleted.IsWithheld(reader.Tree.Cid, cancellation)) return reader;
        }

        return null;
    }

    /// <summary>Opens a file at the members that hold it. It asks no outsider, and takes no session and no quota.</summary>
    /// <returns>Null if nobody in this cluster has pinned the file.</returns>
    public async Task<ContentReader?> OpenPinned(Cid file, CancellationToken cancellation) =>
        await stores.Claims(claims => claims.WantedSize(file), cancellation) is null
            ? null
            : await sources.Open(file, Reach.Cluster, cancellation);

    /// <summary>Opens a file of a public post or profile at any operator. It takes no session and no quota.</summary>
    /// <returns>Null if no present post or profile has the file.</returns>
    public async Task<ContentReader?> OpenPublic(ContentCaller caller, Cid file, CancellationToken cancellation)
    {
        stores.Takedowns.RequireReadable(file);
        if ((await Public.FindUse(file, cancellation)).Authors.Count == 0) return null;
        if (await Public.OpenWhole(file, cancellation) is { } cached) return cached.Obey(stores.Takedowns);
        using var turn = await Public.TakeTurn(caller.Origin, cancellation);
        return await sources.Open(file, Reach.Strangers, cancellation);
    }

    public void Dispose()
    {
        Uploads.Dispose();
        Replication.Dispose();
        server.Dispose();
        Public.Dispose();
        Outsiders.Dispose();
    }
}
