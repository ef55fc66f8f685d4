using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;

namespace Vivim.Gateway.Limits;

/// <summary>
/// Paces and charges the request of a call from a trusted proxy. To pause or close the connection would hit other callers.
/// </summary>
/// <param name="refuse">Answers a call that is not served.</param>
internal sealed class ProxiedInput(InputLimiter input, Func<HttpContext, LimitRefusal, Task> refuse)
{
    /// <summary>Serves a call that has its place, so that the caller's share bounds how many wait here.</summary>
    public async Task Serve(HttpContext http, RequestDelegate next)
    {
        var address = CallSource.PayerOf(http);
        var aborted = http.RequestAborted;
        var hasBody = http.Features.GetRequiredFeature<IHttpRequestBodyDetectionFeature>().CanHaveBody;
        var call = http.Features.GetRequiredFeature<CallUnderWay>();
        var window = 0;
        if (hasBody && http.Features.Get<IHttp2StreamIdFeature>() is not null)
        {
            // For one slow body, the server would close the whole connection.
            http.Features.GetRequiredFeature<IHttpMinRequestBodyDataRateFeature>().MinDataRate = null;
            window = LimitPipeline.RequestWindowBytes;
            if (!call.TryTake(window))
            {
                await refuse(http, LimitRefusal.Answers);
                return;
            }
        }

        await Pause();
        input.Charge(address, ReadingPace.CallBytes);
        if (hasBody)
        {
            var body = new WatchedInput(http.Request.BodyReader, Pause, bytes => input.Charge(address, bytes.Length))
            {
                OnEnd = () => call.Give(Interlocked.Exchange(ref window, 0)),
            };
            http.Request.Body = body.AsStream(leaveOpen: true);
            http.Features.Set<IRequestBodyPipeFeature>(new BodyPipe(http, body));
        }

        await next(http);

        ValueTask Pause() => input.Pace(address, 0, aborted);
    }

    /// <summary>Like the server's own feature, this follows a handler that replaces the request's body.</summary>
    private sealed class BodyPipe(HttpContext http, PipeReader watched) : IRequestBodyPipeFeature
    {
        private readonly Stream original = http.Request.Body;
        private readonly RequestBodyPipeFeature replaced = new(http);

        public PipeReader Reader => http.Request.Body == original ? watched : replaced.Reader;
    }
}
