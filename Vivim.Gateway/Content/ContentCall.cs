using Microsoft.AspNetCore.Http.Features;
using Vivim.Actors.Parts;
using Vivim.Gateway.Callers;
using Vivim.Gateway.Errors;
using Vivim.Gateway.Limits;
using Vivim.Protocol.Content;
using Vivim.Protocol.Errors;
using Vivim.Social.Content;
using Vivim.Social.Content.Sources;

namespace Vivim.Gateway.Content;

/// <summary>One call for content, by any face. It charges the caller for memory, and keeps the caller to the pace for content.</summary>
internal sealed class ContentCall(HttpContext http)
{
    /// <summary>What a call counts for if it only reads on this node, in bytes.</summary>
    public const int Light = 128 << 10;

    /// <summary>What a call counts for if it syncs a database or asks other nodes, in bytes.</summary>
    public const int Heavy = 1 << 20;

    /// <summary>Rebuilding a file's tree costs about as much as sending a thousandth of the file.</summary>
    private const int TreeShare = 1_024;

    /// <summary>The memory that a tree needs for each leaf: its hash, its link in a node, and the checksums of its parts.</summary>
    private const int TreeBytesPerLeaf = 128;

    private static readonly string[] FileHeaders = ["Cache-Control", "Content-Disposition", "Content-Length", "Content-Range", "ETag"];

    private readonly Caller caller = http.Features.GetRequiredFeature<Caller>();
    private readonly CallerAddress payer = CallSource.PayerOf(http);
    private readonly ContentLimiter limiter = http.RequestServices.GetRequiredService<ContentLimiter>();
    private readonly InputLimiter input = http.RequestServices.GetRequiredService<InputLimiter>();
    private ContentLimiter.Transfer? transfer;

    public HttpContext Http => http;

    public NodeContent Content { get; } = http.RequestServices.GetRequiredService<Offered<NodeContent>>().Value;

    public ContentCaller Caller => new(caller.Name, caller.Origin, caller.Kind == CallerKind.Operator);

    public CancellationToken Aborted { get; } = http.RequestAborted;

    /// <summary>Begins a call when its address may go on.</summary>
    /// <param name="cost"><see cref="Light"/> or <see cref="Heavy"/>.</param>
    public static async Task<ContentCall> Begin(HttpContext http, int cost)
    {
        var call = new ContentCall(http);
        await call.Pace(cost);
        return call;
    }

    /// <summary>
    /// Serves a plain HTTP route. A failure after the first byte breaks the connection, so nobody takes a part for the whole.
    /// </summary>
    /// <param name="statusOf">The HTTP status for a reason, if the route's specification prescribes one.</param>
    public static RequestDelegate Serve(int cost, Func<ContentCall, Task> serve, Func<HttpContext, ErrorReason, int?>? statusOf = null) =>
        async http =>
        {
            try
            {
                await serve(await Begin(http, cost));
            }
            catch (Exception e)
            {
                var log = http.RequestServices.GetRequiredService<ILogger<ContentCall>>();
                var refusal = CallFailure.Explain(e, CallRights.NameOf(http.GetEndpoint())!, log, http.RequestAborted);
                if (http.Response.HasStarted || http.RequestAborted.IsCancellationRequested) http.Abort();
                else
                {
                    // A cache must not keep the error in place of the file.
                    foreach (var name in FileHeaders) http.Response.Headers.Remove(name);
                    await EarlyRefusal.Write(http, refusal, statusOf?.Invoke(http, refusal.Reason));
                }
            }
        };

    /// <summary>Whether the caller forbids fetching (RFC 9111 §5.2.1.7).</summary>
    public static bool IsOnlyIfCached(HttpContext http) => http.Request.GetTypedHeaders().CacheControl?.OnlyIfCached == true;

    /// <exception cref="CallRefusedException">INVALID_ARGUMENT.</exception>
    public static Cid CidOf(string text) => Cid.TryParse(text, out var cid) ? cid : throw ErrorReason.InvalidArgument.Because(Cid.Form);

    /// <summary>Answers INVALID_ARGUMENT with an HTTP status that the route's specification prescribes.</summary>
    public Task Refuse(int status, string message) => EarlyRefusal.Write(http, ErrorReason.InvalidArgument.Because(message), status);

    /// <summary>Takes memory until the call is over. The node may then end the call if it is slow while others lack memory.</summary>
    /// <exception cref="CallRefusedException">ANSWERS_LIMITED.</exception>
    public async Task Take(long bytes) =>
        http.Response.RegisterForDispose(transfer = await limiter.Take(caller.Address, bytes, End, Aborted));

