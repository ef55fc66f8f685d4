using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Social.Content.Cache;
using Vivim.Social.Content.Outsiders;
using Vivim.Social.Takedowns;
using Vivim.Storage.Content;

namespace Vivim.Social.Content.Sources;

/// <summary>Finds files on this node, on the other members, in the feeds, in the cache, and on outsiders.</summary>
internal sealed class ContentSources(
    LocalSource local, ContentPeers peers, DeletedFiles deleted, OutsiderClient outsiders, PublicFiles publicFiles,
    TakedownFilter takedowns)
{
    public LocalSource Local => local;

    public ContentPeers Peers => peers;

    public DeletedFiles Deleted => deleted;

    public TakedownFilter Takedowns => takedowns;

    public FeedTexts Texts { get; } = new();

    public OutsiderClient Outsiders => outsiders;

    public PublicFiles Public => publicFiles;

    /// <summary>Asks all members at once what they hold of at most 100 files.</summary>
    /// <param name="keep">Whether to restart the grace period of these files.</param>
    public async Task<Survey> Survey(List<Cid> files, bool keep, CancellationToken cancellation) => new(
        files,
        await Task.WhenAll(peers.Sources.Prepend(local)
            .Select(async source => (source, await source.Inventory(files, keep, cancellation)))));

    /// <summary>Opens a file. If this node holds it whole, the reader turns to other nodes only after it has found damage.</summary>
    /// <param name="reach">Whom to ask if no member holds the file.</param>
    /// <exception cref="CallRefusedException">CONTENT_UNKNOWN or CONTENT_UNAVAILABLE.</exception>
    public Task<ContentReader> Open(Cid file, Reach reach, CancellationToken cancellation) =>
        Open(file, reach, reader: null, cancellation);

    /// <summary>Opens a file for a caller, who may have got it with a message from any operator.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNKNOWN or CONTENT_UNAVAILABLE.</exception>
    public Task<ContentReader> OpenFor(ContentCaller caller, Cid file, CancellationToken cancellation) =>
        Open(file, Reach.Strangers, caller.Owner, cancellation);

    /// <summary>Opens a file at a member that is known to hold it, without a survey.</summary>
    /// <exception cref="CallRefusedException">CONTENT_UNAVAILABLE or FILE_TAKEN_DOWN.</exception>
    public async Task<ContentReader> OpenAt(IContentSource holder, Cid file, CancellationToken cancellation)
    {
        takedowns.RequireReadable(file);
        return (await OpenAt([holder], file, cancellation)).Obey(takedowns);
    }

    /// <summary>Opens a file of the cluster although it is taken down, so that a moderator can decide an appeal.</summary>
    public Task<ContentReader> OpenForReview(Cid file, CancellationToken cancellation) =>
        Locate(file, Reach.Cluster, reader: null, cancellation);

    private async Task<ContentReader> Open(Cid file, Reach reach, string? reader, CancellationToken cancellation)
    {
        takedowns.RequireReadable(file);
        return (await Locate(file, reach, reader, cancellation)).Obey(takedowns);
    }

    private async Task<ContentReader> Locate(Cid file, Reach reach, string? reader, CancellationToken cancellation)
    {
        if (await deleted.IsWithheld(file, cancellation)) return await OpenWithheld(file, reach, reader, cancellation);
        if (await local.IndexOf(file, holding => holding == Holding.Whole, cancellation) is { } own)
            return new ContentReader(own, local, peers.Sources);
        var survey = await Survey([file], keep: false, cancellation);
        return survey.Holders(file) is { Count: > 0 } holders
            ? await OpenAt(holders, file, cancellation)
            : await OpenForeign(file, reach, reader, survey, cancellation);
    }

    private static async Task<ContentReader> OpenAt(List<IContentSource> holders, Cid file, CancellationToken cancellation)
    {
        var refused = new List<RefusedSender>();
        foreach (var holder in holders)
        {
            try
            {
                if (await TreeFrom(holder, file, cancellation) is { } tree) return new ContentReader(tree, holders, [], refused);
            }
            catch (MalformedException e)
            {
                refused.Add(new RefusedSender(holder.Name, e.Message));
            }
        }

        throw ContentReader.Unavailable($"the tree of {file}", refused);
    }

    private static async Task<FileTree?> TreeFrom(IContentSource source, Cid file, CancellationToken cancellation)
    {
        if (file.Codec == CidCodec.DagPb)
            return await source.Tree(file, cancellation) is { } claimed ? FileTree.Verify(file, claimed.Size, claimed.Nodes) : null;
        // Only the leaf proves the size of a file of one leaf. With a false size, the reader would blame the honest nodes.
        var bytes = new byte[UnixFs.LeafBytes];
        if (await source.Leaf(file, 0, bytes, cancellation) is not { } size) return null;
        if (size <= bytes.Length && Cid.Of(CidCodec.Raw, bytes.AsSpan(0, size)) == file) return new FileTree(size, [file.Digest]);
        await source.Blame(file, 0, cancellation);
        throw new MalformedException(ContentReader.WrongLeaf(0));
    }

    /// <summary>
    /// Anybody can name another operator's file in a post and delete that. So outsiders decide on their own copies.
    /// </summary>
    private async Task<ContentReader> OpenWithheld(
        Cid file, Reach reach, string? reader, CancellationToken cancellation)
    {
        try
        {
            return await OpenForeign(file, reach, reader, new Survey([file], []), cancellation);
        }
        catch (CallRefusedException e) when (e.Reason == ErrorReason.ContentUnknown)
        {
            throw ErrorReason.ContentUnknown.Because($"{file} belongs to a deleted post or account, or to a replaced version");
        }
    }

    private async Task<ContentReader> OpenForeign(
        Cid file, Reach reach, string? reader, Survey survey, CancellationToken cancellation)
    {
        if (await Texts.Read(file, cancellation) is { } text)
        {
            return new ContentReader(new FileTree(text.Length, [file.Digest]), [Texts], []) { IsForeign = true };
        }

        if (reach == Reach.Cluster) return await publicFiles.OpenWhole(file, cancellation) ?? throw survey.Unknown(file);
        var search = new FileSearch(outsiders, file);
        var found = reach >= Reach.Strangers && await publicFiles.FindUse(file, cancellation) is { Authors.Count: > 0 } use
            ? await publicFiles.Open(file, use, search, cancellation)
            : await search.FindPrivate(reach, reader, cancellation);
        return found ?? throw search.Explain(survey);
    }
}
