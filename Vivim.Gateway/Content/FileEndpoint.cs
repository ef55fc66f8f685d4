using Microsoft.Net.Http.Headers;
using Vivim.Gateway.Callers;
using Vivim.Protocol.Content;
using Vivim.Social.Content.Sources;

namespace Vivim.Gateway.Content;

/// <summary>
/// Serves <c>GET /v1/files/CID</c> and <c>/v1/media/CID</c>: the plain file, for browsers and players, which must trust the node.
/// Only a type that runs nothing is shown inline. Every other file is a download without a type, whose name says what it is.
/// </summary>
internal static class FileEndpoint
{
    public static void Map(IEndpointRouteBuilder app)
    {
        string[] methods = [HttpMethods.Get, HttpMethods.Head];
        app.MapMethods("/v1/files/{cid}", methods, ContentCall.Serve(ContentCall.Light, ServeFile))
            .WithSummary("Downloads a file by its CID (docs/spec/content.md).");
        app.MapMethods("/v1/media/{cid}", methods, ContentCall.Serve(ContentCall.Light, ServeMedia))
            .WithMetadata(new SameOriginAttribute())
            .WithSummary("Serves a file of this cluster to a browser, such as a post's picture.");
    }

    private static Task ServeFile(ContentCall call) => call.WithFileOf(CidOf(call), isRoot: true, reader => Serve(call, reader));

    private static Task ServeMedia(ContentCall call) => call.WithClusterFile(CidOf(call), reader => Serve(call, reader));

    private static Cid CidOf(ContentCall call) => ContentCall.CidOf((string)call.Http.Request.RouteValues["cid"]!);

    private static async Task Serve(ContentCall call, ContentReader reader)
    {
        var (response, size) = (call.Http.Response, reader.Tree.Size);
        var range = ByteRange.Of(call.Http.Request, size, $"\"{reader.Tree.Cid}\"");
        var (offset, length) = range ?? new ByteRange(0, size);
        if (range is { Length: 0 })
        {
            response.Headers.ContentRange = new ContentRangeHeaderValue(size).ToString();
            await call.Refuse(StatusCodes.Status416RangeNotSatisfiable, $"the file has only {size} bytes");
            return;
        }

        var type = await reader.Read([0], call.Aborted).Select(leaf => MediaType.Of(leaf.Bytes.Span)).FirstAsync(call.Aborted);
        await call.Read(reader);
        var cid = $"{reader.Tree.Cid}";
        var name = MediaType.FindExtension(type) is { } extension ? $"; filename=\"{cid}{extension}\"" : "";
        if (!MediaType.IsInert(type)) call.Describe(MediaType.Unknown, $"attachment{name}", cid);
        else call.Describe(type == MediaType.PlainText ? $"{type}; charset=utf-8" : type, "inline", cid);
        (response.Headers.AcceptRanges, response.ContentLength) = ("bytes", length);
        if (range is not null)
        {
            response.StatusCode = StatusCodes.Status206PartialContent;
            response.Headers.ContentRange = new ContentRangeHeaderValue(offset, offset + length - 1, size).ToString();
        }

        if (!call.NeedsBody()) return;
        await foreach (var bytes in reader.ReadRange(offset, length, call.Aborted))
        {
            await call.Read(reader);
            await response.BodyWriter.WriteAsync(bytes, call.Aborted);
        }
    }
}
