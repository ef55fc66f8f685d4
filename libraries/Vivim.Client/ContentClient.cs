using Google.Protobuf;
using Grpc.Core;
using Vivim.Protocol;
using Vivim.Protocol.Content;
using Vivim.Protocol.Encoding;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Keys;
using Vivim.Protocol.State;
using Vivim.Protocol.Transactions;
using V1 = Vivim.Protocol.V1;

namespace Vivim.Client;

/// <summary>A file that the cluster has stored and pinned. The client has computed the CID itself.</summary>
/// <param name="SentBytes">The bytes that this call had to send. An earlier call has sent the rest.</param>
public sealed record Uploaded(ContentFile File, long SentBytes);

/// <summary>A file of which the client has verified every leaf.</summary>
/// <param name="Size">The bytes of the file.</param>
/// <param name="ReceivedBytes">The bytes that this call had to fetch. The target already had the rest.</param>
/// <param name="Refused">The nodes that sent wrong bytes, according to the connected node.</param>
public sealed record Downloaded(long Size, long ReceivedBytes, IReadOnlyList<V1.RefusedSender> Refused);

/// <summary>Reports how many of a file's bytes are done.</summary>
public delegate void TransferProgress(long doneBytes, long totalBytes);

/// <summary>
/// Stores and reads files with the key of a person or an operator. It trusts the node with no byte. A transfer needs about 1 MiB of memory.
/// A broken transfer throws <see cref="VivimException"/>, and a second call continues it. A client with several
/// addresses does that by itself. Safe for concurrent use. Does not own the key.
/// </summary>
public sealed class ContentClient
{
    /// <summary>The reason if the connected node itself sends or stores something else than the CID names.</summary>
    public const string ContentWrong = "CONTENT_WRONG";

    /// <summary>The reason if a file changes while it is uploaded. The client then aborts the upload.</summary>
    public const string FileChanged = "FILE_CHANGED";

    private readonly TokenCalls calls;
    private readonly V1.Content.ContentClient content;
    private readonly TimeProvider time;

    internal ContentClient(TokenCalls calls, V1.Content.ContentClient content, TimeProvider time) =>
        (this.calls, this.content, this.time) = (calls, content, time);

    /// <summary>
    /// Submits a post, an edit or a profile together with its document, and returns once both are durable.
    /// Without an answer the outcome is unknown, so the client resends the same bytes for up to 5 minutes.
    /// </summary>
    /// <exception cref="VivimException">The node has refused the transaction or the document.</exception>
    public async Task<V1.SubmitResponse> PublishAsync(
        Transaction transaction, ReadOnlyMemory<byte> document, CancellationToken cancellationToken = default)
    {
        var request = new V1.PublishRequest
        {
            Transaction = transaction.Envelope.ToMessage(),
            Document = ByteString.CopyFrom(document.Span),
        };
        try
        {
            return await calls.SubmitAsync(transaction.ChainId, options => content.PublishAsync(request, options), cancellationToken)
                .ConfigureAwait(false);
        }
        catch (VivimException e) when (e.Reason == ErrorReason.MethodUnknown.Name)
        {
            throw new VivimException(e.Reason, "the node's operator must upgrade it to 0.3.0 or later before this library can post", e);
        }
    }

    /// <summary>Uploads a file and pins it.</summary>
    /// <param name="file">Must be seekable. If its length or its time of last write changes, the call fails with FILE_CHANGED.</param>
    /// <param name="key">Names the upload, in at most 64 bytes, so that a later call can resume it.</param>
    /// <param name="resume">Whether to continue the upload of this key. Otherwise that upload begins anew.</param>
    /// <param name="reason">A note on why the file is kept.</param>
    public Task<Uploaded> PutAsync(
        Stream file,
        string key = "",
        bool resume = false,
        string reason = "",
        TransferProgress? progress = null,
        CancellationToken cancellationToken = default) =>
        PutViewAsync(file, file, key, resume, reason, progress, cancellationToken);

    /// <summary>
    /// As <see cref="PutAsync"/>, for a view that reads from another stream. That original must not change.
    /// </summary>
    internal Task<Uploaded> PutViewAsync(
        Stream file, Stream original, string key, bool resume, string reason, TransferProgress? progress,
        CancellationToken cancellationToken) =>
        calls.RunSessionAsync(
            () => UploadAsync(file, original, key, resume, reason, progress, cancellationToken), cancellationToken);

