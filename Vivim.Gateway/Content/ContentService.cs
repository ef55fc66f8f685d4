using System.Threading.Channels;
using Google.Protobuf;
using Grpc.Core;
using Vivim.Actors.Parts;
using Vivim.Actors.Stores;
using Vivim.Chain.Queries;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Chain;
using Vivim.Gateway.Rpc;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Protocol.Transactions;
using Vivim.Protocol.V1;
using Vivim.Social.Content;
using Vivim.Social.Content.Sessions;
using Vivim.Social.Feeds;
using Vivim.Storage.Content;

namespace Vivim.Gateway.Content;

/// <summary>Implements the gRPC service vivim.v1.Content. Vivim.Protocol/protos/vivim/v1/content.proto documents each call.</summary>
internal sealed class ContentService(
    TimeProvider clock, Offered<IChain> chain, Offered<DatabasePools> database, Offered<IBackups> backups, Offered<PostAdmission> posts)
    : Protocol.V1.Content.ContentBase
{
    /// <summary>The parts of one stream that may wait for their sync: 64 MiB.</summary>
    private const int MaxUnsynced = 256;

    /// <summary>A page of pins occupies at most about this much.</summary>
    private const int PinPageBytes = 128 << 10;

    /// <summary>A client that resumes hashes what it has already sent, so it may be silent for minutes.</summary>
    private static readonly TimeSpan IdleLimit = TimeSpan.FromMinutes(5);

    /// <summary>How long a written part waits for others to share its sync. Syncing without a pause costs much processor time.</summary>
    private static readonly TimeSpan SyncPause = TimeSpan.FromMilliseconds(50);

    public override Task<SubmitResponse> Publish(PublishRequest request, ServerCallContext context)
    {
        var message = SubmittedMessage.Of(request.Transaction);
        var (envelope, refusal, _) = message;
        if (envelope is null || !Transaction.TryDecode(envelope, out var transaction, out refusal))
        {
            throw chain.Value.Submissions.Explain(refusal!);
        }

        var call = new ContentCall(context.GetHttpContext());
        var submission = new Submission(chain.Value, context.Caller().Origin, database.Find(), backups.Find(), posts.Find())
        {
            HasDocuments = true,
        };
        return call.Content.Publisher.Publish(
            call.Caller,
            transaction,
            request.Document.ToByteArray(),
            chain.Value.State.NextSlot,
            () => submission.Submit(message, context.CancellationToken));
    }

    public override async Task<UploadSession> CreateUploadSession(CreateUploadSessionRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        var upload = await call.Content.Uploads.Create(call.Caller, new NewUpload(request.Size, request.Key, request.Reason), call.Aborted);
        return await SessionOf(call, upload.Id);
    }

    public override async Task<UploadSession> GetUploadSession(UploadSessionRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Light);
        return await SessionOf(call, request.SessionId);
    }

    public override async Task<ListUploadSessionsResponse> ListUploadSessions(ListUploadSessionsRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Light);
        return new() { Sessions = { (await call.Content.Uploads.List(call.Caller, call.Aborted)).Select(MessageOf) } };
    }

    public override async Task<ChunkReceipt> UploadChunk(UploadChunkRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        var writer = await call.Content.Uploads.Open(call.Caller, request.SessionId, call.Aborted);
        var receipt = await Put(call, writer, request);
        await writer.Sync(call.Aborted);
        return receipt;
    }

    /// <summary>Parts are written while earlier ones are synced, and one sync covers all parts that came meanwhile.</summary>
    public override async Task UploadChunks(
        IAsyncStreamReader<UploadChunkRequest> requestStream, IServerStreamWriter<ChunkReceipt> responseStream, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Light);
        if (!await HasNext(requestStream, call.Aborted)) return;
        await call.Take(Part.Bytes);
        var writer = await call.Content.Uploads.Open(call.Caller, requestStream.Current.SessionId, call.Aborted);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(call.Aborted);
        var written = Channel.CreateBounded<ChunkReceipt>(MaxUnsynced);
        var receiving = Receive(call, writer, requestStream, written.Writer, stop.Token);
        try
        {
            while (await written.Reader.WaitToReadAsync(call.Aborted))
            {
                await Task.WhenAny(receiving, Task.Delay(SyncPause, clock, call.Aborted));
                var receipts = new List<ChunkReceipt>();
                while (written.Reader.TryRead(out var receipt)) receipts.Add(receipt);
                await writer.Sync(call.Aborted);
                foreach (var receipt in receipts) await responseStream.WriteAsync(receipt, call.Aborted);
            }
        }
        finally
        {
            await stop.CancelAsync();
            await receiving;
        }
    }

    public override async Task<ContentCid> CompleteUpload(UploadSessionRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        var file = await call.Content.Uploads.Complete(call.Caller, request.SessionId, call.Aborted);
        call.Opened(file.Size);
        return new ContentCid { Cid = file.Cid.ToString(), Profile = UnixFs.Profile, Size = (ulong)file.Size, MediaType = file.MediaType };
    }

    public override async Task<AbortUploadResponse> AbortUpload(UploadSessionRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        await call.Content.Uploads.Abort(call.Caller, request.SessionId, call.Aborted);
        return new AbortUploadResponse();
    }

    public override async Task<DownloadSession> CreateDownloadSession(CreateDownloadSessionRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        var (id, reader) = await call.Content.Downloads.Create(call.Caller, ContentCall.CidOf(request.Cid), call.Aborted);
        var session = new DownloadSession
        {
            SessionId = id,
            Size = (ulong)reader.Tree.Size,
            Nodes = { reader.Tree.Nodes.Select(node => UnsafeByteOperations.UnsafeWrap(node)) },
        };
        call.Opened(reader.Tree.Size);
        await context.TakeBytes(session.CalculateSize());
        return session;
    }

    public override async Task<Chunk> DownloadChunk(DownloadChunkRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Light);
        var reader = call.Content.Downloads.Find(call.Caller, request.SessionId);
        var size = (ulong)reader.Tree.Size;
        if (request.Length > UnixFs.LeafBytes || request.Offset > size || request.Length > size - request.Offset)
            throw ErrorReason.InvalidArgument.Because($"a range has at most {UnixFs.LeafBytes} bytes, and ends at or before {size}");
        await call.TakeWindow(reader);
        await context.TakeBytes(request.Length);
        var (data, filled) = (new byte[request.Length], 0);
        await foreach (var bytes in reader.ReadRange((long)request.Offset, request.Length, call.Aborted))
        {
            bytes.CopyTo(data.AsMemory(filled));
            filled += bytes.Length;
            await call.Read(reader);
        }

        return new Chunk { Offset = request.Offset, Data = UnsafeByteOperations.UnsafeWrap(data) };
    }

    public override async Task DownloadChunks(
        DownloadChunksRequest request, IServerStreamWriter<Chunk> responseStream, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Light);
        var reader = call.Content.Downloads.Find(call.Caller, request.SessionId);
        await call.TakeWindow(reader);
        await foreach (var (leaf, bytes) in reader.Read(Bitmap.Missing(request.Leaves, reader.Tree.Leaves.Count), call.Aborted))
        {
            // The stream ends with its session, because the session is what counts against the quota.
            call.Content.Downloads.Find(call.Caller, request.SessionId);
            await call.Read(reader);
            for (var at = 0; at == 0 || at < bytes.Length; at += Part.Bytes)
            {
                var data = UnsafeByteOperations.UnsafeWrap(bytes[at..Math.Min(bytes.Length, at + Part.Bytes)]);
                await responseStream.WriteAsync(new Chunk { Offset = (ulong)(UnixFs.LeafOffset(leaf) + at), Data = data }, call.Aborted);
            }
        }
    }

    public override async Task<ContentVerification> ProveLeaf(ProveLeafRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Light);
        var reader = call.Content.Downloads.Find(call.Caller, request.SessionId);
        if (request.Leaf >= reader.Tree.Leaves.Count || !Enum.IsDefined(request.Encoding))
            throw ErrorReason.InvalidArgument.Because($"name a known encoding, and a leaf below {reader.Tree.Leaves.Count}");
        // As escaped text, a leaf takes up to three times its size.
        var bytes = 3L * reader.Tree.LeafSize((int)request.Leaf);
        await call.Pace(bytes);
        await context.TakeBytes(bytes);
        var proof = await reader.Read([(int)request.Leaf], call.Aborted)
            .Select(read => LeafProof.Of(reader.Tree, read.Leaf, read.Bytes.Span, request.Encoding)).FirstAsync(call.Aborted);
        return proof ?? throw ErrorReason.InvalidArgument.Because($"leaf {request.Leaf} is no plain UTF-8 text: ask for another encoding");
    }

    public override async Task<VerificationResult> VerifyDownload(VerifyDownloadRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        var reader = call.Content.Downloads.Find(call.Caller, request.SessionId);
        await call.Content.Downloads.End(call.Caller, request.SessionId, call.Aborted);
        return new VerificationResult
        {
            Verified = reader.VerifiedLeaves == reader.Tree.Leaves.Count,
            VerifiedLeaves = (uint)reader.VerifiedLeaves,
            Leaves = (uint)reader.Tree.Leaves.Count,
            Refused = { reader.Refused.Select(sender => new RefusedSender { Node = sender.Node, Reason = sender.Reason }) },
        };
    }

    public override async Task<ContentPin> AddPin(AddPinRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        var reason = request.IsReceived ? ClaimTable.ReceivedReason : request.Reason;
        var state = await call.Content.Pins.Add(call.Caller, ContentCall.CidOf(request.Cid), reason, call.Aborted);
        call.Opened(state.Pin.Size);
        return MessageOf(state);
    }

    public override async Task<RemovePinResponse> RemovePin(RemovePinRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        if (request.IsReceived)
        {
            var cid = ContentCall.CidOf(request.Cid);
            return new() { Removed = await call.Content.Pins.RemoveReceived(call.Caller, cid, call.Aborted) };
        }

        var owner = request.Owner.Length == 0 ? null : RequestValues.Did(request.Owner).ToString();
        return new() { Removed = await call.Content.Pins.Remove(call.Caller, ContentCall.CidOf(request.Cid), owner, call.Aborted) };
    }

    public override async Task<ListPinsResponse> ListPins(ListPinsRequest request, ServerCallContext context)
    {
        var call = await ContentCall.Begin(context.GetHttpContext(), ContentCall.Heavy);
        (Cid, string)? after = request.PageToken.Split(' ') switch
        {
            [""] => null,
            [var cid, var owner] => (ContentCall.CidOf(cid), RequestValues.Did(owner).ToString()),
            _ => throw ErrorReason.InvalidArgument.Because("a page token comes from the previous page"),
        };
        await context.TakeBytes(PinPageBytes);
        var page = await call.Content.Pins.List(call.Caller, request.AllOwners, after, call.Aborted);
        return new ListPinsResponse
        {
            Pins = { page.Pins.Select(MessageOf) },
            NextPageToken = page.HasMore ? $"{page.Pins[^1].Pin.Cid} {page.Pins[^1].Pin.Owner}" : "",
            UsedBytes = (ulong)page.UsedBytes,
            QuotaBytes = (ulong)(page.QuotaBytes ?? 0),
        };
    }

    private static async Task<UploadSession> SessionOf(ContentCall call, string id)
    {
        var (upload, progress) = await call.Content.Uploads.Find(call.Caller, id, call.Aborted);
        call.Opened(upload.Size);
        return new UploadSession(MessageOf(upload)) { Offset = (ulong)progress.Offset, Parts = Bitmap.Of(progress.Parts) };
    }

    private static async Task<ChunkReceipt> Put(ContentCall call, UploadWriter writer, UploadChunkRequest part)
    {
        await writer.Put(part.Offset, part.Data.Memory, part.Crc32C, call.Aborted);
        await call.Received(part.Data.Length);
        return new ChunkReceipt { Offset = part.Offset, Length = (uint)part.Data.Length };
    }

    private async Task<bool> HasNext(IAsyncStreamReader<UploadChunkRequest> parts, CancellationToken cancellation)
    {
        using var idle = new CancellationTokenSource(IdleLimit, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, idle.Token);
        try
        {
            return await parts.MoveNext(either.Token);
        }
        catch (OperationCanceledException) when (idle.IsCancellationRequested)
        {
            throw ErrorReason.DeadlineExceeded.Because($"no part has come for {IdleLimit.TotalMinutes} minutes: open another stream");
        }
    }

    /// <summary>A failure travels through the channel, so the parts before it still get their receipts.</summary>
    private async Task Receive(
        ContentCall call,
        UploadWriter writer,
        IAsyncStreamReader<UploadChunkRequest> parts,
        ChannelWriter<ChunkReceipt> written,
        CancellationToken cancellation)
    {
        try
        {
            var session = parts.Current.SessionId;
            do
            {
                if (parts.Current.SessionId != session)
                    throw ErrorReason.InvalidArgument.Because("a stream carries the parts of one session");
                await written.WriteAsync(await Put(call, writer, parts.Current), cancellation);
            }
            while (await HasNext(parts, cancellation));
            written.Complete();
        }
        catch (Exception e)
        {
            written.Complete(e);
        }
    }

    private static UploadSession MessageOf(Upload upload) => new()
    {
        SessionId = upload.Id,
        Size = (ulong)upload.Size,
        PartBytes = Part.Bytes,
        ExpiresAtMs = upload.ExpiresAtMs,
        Cid = upload.Cid?.ToString() ?? "",
    };

    private static ContentPin MessageOf(PinState state) => new()
    {
        Cid = state.Pin.Cid.ToString(),
        Owner = state.Pin.Owner,
        Reason = state.Pin.Reason,
        Size = (ulong)state.Pin.Size,
        Holders = { state.Holders },
        WantedReplicas = (uint)state.WantedReplicas,
    };
}
