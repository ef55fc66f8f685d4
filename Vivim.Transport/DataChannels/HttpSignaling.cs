using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Http;
using Vivim.Protocol;
using Vivim.Protocol.Encoding;
using Vivim.Transport.Connections;
using Vivim.Transport.Http;
using Vivim.Transport.Libp2p;
using Vivim.Transport.WebRtc;

namespace Vivim.Transport.DataChannels;

/// <summary>
/// Carries an offer as the body of a POST, and the answer as that of its response. Pages of any origin may post: the
/// request uses no cookie, and gives them no more rights than any stranger has.
/// </summary>
internal static class HttpSignaling
{
    private const string MediaType = "application/sdp";
    private const int MaxReasonLength = 200;

    /// <summary>Posts an offer over a connected socket.</summary>
    /// <returns>The answer.</returns>
    /// <exception cref="AttemptException">The server has not answered it.</exception>
    public static async Task<string> Post(
        Socket socket, Uri url, string offer, PeerTls tls, CancellationToken cancellation)
    {
        var handler = tls.CreateHandler();
        handler.ConnectCallback = (_, _) => ValueTask.FromResult<Stream>(Tcp.StreamOf(socket));
        using var client = new HttpMessageInvoker(handler);
        using var request = new HttpRequestMessage(HttpMethod.Post, url);
        request.Content = new StringContent(offer, new MediaTypeHeaderValue(MediaType));
        try
        {
            using var response = await client.SendAsync(request, cancellation);
            var body = await ReadBody(await response.Content.ReadAsStreamAsync(cancellation), cancellation) ?? "";
            if (response.IsSuccessStatusCode) return body;
            var isSentence = response.Content.Headers.ContentType?.MediaType == "text/plain";
            var reason = isSentence ? $": {PrintableText.Of(body.Trim(), MaxReasonLength)}" : "";
            throw new AttemptException(
                DialCause.Handshake, $"the server there answers the offer with {(int)response.StatusCode}{reason}");
        }
        catch (HttpRequestException e)
        {
            throw PeerTls.FindFailure(e)
                ?? new AttemptException(DialCause.Handshake, "the other end has hung up, or speaks no HTTP");
        }
    }

    /// <summary>Answers one request.</summary>
    public static Task Serve(HttpContext context, PeerHttpServer server, OfferAcceptor acceptor)
    {
        context.Response.Headers.AccessControlAllowOrigin = "*";
        return server.Answer(context, origin => Route(context, origin, acceptor));
    }

    private static async Task Route(HttpContext context, string origin, OfferAcceptor acceptor)
    {
        var response = context.Response;
        if (HttpMethods.IsPost(context.Request.Method))
        {
            await AnswerOffer(context, origin, acceptor);
        }
        else if (HttpMethods.IsOptions(context.Request.Method))
        {
            response.StatusCode = StatusCodes.Status204NoContent;
            response.Headers.AccessControlAllowHeaders = "content-type";
        }
        else
        {
            response.Headers.Allow = "POST, OPTIONS";
            await PeerHttpServer.Refuse(
                context, StatusCodes.Status405MethodNotAllowed, "this is a VIVIM peer; POST a WebRTC offer as SDP");
        }
    }

    private static async Task AnswerOffer(HttpContext context, string origin, OfferAcceptor acceptor)
    {
        if (await ReadBody(context.Request.Body, context.RequestAborted) is not { } offer)
        {
            await PeerHttpServer.Refuse(
                context, StatusCodes.Status413PayloadTooLarge, $"an offer may have {WebRtcEndpoint.MaxSdpBytes} bytes");
            return;
        }

        try
        {
            var answer = await acceptor.Answer(offer, origin, context.RequestAborted);
            context.Response.StatusCode = StatusCodes.Status201Created;
            context.Response.ContentType = MediaType;
            await context.Response.WriteAsync(answer, context.RequestAborted);
        }
        catch (MalformedException e)
        {
            await PeerHttpServer.Refuse(context, StatusCodes.Status400BadRequest, e.Message);
        }
        catch (IOException e) when (!context.Response.HasStarted)
        {
            await PeerHttpServer.Refuse(context, StatusCodes.Status503ServiceUnavailable, e.Message);
        }
    }

    /// <returns>Null if the body is too long for SDP.</returns>
    private static async Task<string?> ReadBody(Stream body, CancellationToken cancellation)
    {
        var bytes = new byte[WebRtcEndpoint.MaxSdpBytes + 1];
        var length = await body.ReadAtLeastAsync(bytes, bytes.Length, throwOnEndOfStream: false, cancellation);
        return length < bytes.Length ? Encoding.UTF8.GetString(bytes, 0, length) : null;
    }
}