    private async Task<Uploaded> UploadAsync(
        Stream file, Stream original, string key, bool resume, string reason, TransferProgress? progress,
        CancellationToken cancellationToken)
    {
        var before = VersionOf(original);
        var size = file.Length;
        var create = new V1.CreateUploadSessionRequest { Size = (ulong)size, Key = key, Reason = reason };
        var session = await calls.CallAsync(o => content.CreateUploadSessionAsync(create, o), cancellationToken)
            .ConfigureAwait(false);
        if (!resume && (session.Cid.Length > 0 || session.Parts.Any(bits => bits != 0)))
        {
            await AbortUploadAsync(session.SessionId, cancellationToken).ConfigureAwait(false);
            session = await calls.CallAsync(o => content.CreateUploadSessionAsync(create, o), cancellationToken)
                .ConfigureAwait(false);
        }

        var start = new byte[MediaType.HeaderBytes];
        file.Position = 0;
        var begun = await file.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken)
            .ConfigureAwait(false);
        // A file may also have more bytes than its length says, as in /proc.
        var outcome = await SendAsync(file, size, session, progress, cancellationToken).ConfigureAwait(false);
        if (outcome is not var (tree, sent)
            || await file.ReadAsync(new byte[1], cancellationToken).ConfigureAwait(false) > 0
            || VersionOf(original) != before)
        {
            await AbortUploadAsync(session.SessionId, cancellationToken).ConfigureAwait(false);
            throw new VivimException(FileChanged, "the file has changed during its upload, so nothing is stored: upload a copy of it");
        }