    /// <summary>Takes the memory that reading a file needs, until the call is over.</summary>
    public Task TakeWindow(ContentReader reader) =>
        Take(Math.Min(reader.Tree.Size, ContentReader.Window * UnixFs.LeafBytes) + (reader.Tree.Leaves.Count * TreeBytesPerLeaf));

    /// <summary>Waits until the address may go on, and charges it with work that counts for this many bytes.</summary>
    public ValueTask Pace(long bytes) => limiter.Pace(caller.Address, bytes, Aborted);

    /// <summary>Charges the work of building a file's tree, or of reading its index.</summary>
    public void Opened(long fileBytes) => limiter.Charge(caller.Address, fileBytes / TreeShare);

    /// <summary>Charges a leaf that was read, however little of it the caller wants, and waits until the address may go on.</summary>
    public ValueTask Read(ContentReader reader)
    {
        var bytes = Math.Min(reader.Tree.Size, UnixFs.LeafBytes);
        limiter.Charge(caller.Address, bytes);
        transfer?.Moved(bytes);
        return Pace(0);
    }

    /// <summary>Moves accepted bytes of an upload from the address's general pace to its pace for content.</summary>
    public ValueTask Received(int bytes)
    {
        input.Refund(payer, bytes - ReadingPace.CallBytes);
        transfer?.Moved(bytes);
        return Pace(Math.Max(bytes, Light));
    }

    /// <summary>Runs work on a file that contains a block. Only a caller with a token may make this node ask other nodes.</summary>
    /// <param name="isRoot">Whether the block must be the root of the file.</param>
    /// <exception cref="CallRefusedException">CONTENT_UNKNOWN.</exception>
    public async Task WithFileOf(Cid block, bool isRoot, Func<ContentReader, Task> work)
    {
        var mayFetch = caller.Kind != CallerKind.Anonymous && !IsOnlyIfCached(http);
        var (session, reader) = ((string?)null, await Content.OpenFileWith(block, mayFetch, Aborted));
        Opened(reader?.Tree.Size ?? 0);
        if (reader is null || (isRoot && reader.Tree.Cid != block))
        {
            if (!mayFetch) throw ErrorReason.ContentUnknown.Because($"this node does not hold {block}; with a token, it asks other nodes");
            await Pace(Heavy);
            (session, reader) = await Content.Downloads.Create(Caller, block, Aborted);
            Opened(reader.Tree.Size);
        }

        try
        {
            await TakeWindow(reader);
            await work(reader);
        }
        finally
        {
            if (session is not null) await Content.Downloads.End(Caller, session, CancellationToken.None);
        }
    }

    /// <summary>As <see cref="WithFileOf"/>, but every caller also gets this cluster's pinned files, and those of public posts.</summary>
    public async Task WithClusterFile(Cid file, Func<ContentReader, Task> work)
    {
        var reader = await Content.OpenFileWith(file, asksOthers: true, Aborted);
        if (reader?.Tree.Cid != file)
        {
            await Pace(Heavy);
            reader = await Content.OpenPinned(file, Aborted);
            if (!IsOnlyIfCached(http)) reader ??= await Content.OpenPublic(Caller, file, Aborted);
        }

        if (reader is null)
        {
            await WithFileOf(file, isRoot: true, work);
            return;
        }

        Opened(reader.Tree.Size);
        await TakeWindow(reader);
        await work(reader);
    }

    /// <summary>
    /// Sets the headers of bytes that a browser must neither guess at nor run. They never change, but their author may
    /// withdraw them, so a cache asks again after an hour.
    /// </summary>
    public void Describe(string type, string disposition, string tag)
    {
        var headers = http.Response.Headers;
        (headers.ContentType, headers.ContentDisposition, headers.ETag) = (type, disposition, $"\"{tag}\"");
        headers.CacheControl = "public, max-age=3600, must-revalidate";
        headers.XContentTypeOptions = "nosniff";
        headers.ContentSecurityPolicy = "default-src 'none'; media-src 'self'; sandbox";
    }

    /// <summary>Answers 304 if the caller already has these bytes.</summary>
    /// <returns>Whether the answer needs a body.</returns>
    public bool NeedsBody()
    {
        if (!http.Request.Headers.IfNoneMatch.Contains(http.Response.Headers.ETag.ToString()))
            return !HttpMethods.IsHead(http.Request.Method);
        http.Response.StatusCode = StatusCodes.Status304NotModified;
        return false;
    }

    /// <summary>A gRPC client reads this reset as RESOURCE_EXHAUSTED. HTTP/1.1 can only lose its connection.</summary>
    private void End()
    {
        if (http.Features.Get<IHttpResetFeature>() is { } stream) stream.Reset(CallUnderWay.EnhanceYourCalm);
        else http.Abort();
    }
}