        var stored = await CompleteAsync(session.SessionId, cancellationToken).ConfigureAwait(false);
        return stored.Cid == tree.Cid.ToString()
            ? new Uploaded(new ContentFile(tree.Cid, tree.Size, MediaType.Of(start.AsSpan(0, begun))), sent)
            : throw new VivimException(
                ContentWrong, $"the file is {tree.Cid}, but the node has stored {stored.Cid}: if the file has changed, upload it anew");
    }

    /// <summary>Lists the caller's unfinished uploads at this node. Each counts against the quota until it expires.</summary>
    public async Task<IReadOnlyList<V1.UploadSession>> ListUploadsAsync(CancellationToken cancellationToken = default) =>
        (await calls.CallAsync(o => content.ListUploadSessionsAsync(new(), o), cancellationToken)
            .ConfigureAwait(false)).Sessions;

    /// <summary>Deletes an unfinished upload, and frees its share of the quota.</summary>
    public Task AbortUploadAsync(string sessionId, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => content.AbortUploadAsync(new V1.UploadSessionRequest { SessionId = sessionId }, o), cancellationToken);

    /// <summary>Downloads a file, and writes each leaf only after it has verified the leaf.</summary>
    /// <param name="target">
    /// Must be readable and seekable. Its leaves that are already right stay. <see cref="Stream.Null"/> only verifies.
    /// </param>
    public Task<Downloaded> GetAsync(
        Cid cid, Stream target, TransferProgress? progress = null, CancellationToken cancellationToken = default) =>
        calls.RunSessionAsync(() => DownloadAsync(cid, target, progress, cancellationToken), cancellationToken);

    private async Task<Downloaded> DownloadAsync(
        Cid cid, Stream target, TransferProgress? progress, CancellationToken cancellationToken)
    {
        var session = await OpenAsync(cid, cancellationToken).ConfigureAwait(false);
        try
        {
            var tree = Checked(() => FileTree.Verify(cid, (long)session.Size, session.Nodes.Select(node => node.ToByteArray())));
            var download = await LeafTarget.OpenAsync(tree, target, progress, cancellationToken).ConfigureAwait(false);
            var lacking = download.MissingBytes;
            while (!await TryReceiveAsync(session.SessionId, download, cancellationToken).ConfigureAwait(false))
                session = await OpenAsync(cid, cancellationToken).ConfigureAwait(false);
            target.SetLength(tree.Size);
            var refused = await EndAsync(session.SessionId, cancellationToken).ConfigureAwait(false);
            return new Downloaded(tree.Size, lacking, refused);
        }
        catch (VivimException e) when (!e.OutcomeUnknown)
        {
            await EndAsync(session.SessionId, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>
    /// Downloads and verifies the document of a revision. Null if the cluster lacks it, or the author named something else.
    /// </summary>
    public async Task<Document?> ReadDocumentAsync(Revision revision, Did author, CancellationToken cancellationToken = default) =>
        await ReadDocumentBytesAsync(revision, author, cancellationToken).ConfigureAwait(false) is { } bytes
            ? Document.FromBytes(bytes)
            : null;

    /// <summary>As <see cref="ReadDocumentAsync"/>, for the revision of a profile.</summary>
    public async Task<Document?> ReadProfileAsync(Revision revision, Did person, CancellationToken cancellationToken = default) =>
        await ReadDocumentBytesAsync(revision, person, cancellationToken).ConfigureAwait(false) is { } bytes
            ? Document.FromBytes(bytes, DocumentKind.Profile)
            : null;

    /// <summary>As <see cref="ReadDocumentAsync"/>, in the format in which the author has signed it.</summary>
    internal async Task<byte[]?> ReadDocumentBytesAsync(Revision revision, Did author, CancellationToken cancellationToken)
    {
        if (revision.Files.IsNone) return null;
        try
        {
            using var file = new MemoryStream();
            await GetAsync(revision.Files.Document, file, cancellationToken: cancellationToken).ConfigureAwait(false);
            var bytes = file.ToArray();
            revision.Open(bytes, author);
            return bytes;
        }
        catch (Exception e) when (e is MalformedException || (e as VivimException)?.Reason == ErrorReason.ContentUnknown.Name)
        {
            return null;
        }
    }

    /// <summary>Fetches one leaf with its proof, and verifies the proof.</summary>
    /// <returns>
    /// The leaf's bytes, and the proof, which anybody can check with <see cref="LeafProof.Verify(Cid, V1.ContentVerification)"/>.
    /// </returns>
    public Task<(byte[] Bytes, V1.ContentVerification Proof)> ProveLeafAsync(
        Cid cid, int leaf, V1.ContentEncoding encoding = default, CancellationToken cancellationToken = default) =>
        calls.RunSessionAsync(() => FetchLeafAsync(cid, leaf, encoding, cancellationToken), cancellationToken);

    private async Task<(byte[] Bytes, V1.ContentVerification Proof)> FetchLeafAsync(
        Cid cid, int leaf, V1.ContentEncoding encoding, CancellationToken cancellationToken)
    {
        var session = await OpenAsync(cid, cancellationToken).ConfigureAwait(false);
        var request = new V1.ProveLeafRequest { SessionId = session.SessionId, Leaf = (uint)leaf, Encoding = encoding };
        var proof = await calls.CallAsync(o => content.ProveLeafAsync(request, o), cancellationToken)
            .ConfigureAwait(false);
        await EndAsync(session.SessionId, cancellationToken).ConfigureAwait(false);
        return Checked(() => LeafProof.Verify(cid, proof)) is [var proven] && proven.Leaf == leaf
            ? (proven.Bytes, proof)
            : throw Wrong($"the proof is not for leaf {leaf}");
    }

    /// <summary>Keeps a file of this cluster, or copies it from another operator.</summary>
    public Task<V1.ContentPin> PinAsync(Cid cid, string reason = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => content.AddPinAsync(new V1.AddPinRequest { Cid = cid.ToString(), Reason = reason }, o), cancellationToken);

    /// <summary>Removes a pin.</summary>
    /// <param name="owner">Null for the caller. An operator may name any owner.</param>
    /// <returns>False if the owner had no such pin.</returns>
    public async Task<bool> UnpinAsync(Cid cid, Did? owner = null, CancellationToken cancellationToken = default)
    {
        var request = new V1.RemovePinRequest { Cid = cid.ToString(), Owner = owner?.ToString() ?? "" };
        return (await calls.CallAsync(o => content.RemovePinAsync(request, o), cancellationToken)
            .ConfigureAwait(false)).Removed;
    }

    /// <summary>Keeps a file that has come with a message. It leaves the caller's own pin of that file as it is.</summary>
    public Task PinReceivedAsync(Cid cid, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => content.AddPinAsync(new() { Cid = $"{cid}", IsReceived = true }, o), cancellationToken);

    /// <summary>Takes <see cref="PinReceivedAsync"/> back.</summary>
    public Task UnpinReceivedAsync(Cid cid, CancellationToken cancellationToken = default) =>
        calls.CallAsync(o => content.RemovePinAsync(new() { Cid = $"{cid}", IsReceived = true }, o), cancellationToken);

    /// <summary>Lists one page of the caller's pins. An operator may list the pins of all owners.</summary>
    /// <param name="pageToken">The token from the previous page, or empty for the first page.</param>
    public Task<V1.ListPinsResponse> ListPinsAsync(
        bool allOwners = false, string pageToken = "", CancellationToken cancellationToken = default) =>
        calls.CallAsync(
            o => content.ListPinsAsync(new V1.ListPinsRequest { AllOwners = allOwners, PageToken = pageToken }, o), cancellationToken);

    /// <param name="answers">Ends with the call. A write that is under way then may wait for ever for HTTP/2 credit.</param>
    private static async Task SendPartAsync(
        IClientStreamWriter<V1.UploadChunkRequest> stream, string session, int part, ReadOnlyMemory<byte> bytes, Task answers)
    {
        var request = new V1.UploadChunkRequest
        {
            SessionId = session,
            Offset = (ulong)Part.Offset(part),
            Data = UnsafeByteOperations.UnsafeWrap(bytes),
            Crc32C = Part.Checksum(bytes.Span),
        };
        try
        {
            var writing = stream.WriteAsync(request, CancellationToken.None);
            if (await Task.WhenAny(writing, answers).ConfigureAwait(false) != writing)
                throw new InvalidOperationException("the call has ended");
            await writing.ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or HttpRequestException)
        {
            // A broken connection must not look like a file that cannot be read.
            throw new RpcException(new Status(StatusCode.Unavailable, e.Message, e));
        }
    }

    /// <summary>A cluster's second node may need longer for its copy of a large file than one call lasts.</summary>
    private async Task<V1.ContentCid> CompleteAsync(string session, CancellationToken cancellationToken)
    {
        var request = new V1.UploadSessionRequest { SessionId = session };
        var backoff = new Backoff(time);
        while (true)
        {
            try
            {
                return await calls.CallAsync(o => content.CompleteUploadAsync(request, o), cancellationToken)
                    .ConfigureAwait(false);
            }
            catch (VivimException e) when (e.Reason == ErrorReason.ContentUnavailable.Name)
            {
                if (!await backoff.TryWaitAsync(cancellationToken, e.RetryAfter).ConfigureAwait(false)) throw;
            }
        }
    }

    private static (long Length, DateTime? WrittenAt) VersionOf(Stream file) =>
        (file.Length, file is FileStream { SafeFileHandle: var handle } ? File.GetLastWriteTimeUtc(handle) : null);

    private Task<V1.DownloadSession> OpenAsync(Cid cid, CancellationToken cancellationToken) => calls.CallAsync(
        o => content.CreateDownloadSessionAsync(new V1.CreateDownloadSessionRequest { Cid = cid.ToString() }, o), cancellationToken);

    private async Task<IReadOnlyList<V1.RefusedSender>> EndAsync(string session, CancellationToken cancellationToken)
    {
        try
        {
            var request = new V1.VerifyDownloadRequest { SessionId = session };
            return (await calls.CallAsync(o => content.VerifyDownloadAsync(request, o), cancellationToken)
                .ConfigureAwait(false)).Refused;
        }
        catch (VivimException)
        {
            // The client has verified the bytes itself, so losing the node's report must not fail the download.
            return [];
        }
    }

    /// <summary>Reads the whole file to compute its tree, and sends the parts that the session lacks.</summary>
    /// <returns>Null if the file ends before its size.</returns>
    private async Task<(FileTree Tree, long Sent)?> SendAsync(
        Stream file, long size, V1.UploadSession session, TransferProgress? progress, CancellationToken cancellationToken)
    {
        var leaves = new List<Hash256>();
        var missing = Bitmap.Missing(session.Parts, Part.Count(size)).ToHashSet();
        var sent = missing.Sum(part => (long)Part.Size(size, part));
        var attempt = await calls.BeginAsync(cancellationToken).ConfigureAwait(false);
        using var call = content.UploadChunks(attempt.Options);
        var receipts = CountReceiptsAsync();
        try
        {
            var buffer = new byte[UnixFs.LeafSize(size, 0)];
            file.Position = 0;
            for (var leaf = 0; leaf < UnixFs.LeafCount(size); leaf++)
            {
                var bytes = buffer.AsMemory(0, UnixFs.LeafSize(size, leaf));
                var read = await file.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellationToken)
                    .ConfigureAwait(false);
                if (read < bytes.Length) break;
                leaves.Add(Hash256.Of(bytes.Span));
                foreach (var part in Enumerable.Range(leaf * Part.PerLeaf, Part.PerLeaf).Where(missing.Contains))
                {
                    var data = bytes.Slice(part % Part.PerLeaf * Part.Bytes, Part.Size(size, part));
                    await SendPartAsync(call.RequestStream, session.SessionId, part, data, receipts)
                        .ConfigureAwait(false);
                }
            }

            await call.RequestStream.CompleteAsync().ConfigureAwait(false);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or ObjectDisposedException)
        {
            // The call has ended. Its response stream tells why.
            await receipts.ConfigureAwait(false);
            throw Wrong("the upload's stream has ended early");
        }

        await receipts.ConfigureAwait(false);
        return leaves.Count < UnixFs.LeafCount(size) ? null : (new FileTree(size, leaves), sent);

        async Task CountReceiptsAsync()
        {
            // Disposing the call also ends a write that waits for a silent node.
            using var ended = call;
            var done = size - sent;
            progress?.Invoke(done, size);
            for (var left = missing.Count;
                await NextAsync(attempt, call.ResponseStream, cancellationToken).ConfigureAwait(false);
                left--)
            {
                if (left == 0) throw Wrong("it sends more receipts than it has received parts");
                progress?.Invoke(done = Math.Min(size, done + call.ResponseStream.Current.Length), size);
            }
        }
    }

    /// <returns>False if the session has ended after some progress. A session lasts an hour, so a slow download needs several.</returns>
    private async Task<bool> TryReceiveAsync(string session, LeafTarget target, CancellationToken cancellationToken)
    {
        var (request, before) = (new V1.DownloadChunksRequest { SessionId = session, Leaves = target.Present }, target.MissingBytes);
        var attempt = await calls.BeginAsync(cancellationToken).ConfigureAwait(false);
        using var call = content.DownloadChunks(request, attempt.Options);
        try
        {
            foreach (var leaf in target.Missing)
            {
                var bytes = target.BufferFor(leaf);
                for (var at = 0; at == 0 || at < bytes.Length; at += Part.Bytes)
                {
                    var part = bytes[at..Math.Min(bytes.Length, at + Part.Bytes)];
                    var hasPart = await NextAsync(attempt, call.ResponseStream, cancellationToken).ConfigureAwait(false);
                    if (!hasPart || call.ResponseStream.Current.Data.Length != part.Length)
                        throw Wrong($"leaf {leaf} does not have its size");
                    call.ResponseStream.Current.Data.Memory.CopyTo(part);
                }

                if (!await target.TryWriteAsync(leaf, cancellationToken).ConfigureAwait(false))
                    throw Wrong($"leaf {leaf} does not have its hash");
            }

            return true;
        }
        catch (VivimException e) when (e.Reason == "SESSION_UNKNOWN" && target.MissingBytes < before)
        {
            return false;
        }
    }

    private async Task<bool> NextAsync<T>(CallAttempt attempt, IAsyncStreamReader<T> stream, CancellationToken cancellationToken)
    {
        try
        {
            return await stream.MoveNext(cancellationToken).WaitAsync(ResumableStream.StallLimit, time, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw ResumableStream.Stalled(calls.Node);
        }
        catch (RpcException e)
        {
            cancellationToken.ThrowIfCancellationRequested();
            throw attempt.Fail(e);
        }
    }

    private T Checked<T>(Func<T> verify)
    {
        try
        {
            return verify();
        }
        catch (MalformedException e)
        {
            throw Wrong(e.Message);
        }
    }

    private VivimException Wrong(string what) =>
        new(ContentWrong, $"the node at {calls.Node.OriginalString} has answered wrongly: {what}; use another node");
}
